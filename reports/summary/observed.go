package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/crash"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// Observed says what the figures don't show, such as which members exited or had to be killed, and when there was no majority. It leaves out
// what didn't happen.
func (s *Summary) Observed() []Scope {
	if s.Latency.Untimed {
		return nil
	}
	all := []Scope{
		{"builds", s.buildParts()}, {"upgrade", s.meetingParts()},
		{"exited", firstFew(s.exitParts())}, {"killed", firstFew(s.killedParts())},
		{"majority", s.majorityParts()}, {"snapshots", s.snapshotParts()},
		{"data loss", s.lossParts()}, {"prolonged", firstFew(s.prolongedParts())},
		{"conflicts", s.conflictParts()}, {"expiry", s.expiry}, {"post-load", s.afterLoadParts()},
		{"retries", s.retries.parts()}, {"space", s.Space.growth()},
	}
	for _, note := range s.notes {
		all = append(all, Scope{"note", []string{note}})
	}
	return withParts(all)
}

// firstFew keeps a line short.
func firstFew(parts []string) []string {
	const most = 2
	return spelling.FirstFew(parts, most, "%d more of these")
}

// exitParts has the processes that ended by themselves, with their last words, whether or not that is a violation.
func (s *Summary) exitParts() (parts []string) {
	type exit struct {
		node history.NodeID
		crash.Crash
	}
	var exits []exit
	for _, m := range s.Cluster {
		for _, c := range crash.In(&history.Evidence{Crashes: m.Crashes, Exits: m.Exits}) {
			if c.Status != "" {
				exits = append(exits, exit{m.Node, c})
			}
		}
	}
	slices.SortStableFunc(exits, func(a, b exit) int { return cmp.Compare(a.At, b.At) })
	for _, x := range exits {
		x.Words.Message, x.Words.Frames = verdict.ClipLine(x.Words.Message, 200), nil
		parts = append(parts, fmt.Sprintf("%s at %s with %s (%s)", x.node, s.Moment(x.At), x.Quote(), verdict.ClipLine(x.Status, 60)))
	}
	return parts
}

// snapshotParts says who needed a snapshot, and who didn't although it was restarted. A test of snapshots would otherwise seem to have passed.
func (s *Summary) snapshotParts() (parts []string) {
	const fewFaults = 3 // with more, a restart is routine
	experiment := len(s.Faults) <= fewFaults && s.logsShowSnapshots()
	var without []history.NodeID
	for _, m := range s.Cluster {
		if m.Snapshots > 0 {
			parts = append(parts, fmt.Sprintf("%s received %d from the leader", m.Node, m.Snapshots))
		} else if experiment && s.caughtUpAfterRestart(m.Node) {
			without = append(without, m.Node)
		}
	}
	if len(without) > 0 {
		parts = append(parts, verdict.NodeList(without)+" caught up from the log, without a snapshot")
	}
	return parts
}

// logsShowSnapshots reports whether a snapshot would have been noticed. That takes etcd's logs, with their usual settings.
func (s *Summary) logsShowSnapshots() bool {
	changesLogs := func(setting string) bool { return strings.HasPrefix(setting, "--log") }
	m := &s.Meta
	return m.HasTrait(traits.EtcdServer) && m.Origin == "started" && len(m.Nodes) > 1 && !slices.ContainsFunc(m.Setup, changesLogs)
}

func (s *Summary) caughtUpAfterRestart(node history.NodeID) bool {
	caughtUp := func(c CatchUp) bool { return c.Node == node && c.Took != Never }
	return slices.ContainsFunc(s.Faults, func(f Fault) bool { return f.Does(history.Kills) && slices.ContainsFunc(f.CatchUp, caughtUp) })
}

// lossParts counts the lost writes that aren't violations, which have their own proof.
func (s *Summary) lossParts() []string {
	for _, r := range s.Checks {
		if r.LostWrites > 0 && r.Verdict != checker.Fail && r.Verdict != checker.Unknown {
			return []string{"the store lost at least " + spelling.Count(r.LostWrites, "acknowledged write")}
		}
	}
	if s.mayHideLosses() {
		return []string{"not ruled out: later writes to the same keys may hide losses"}
	}
	return nil
}

// mayHideLosses reports whether a store that may lose writes went through a fault, and no check has either found a loss or ruled one out.
func (s *Summary) mayHideLosses() bool {
	if !s.Meta.Lossy || len(s.Faults) == 0 {
		return false
	}
	durable, _ := s.resultOf("durable")
	if durable.Keys == 0 || durable.LostWritesExact || durable.Verdict == checker.Fail {
		return false
	}
	linearizable, _ := s.resultOf("linearizable")
	return linearizable.Verdict != checker.Pass || !durable.CurrentReads
}

func (s *Summary) killedParts() (parts []string) {
	for _, f := range s.Faults {
		if len(f.Killed) > 0 {
			parts = append(parts, fmt.Sprintf("%s did not shut down in time after %s at %s", verdict.NodeList(f.Killed), f.Name, s.Moment(f.Begin())))
		}
	}
	return parts
}

// slowInjection is longer than an ordinary shutdown.
const slowInjection = 2 * time.Second

// prolongedParts has the faults that ended notably later than their steps suggest, because a fault's length counts from when it took effect.
func (s *Summary) prolongedParts() (parts []string) {
	for _, f := range s.Faults {
		if !f.TookEffect || f.Does(history.Finishes) || f.Does(history.Storms) {
			continue
		}
		if took := f.Active - f.Start; took >= slowInjection && f.Heal >= f.Active {
			part := fmt.Sprintf("%s needed %s to take effect, so it lasted %s", f.Name, claims.ShowDuration(took), s.fromUntil(Span{f.Start, f.Heal}))
			if f.Does(history.CutsPower) && !f.Does(history.CutsLinks, history.BreaksDisk) {
				part += " (a power loss normally waits for the member's next fsync)"
			}
			parts = append(parts, part)
		}
	}
	return parts
}

// afterLoadParts has the faults that the final reads needed.
func (s *Summary) afterLoadParts() (parts []string) {
	const most = 4
	for _, f := range s.AfterLoad {
		format := "%s at %s, to force an election"
		switch f.Purpose {
		case history.TestsCatchUp:
			format = "%s at %s, to test that the others have caught up"
		case history.TestsTransfer:
			format = "%s at %s, to test that transfers work"
		}
		parts = append(parts, fmt.Sprintf(format, s.Describe(f), s.Moment(f.Start)))
	}
	return spelling.FirstFew(parts, most, "%d more of these")
}

func (s *Summary) majorityParts() []string {
	all := s.outagesOfLoad()
	if len(all) == 0 {
		return nil
	}
	worst := slices.MaxFunc(all, func(a, b outage) int { return cmp.Compare(a.Length(), b.Length()) })
	parts := []string{fmt.Sprintf("lost for %s, %s: %d of %s down or cut off (%s)",
		claims.ShowDuration(worst.Length()), s.fromUntil(worst.Span), len(worst.out), spelling.Count(len(s.Meta.Nodes), "member"), verdict.NodeList(worst.out))}
	if len(all) > 1 {
		parts = append(parts, fmt.Sprintf("the longest of %d quorum losses", len(all)))
	}
	return parts
}

func (s *Summary) fromUntil(span Span) string {
	if span.To >= s.loadEnd() {
		return fmt.Sprintf("from %s until the load ended", s.Moment(span.From))
	}
	return fmt.Sprintf("from %s until %s", s.Moment(span.From), s.Moment(span.To))
}

func (s *Summary) loadEnd() time.Duration { return s.Latency.Start + s.Latency.Length }
