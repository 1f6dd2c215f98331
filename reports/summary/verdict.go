package summary

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// VerdictSchema names the version of verdict.json. A field may be added under the same number, never changed.
const VerdictSchema = "whitewater/verdict/1"

// VerdictBytes is the most that verdict.json may be: small enough to be read whole by any CI step.
const VerdictBytes = 20 << 10

// storedErrors limits the classes of errors in verdict.json.
const storedErrors = 10

// Document is verdict.json: all that a CI job needs of a run. Times are in seconds since the load's start, latencies
// and rates in the unit that their name says.
type Document struct {
	Schema     string   `json:"schema"`
	Run        string   `json:"run"`
	Scenario   string   `json:"scenario"`
	Seed       uint64   `json:"seed"`
	Verdict    string   `json:"verdict"`
	ExitCode   int      `json:"exit_code"`
	Title      string   `json:"title,omitempty"` // of the violation: "Stale read"
	Reason     string   `json:"reason"`
	Details    []string `json:"details,omitempty"` // lines that follow the reason
	Expect     string   `json:"expect"`
	Warnings   []string `json:"warnings,omitempty"` // what the reader should act on
	Notes      []string `json:"notes,omitempty"`    // what else helps to read the result
	Untested   []string `json:"untested,omitempty"` // the gaps in Coverage that don't decide the verdict
	Loop       string   `json:"loop"`               // "open" or "closed"
	Seconds    float64  `json:"seconds"`
	Operations int      `json:"operations"`            // of the load
	Throughput *float64 `json:"throughput,omitempty"`  // successful answers per second of the load; missing if it wasn't measured
	Data       string   `json:"data,omitempty"`        // what the store held before the run
	WriteGap   float64  `json:"write_gap_s,omitempty"` // longest time without an acknowledged write
	Untimed    bool     `json:"untimed,omitempty"`     // the history has no times: nothing was measured

	Figures

	Checks     []CheckLine             `json:"checks"`
	Coverage   []history.Coverage      `json:"coverage,omitempty"`
	Porcupine  *verdict.Opinion        `json:"porcupine,omitempty"` // missing if it wasn't asked
	Known      []verdict.KnownBug      `json:"known,omitempty"`     // known bugs of the tested release that the run has shown
	Accepted   []string                `json:"accepted,omitempty"`  // titles of the violations that the user has accepted
	Excused    map[string]int          `json:"excused,omitempty"`   // broken rules that don't count as violations, by the names of their excuses
	Claims     []ClaimLine             `json:"claims"`
	Ops        map[string]OpLine       `json:"ops"`
	Errors     []ErrorLine             `json:"errors,omitempty"` // the most common classes
	Yield      Yield                   `json:"yield,omitzero"`
	Retries    RetriesLine             `json:"retries,omitzero"`
	Latency    map[string]LatencySet   `json:"latency_ms"`
	ByMember   map[string]MemberLine   `json:"by_member,omitempty"`
	ByWorkload map[string]WorkloadLine `json:"by_workload,omitempty"`
	Leaders    int                     `json:"leaders,omitempty"`   // how many the run saw; missing if nothing shows them
	Elections  *ElectionsLine          `json:"elections,omitempty"` // missing if the members don't say which one leads
	Members    map[string]float64      `json:"members,omitempty"`   // what they used, by the metric's name, in seconds or bytes
	Work       *work.Counts            `json:"work,omitempty"`      // for each operation, if a simulation has counted it
	Space      *Space                  `json:"space,omitempty"`     // in the database of an existing cluster
	Faults     []FaultLine             `json:"faults"`
	Fidelity   FidelityLine            `json:"fidelity"`
	// Delayed has the share of each main figure that the machine may have caused, if the latencies aren't reliable. Figures without a phase
	// are those of Latency.
	Delayed map[string]float64 `json:"delayed,omitempty"`
	Target  TargetLine         `json:"target"`
	Load    *LoadLine          `json:"load,omitempty"`
	Added   *AddedLine         `json:"added,omitempty"`
	Env     map[string]string  `json:"env"`
	Files   []File             `json:"files"`
	Repro   string             `json:"repro"`
	Next    *Step              `json:"next,omitempty"`    // what to do now; missing after a pass
	Omitted []string           `json:"omitted,omitempty"` // what was left out to keep the file small
}

// CheckLine is a check's result: "pass", "fail", "unknown", "skipped".
type CheckLine struct {
	Name           string  `json:"name"`
	Result         string  `json:"result"`
	Ops            int     `json:"ops"`
	Keys           int     `json:"keys"`
	Seconds        float64 `json:"seconds"`
	Title          string  `json:"title,omitempty"` // of its first finding
	Detail         string  `json:"detail"`
	Counterexample string  `json:"counterexample,omitempty"` // its folder
}

// ClaimLine is a claim's result: "met", "missed", "inconclusive". Durations are in seconds, shares from 0 to 1.
type ClaimLine struct {
	Expr       string   `json:"expr"`
	Phase      string   `json:"phase"`
	Result     string   `json:"result"`
	Value      *float64 `json:"value"`
	AtLeast    bool     `json:"at_least,omitempty"` // the value is a lower bound: unanswered operations reach it
	AtMost     bool     `json:"at_most,omitempty"`  // the value is an upper bound
	Lo         *float64 `json:"lo"`
	Hi         *float64 `json:"hi"` // null beside a lo: there is no upper bound
	Confidence float64  `json:"confidence"`
	N          int64    `json:"n"`
	Detail     string   `json:"detail,omitempty"`
	File       string   `json:"file,omitempty"`
	Line       int      `json:"line,omitempty"`
}

// OpLine counts an operation's outcomes in the load.
type OpLine struct {
	OK   int64 `json:"ok"`
	Fail int64 `json:"fail"`
	Info int64 `json:"info"`
}

// LatencySet is an operation's latency in the quiet phase (in the whole load, where there was none), from due time,
// with some figures from send time beside it. PerSecond is the rate of OK answers. Operations that were never
// answered count as long as their client waited, and AtLeast names the figures that they make lower bounds.
type LatencySet struct {
	Phase     string  `json:"phase"`
	P50       float64 `json:"p50"`
	P99       float64 `json:"p99"`
	P999      float64 `json:"p99.9"`
	Max       float64 `json:"max"`
	Mean      float64 `json:"mean"`
	SendP50   float64 `json:"send_p50"`
	SendP99   float64 `json:"send_p99"`
	SendMean  float64 `json:"send_mean"`
	PerSecond float64 `json:"per_second"`

	Count      int64  `json:"count"`              // latencies
	Unanswered int64  `json:"unanswered"`         // of Count
	AtLeast    string `json:"at_least,omitempty"` // "p99 p99.9 max"; with "max", the means are lower bounds, too
}

// FaultLine is a fault; null where something was not reached.
type FaultLine struct {
	Kind        string           `json:"kind"`
	Target      string           `json:"target"`
	Nodes       []history.NodeID `json:"nodes"`
	Start       float64          `json:"start"`  // when its injection began
	Active      float64          `json:"active"` // when it took effect
	End         float64          `json:"end"`
	TookEffect  bool             `json:"took_effect"`
	Leader      bool             `json:"leader,omitempty"`     // it hit the leader
	ErrorRate   *float64         `json:"error_rate,omitempty"` // see Impact; missing if no operation was due
	P90         *float64         `json:"p90_s,omitempty"`
	Slowest     *float64         `json:"max_s,omitempty"`
	WorstMember history.NodeID   `json:"worst_member,omitempty"`
	Unavailable *float64         `json:"worst_member_unavailable_s,omitempty"`
	// LowerBounds and UpperBounds name those of the fields from error_rate on that are only bounds.
	LowerBounds []string `json:"lower_bounds,omitempty"`
	UpperBounds []string `json:"upper_bounds,omitempty"`
	Shape       string   `json:"shape,omitempty"`
	HeldBack    bool     `json:"held_back,omitempty"` // its nodes got no load
	FirstOK     *float64 `json:"first_ok_s"`
	Recovered   *float64 `json:"recovered_s"`
	// Resumed is how long clients waited until writes went on for good. If the cluster may have been back earlier, or the load ended
	// first, ResumedAtLeast is how long it is known to have needed.
	Resumed        *float64 `json:"resumed_s"`
	ResumedAtLeast *float64 `json:"resumed_at_least_s,omitempty"`
	Unverified     bool     `json:"unverified,omitempty"` // the history doesn't show whether it took effect
	// LeaderGap is an upper bound. If the run ended without a leader, it is unfinished, and equals the lower one.
	LeaderGap           float64 `json:"leader_gap_s"`
	LeaderGapAtLeast    float64 `json:"leader_gap_at_least_s,omitempty"`
	LeaderGapUnfinished bool    `json:"leader_gap_unfinished,omitempty"`
	// Both bounds of the failover time are absent if the fault caused none. The upper one is also absent if no new leader was seen.
	Failover        *float64      `json:"failover_s,omitempty"`
	FailoverAtLeast *float64      `json:"failover_at_least_s,omitempty"`
	CatchUp         []CatchUpLine `json:"catch_up,omitempty"`
}

// CatchUpLine has the bounds of a member's catch-up time; null if it wasn't seen to catch up.
type CatchUpLine struct {
	Node    history.NodeID `json:"node"`
	Took    *float64       `json:"took_s"`
	AtLeast float64        `json:"at_least_s"`
}

// FidelityLine says how far the numbers can be trusted.
type FidelityLine struct {
	SlipP99    float64 `json:"slip_p99"`
	Offered    float64 `json:"offered"`
	Achieved   float64 `json:"achieved"`
	GCPauseMax float64 `json:"gc_pause_max"`
	CPUSteal   float64 `json:"cpu_steal"`
	FsyncP99   float64 `json:"fsync_p99"`
	Unsent     int64   `json:"unsent,omitempty"`  // operations that were due and never sent
	Limited    string  `json:"limited,omitempty"` // why the figures describe a limit of Whitewater
	Untrusted  string  `json:"untrusted,omitempty"`
	CPUOthers  float64 `json:"cpu_others,omitempty"` // cores that other programs used during the load
	Busy       string  `json:"busy,omitempty"`       // how the machine has delayed the load, if notably
	Delay      float64 `json:"delay,omitempty"`      // share of the load that was lost to the machine, waiting for a CPU or for the disk
}

// TargetLine is the system under test.
type TargetLine struct {
	Name    string `json:"name"`
	Version string `json:"version"`
	Etcd    string `json:"etcd,omitempty"` // the version of a target file's server that has turned out to be etcd
	SHA256  string `json:"sha256,omitempty"`
	Nodes   int    `json:"nodes"`
	// Origin is "started" if Whitewater started the cluster, or "existing", which has Endpoints; "" = not known.
	Origin    string   `json:"origin,omitempty"`
	Endpoints []string `json:"endpoints,omitempty"`
	Simulated bool     `json:"simulated,omitempty"`
	Sites     []string `json:"sites,omitempty"`
	Overrides []string `json:"overrides,omitempty"` // see history.Meta
	// Differences are the parts of etcd's API that another server lacks.
	Differences []string `json:"differences,omitempty"`
	// Writes is "durable" if the store claims to keep acknowledged writes, or else "lossy"; "" = not known.
	Writes string `json:"writes,omitempty"`
}

// VerdictWord is a check's verdict in small letters, as files have it.
func VerdictWord(v checker.Verdict) string {
	switch v {
	case checker.Pass:
		return "pass"
	case checker.Fail:
		return "fail"
	case checker.Skipped:
		return "skipped"
	}
	return "unknown"
}

// Document builds verdict.json.
func (s *Summary) Document() Document {
	d := Document{
		Schema: VerdictSchema, Run: s.Meta.Run, Scenario: s.Meta.Scenario, Seed: s.Meta.Seed, Verdict: s.Verdict, ExitCode: s.Exit,
		Reason: verdict.ClipLine(s.Reason, 500), Details: s.Details, Expect: s.Expect, Warnings: s.Warnings, Loop: loopOf(s.Latency), Seconds: s.Latency.Length.Seconds(), Untimed: s.Latency.Untimed,
		Known: s.Known, Accepted: s.Accepted, Checks: []CheckLine{}, Claims: []ClaimLine{}, Ops: map[string]OpLine{}, Latency: map[string]LatencySet{}, Faults: []FaultLine{},
		Data: s.Meta.Data, WriteGap: s.WriteGap.Length().Seconds(), Members: s.usageLine(), Work: s.Work, Space: s.Space, Yield: s.Yield,
		Retries: s.retries, Notes: s.notes, Errors: s.Errors[:min(len(s.Errors), storedErrors)],
		Untested: s.Untested(), Coverage: s.Coverage(), Files: s.Files, Repro: s.Reproduce.Command, Next: s.Next(), Env: map[string]string{},
		Target: TargetLine{Name: s.Meta.Target, Version: s.Meta.Version, Etcd: s.Meta.Etcd, Nodes: len(s.Meta.Nodes), Differences: s.Meta.Differences},
	}
	d.Figures, d.Porcupine = FiguresOf(s), Opinion(s)
	if len(s.Excused) > 0 {
		d.Excused = map[string]int{}
	}
	for _, e := range s.Excused {
		d.Excused[e.Name] = e.Findings
	}
	for _, r := range s.Checks {
		line := CheckLine{Name: r.Checker, Result: VerdictWord(r.Verdict), Ops: r.Ops,
			Keys: r.Keys, Seconds: r.Took.Seconds(), Detail: verdict.ClipLine(r.Why, 300)}
		if c := s.firstOf(r); c != nil {
			line.Counterexample, line.Title = c.Folder, c.Title
		}
		d.Checks = append(d.Checks, line)
	}
	for _, c := range s.Claims {
		scale := 1.0
		if c.Metric.Unit == 0 && c.Unit == 0 {
			scale = 1e-9
		}
		d.Claims = append(d.Claims, ClaimLine{
			Expr: c.Expr, Phase: c.Phase, Result: c.Verdict.String(), Value: number(c.Value, scale), Lo: number(c.Lo, scale),
			AtLeast: c.AtLeast, AtMost: c.AtMost,
			Hi: number(c.Hi, scale), Confidence: c.Confidence, N: c.N, Detail: verdict.ClipLine(c.Why, 200), File: c.File, Line: c.Line,
		})
	}
	for _, op := range s.Latency.Ops {
		d.Ops[op] = OpLine{
			s.Latency.Count(latency.Filter{Op: op}),
			s.Latency.Count(latency.Filter{Op: op, Outcomes: []history.Outcome{history.Fail}}),
			s.Latency.Count(latency.Filter{Op: op, Outcomes: []history.Outcome{history.Unknown}}),
		}
		if !s.Latency.Untimed && s.Work == nil {
			d.Latency[op] = s.latencySet(op)
		}
	}
	for _, f := range s.Faults {
		line := FaultLine{
			Kind: f.Name, Target: f.Target, Nodes: f.Nodes, Start: s.Since(f.Start).Seconds(),
			Active: s.Since(verdict.FaultBegin(f.Fault)).Seconds(), End: s.Since(f.End).Seconds(), TookEffect: f.TookEffect,
			FirstOK: reached(f.FirstOK), Recovered: reached(f.Back), Shape: f.Shape, HeldBack: f.HeldBack, Resumed: reached(f.Resumed), Unverified: f.Unverified,
		}
		line.Leader = slices.Contains(f.Nodes, f.LeaderBefore)
		line.fillImpact(f.Impact)
		line.LeaderGap, line.LeaderGapAtLeast = max(f.LeaderGap, f.LeaderGapAtLeast).Seconds(), f.LeaderGapAtLeast.Seconds()
		line.LeaderGapUnfinished = f.LeaderGap == Never
		if f.AtLeast != f.Resumed {
			line.ResumedAtLeast = reached(f.AtLeast)
		}
		if f.Failover != 0 {
			line.Failover, line.FailoverAtLeast = reached(f.Failover), reached(f.FailoverAtLeast)
		}
		for _, c := range f.CatchUp {
			line.CatchUp = append(line.CatchUp, CatchUpLine{Node: c.Node, Took: reached(c.Took), AtLeast: c.AtLeast.Seconds()})
		}
		d.Faults = append(d.Faults, line)
	}
	d.Title, d.Leaders = s.Title(), s.LeadersSeen
	for i := range d.Coverage {
		d.Coverage[i].Gap = verdict.ClipLine(d.Coverage[i].Gap, 500)
	}
	d.fill(s)
	d.fillScope(s)
	return d
}

func (d *Document) fill(s *Summary) {
	if d.Operations = s.Operations(); s.Timed() {
		d.Throughput = number(s.Throughput(), 1)
	}
	d.Fidelity = FidelityLine{
		SlipP99: s.Latency.Slips.Quantile(.99).Seconds(), Offered: s.Latency.Offered, GCPauseMax: s.Fidelity.GCPauseMax.Seconds(),
		CPUSteal: s.Fidelity.Steal, FsyncP99: s.Fidelity.FsyncP99.Seconds(), Untrusted: s.ownLateness(),
		Achieved: s.Throughput(), Unsent: s.Latency.LeftCount(), CPUOthers: s.Fidelity.OtherCPU, Busy: s.Busy(), Limited: s.Limited(),
	}
	delay := s.delayOfLoad()
	d.Fidelity.Delay, d.Delayed = roundedUp(delay.Share(delay.Capacity)), s.delayed
	if s.Meta.Lossy {
		d.Target.Writes = "lossy"
	} else if s.Meta.Origin != "" {
		d.Target.Writes = "durable"
	}
	for _, pair := range s.Reproduce.Env {
		d.Env[pair.Name] = verdict.ClipLine(pair.Value, 200)
	}
	for _, pair := range s.Reproduce.Versions {
		if pair.Name == "target sha256" {
			d.Target.SHA256 = pair.Value
		}
	}
}

// Typical is the phase whose figures stand for an operation: the quiet one, because a percentile across faults says
// nothing that can be repeated; the whole load, where nothing was quiet.
func (s *Summary) Typical(op string) string {
	if s.Latency.Latency(op, latency.Quiet, latency.Due).Count() == 0 {
		return latency.All
	}
	return latency.Quiet
}

func (s *Summary) latencySet(op string) LatencySet {
	phase := s.Typical(op)
	due, send := s.Latency.Latency(op, phase, latency.Due), s.Latency.Latency(op, phase, latency.Send)
	ms := func(d time.Duration) float64 { return float64(d) / 1e6 }
	set := LatencySet{Phase: phase, P50: ms(due.Quantile(.5)), P99: ms(due.Quantile(.99)), P999: ms(due.Quantile(.999)),
		Max: ms(due.Max()), SendP99: ms(send.Quantile(.99)), PerSecond: s.Latency.Rate(op, phase), Count: due.Count(), Unanswered: due.Unanswered(),
		Mean: ms(due.Mean()), SendP50: ms(send.Quantile(.5)), SendMean: ms(send.Mean())}
	for _, figure := range []struct {
		name string
		q    float64
	}{{"p50", .5}, {"p99", .99}, {"p99.9", .999}, {"max", 1}} {
		if !due.Exact(figure.q) {
			set.AtLeast = strings.TrimSpace(set.AtLeast + " " + figure.name)
		}
	}
	return set
}

func number(v, scale float64) *float64 {
	if math.IsNaN(v) || math.IsInf(v, 0) {
		return nil
	}
	v *= scale
	return &v
}

func reached(d time.Duration) *float64 {
	if d < 0 {
		return nil
	}
	return number(d.Seconds(), 1)
}

// JSON writes the document in at most VerdictBytes. What does not fit is left out from the end of the longest lists,
// and counted in "omitted"; the verdict, the checks' names and the claims stay.
func (d Document) JSON() ([]byte, error) {
	files, faults, entries := len(d.Files), len(d.Faults), len(d.Coverage)
	met := func(c history.Coverage) bool { return !c.Short() }
	details := false
	d.Figures = d.mainFigures()
	hadFigures := d.Metrics != nil
	for {
		d.Omitted = nil
		if n := files - len(d.Files); n > 0 {
			d.Omitted = append(d.Omitted, fmt.Sprintf("%d files", n))
		}
		if n := faults - len(d.Faults); n > 0 {
			d.Omitted = append(d.Omitted, fmt.Sprintf("%d faults", n))
		}
		if n := entries - len(d.Coverage); n > 0 {
			d.Omitted = append(d.Omitted, fmt.Sprintf("%d coverage entries", n))
		}
		if hadFigures && d.Metrics == nil {
			d.Omitted = append(d.Omitted, "metrics")
		}
		if details {
			d.Omitted = append(d.Omitted, "details")
		}
		data, err := json.MarshalIndent(d, "", "  ")
		if err != nil {
			return nil, fmt.Errorf("encode verdict: %w", err)
		}
		data = append(data, '\n')
		switch {
		case len(data) <= VerdictBytes:
			return data, nil
		case slices.ContainsFunc(d.Coverage, met):
			d.Coverage = slices.DeleteFunc(slices.Clone(d.Coverage), met)
		case d.Metrics != nil:
			d.Figures = Figures{}
		case len(d.Files) > 0:
			d.Files = d.Files[:len(d.Files)/2]
		case len(d.Faults) > 0:
			d.Faults = d.Faults[:len(d.Faults)/2]
		case len(d.Coverage) > 0:
			d.Coverage = d.Coverage[:len(d.Coverage)/2]
		case !details:
			details = true
			d.dropDetails()
		default:
			return nil, fmt.Errorf("encode verdict: %d bytes, at most %d are allowed: too many checks or claims", len(data), VerdictBytes)
		}
	}
}

// FaultCount is the number of the run's faults, also of those that JSON has left out.
func (d *Document) FaultCount() int {
	for _, what := range d.Omitted {
		var n int
		if _, err := fmt.Sscanf(what, "%d faults", &n); err == nil {
			return len(d.Faults) + n
		}
	}
	return len(d.Faults)
}

func (d *Document) dropDetails() {
	d.Env, d.Details, d.ByMember, d.Errors, d.Target.Sites = nil, nil, nil, nil, nil
	d.Checks, d.Claims = slices.Clone(d.Checks), slices.Clone(d.Claims)
	for i := range d.Checks {
		d.Checks[i].Detail = verdict.ClipLine(d.Checks[i].Detail, 60)
	}
	for i := range d.Claims {
		d.Claims[i].Detail, d.Claims[i].File = "", ""
	}
}
