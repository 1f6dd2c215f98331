package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// Scope is a named line. It says what a run measured ("cluster", "overrides", "sites", "load", "added", "held back"), or what it has observed.
type Scope struct {
	Name  string
	Parts []string
}

// AddedLine is what Whitewater sent during the load, apart from the load itself and its requests for the members' status.
type AddedLine struct {
	Probes       int `json:"probes"`
	LargestBytes int `json:"largest_probe_bytes"` // of their values
	Watches      int `json:"watches"`             // members with a watch of all keys
}

// sentTally measures what was sent.
type sentTally struct {
	added      AddedLine
	largestKey string // of the largest probe
	valueBytes int    // of the load's largest value
	watches    int    // of the load
	locks      lockTally
	ranges     rangeTally
	withdrawn  int64 // operations; see history.Withdrawn
}

func (t *sentTally) add(op *history.Op) {
	switch op.Stage {
	case history.Load:
		t.valueBytes = max(t.valueBytes, largestValue(&op.Request))
		t.locks.add(op)
		t.ranges.add(&op.Request)
		if op.Result.Error == history.Withdrawn {
			t.withdrawn++
		}
	case history.Probe:
		if op.Request.Kind == history.Revoke { // a client has released its lock after the load
			return
		}
		if t.added.Probes++; len(op.Request.Value) > t.added.LargestBytes {
			t.added.LargestBytes, t.largestKey = len(op.Request.Value), op.Request.Key
		}
	}
}

func largestValue(req *history.Request) (bytes int) {
	if req.Kind == history.Put || req.Kind == history.CAS {
		return len(req.Value)
	}
	for i := range req.Then {
		bytes = max(bytes, largestValue(&req.Then[i]))
	}
	return bytes
}

// observed returns the number of members that had a watch for the checks.
func observed(h *history.History) int {
	nodes := map[history.NodeID]bool{}
	for i := range h.Watches {
		if w := &h.Watches[i]; w.Purpose == "observer" {
			nodes[w.Node] = true
		}
	}
	return len(nodes)
}

// loadWatches returns how many watches the load opened, without those that resume another.
func loadWatches(h *history.History) (n int) {
	for i := range h.Watches {
		if w := &h.Watches[i]; w.Purpose == "load" && w.Resumes < 0 {
			n++
		}
	}
	return n
}

// Scope says what the run measured, and what Whitewater added or held back. It leaves out what the history doesn't say.
func (s *Summary) Scope() []Scope {
	return withParts([]Scope{
		{"cluster", s.clusterParts()}, {"overrides", s.Meta.Overrides}, {"sites", s.Meta.Sites}, {"load", s.loadParts()},
		{"added", s.addedParts()}, {"held back", s.heldBackParts()},
	})
}

func withParts(all []Scope) []Scope {
	return slices.DeleteFunc(all, func(line Scope) bool { return len(line.Parts) == 0 })
}

func (s *Summary) clusterParts() []string {
	m := &s.Meta
	if m.Origin == "" && !m.Simulated {
		return nil
	}
	parts := []string{verdict.ClipLine(m.System(), 80), verdict.Count(len(m.Nodes), "member")}
	switch {
	case m.Origin == "existing":
		parts = append(parts, "already running at "+verdict.ClipLine(strings.Join(m.Endpoints, ", "), 300))
	case m.Simulated:
		parts = append(parts, "started by Whitewater in simulated time")
	default:
		parts = append(parts, "started by Whitewater")
	}
	for _, setting := range m.Setup {
		parts = append(parts, verdict.ClipLine(setting, 80))
	}
	return parts
}

func (s *Summary) loadParts() []string {
	m := &s.Meta
	if m.Workload == "" || m.Clients == 0 {
		return nil
	}
	parts := s.workloadParts()
	if m.Failover {
		parts = append(parts, "clients avoid members that are down")
	} else if len(m.Nodes) > 1 && m.MostClients > 0 && m.Client == "" {
		parts = append(parts, "each pinned to one member")
	}
	if m.Client != "" {
		parts = append(parts, "sent by "+verdict.ClipLine(m.Client, 60))
	}
	if m.Level != "" {
		parts = append(parts, "level "+verdict.ClipLine(m.Level, 40))
	}
	if m.Consistency == "s" && m.Level != "" { // "serializable" is etcd's term
		parts = append(parts, "reads may be stale")
	} else if m.Consistency == "s" {
		parts = append(parts, "serializable reads")
	}
	if s.sent.valueBytes > 0 {
		parts = append(parts, "values of up to "+units.Approximate(int64(s.sent.valueBytes)))
	}
	parts = slices.Concat(parts, s.sent.locks.parts(), s.sent.ranges.parts())
	if n := s.sent.watches; n == 1 {
		parts = append(parts, "1 watch")
	} else if n > 1 {
		parts = append(parts, claims.Thousands(int64(n))+" watches")
	}
	if unloaded := s.unloaded(); len(unloaded) > 0 {
		parts = append(parts, verdict.NodeList(unloaded)+" got no load")
	}
	return parts
}

func (s *Summary) addedParts() (parts []string) {
	added := s.sent.added
	if added.Probes > 0 {
		parts = append(parts, verdict.Count(added.Probes, "request")+" of Whitewater's own around faults")
	}
	if added.LargestBytes > max(s.sent.valueBytes, smallProbe) {
		parts = append(parts, fmt.Sprintf("the largest wrote %s to %s", units.Approximate(int64(added.LargestBytes)), verdict.ClipLine(s.sent.largestKey, 40)))
	}
	if added.Watches > 0 {
		parts = append(parts, "a watch of all keys at "+verdict.Count(added.Watches, "member"))
	}
	return parts
}

// smallProbe is the size of a value that only has a probe's number, at most.
const smallProbe = 16

func (s *Summary) heldBackParts() (parts []string) {
	faults := 0
	for i := range s.Faults {
		if s.Faults[i].HeldBack {
			faults++
		}
	}
	if faults > 0 {
		parts = append(parts, "the targets of "+verdict.Count(faults, "fault")+" got no load")
	}
	return parts
}

// unloaded returns the members to which the load sent nothing, although it sent something to others.
func (s *Summary) unloaded() (nodes []history.NodeID) {
	for _, m := range s.byMember() {
		if m.Sent == 0 {
			nodes = append(nodes, m.Node)
		}
	}
	return nodes
}

// byMember returns the latencies of each member, or nil if there aren't several to compare.
func (s *Summary) byMember() []latency.Member {
	if !s.Timed() || len(s.Latency.Members) < 2 || !slices.ContainsFunc(s.Latency.Members, func(m latency.Member) bool { return m.Sent > 0 }) {
		return nil
	}
	return s.Latency.Members
}

// ElectionsLine counts the elections after the first leader was known.
type ElectionsLine struct {
	Count         int `json:"count"` // also those that no candidate won
	LeaderChanges int `json:"leader_changes"`
}

// countElections returns nil if the members don't say which of them leads. Each election begins a new term.
func (s *Summary) countElections(h *history.History) *ElectionsLine {
	if len(s.Leaders) == 0 {
		return nil
	}
	line := &ElectionsLine{LeaderChanges: len(s.Leaders) - 1}
	term, clusters := s.Leaders[0].Term, h.Clusters()
	for i := range h.Statuses {
		status := &h.Statuses[i]
		for status.At > clusters[0].Until { // after a restore, terms begin again
			clusters, term = clusters[1:], 0
		}
		if status.Up && status.At >= s.Leaders[0].At && status.Term > term {
			line.Count, term = line.Count+int(min(status.Term-cmp.Or(term, status.Term-1), mostTerms)), status.Term
		}
	}
	line.Count = max(line.Count, line.LeaderChanges) // some stores have no terms
	return line
}

// mostTerms limits by how much one wrong status can raise the count.
const mostTerms = 1 << 20

// LoadLine is what the clients sent.
type LoadLine struct {
	Workload     string           `json:"workload"`
	Clients      int              `json:"clients"`
	Client       string           `json:"client,omitempty"` // the program; "" = Whitewater's own client
	Consistency  string           `json:"consistency,omitempty"`
	Level        string           `json:"level,omitempty"` // of a target file
	LargestBytes int              `json:"largest_value_bytes"`
	Unloaded     []history.NodeID `json:"members_without_load,omitempty"`
	MostClients  int              `json:"most_clients,omitempty"` // see history.Meta
	AddedClients int              `json:"added_clients,omitempty"`
	Failover     bool             `json:"failover,omitempty"`
	Locks        int              `json:"locks,omitempty"`
}

// MemberLine is what one member's clients have measured.
type MemberLine struct {
	Operations int64      `json:"operations"`
	Quiet      *ShareLine `json:"quiet,omitempty"` // missing if no operation of that phase has a latency
	Faulty     *ShareLine `json:"faulty,omitempty"`
}

// ShareLine is the latency of some operations, from their planned start.
type ShareLine struct {
	Count   int64   `json:"count"`
	P50     float64 `json:"p50_ms"`
	P99     float64 `json:"p99_ms"`
	AtLeast bool    `json:"at_least,omitempty"` // unanswered operations make P99 a lower bound
}

// fillScope adds to verdict.json what Scope and byMember say.
func (d *Document) fillScope(s *Summary) {
	m := &s.Meta
	d.Target.Origin, d.Target.Endpoints, d.Target.Simulated, d.Target.Sites = m.Origin, m.Endpoints, m.Simulated, m.Sites
	d.Target.Overrides = m.Overrides
	if d.Elections = s.Elected; m.Workload != "" {
		d.Load = &LoadLine{
			Workload: verdict.ClipLine(m.Workload, 200), Client: verdict.ClipLine(m.Client, 200), Consistency: verdict.ClipLine(m.Consistency, 20),
			Clients: m.Clients, MostClients: m.MostClients, AddedClients: m.AddedClients, Failover: m.Failover,
			Level: verdict.ClipLine(m.Level, 40), LargestBytes: s.sent.valueBytes, Unloaded: s.unloaded(), Locks: len(s.sent.locks.names),
		}
	}
	d.ByWorkload = s.workloadLines()
	if added := s.sent.added; added != (AddedLine{}) {
		d.Added = &added
	}
	if len(s.byMember()) > 0 {
		d.ByMember = map[string]MemberLine{}
	}
	for _, member := range s.byMember() {
		d.ByMember[verdict.ClipLine(string(member.Node), 40)] = MemberLine{member.Sent, shareLine(member.Quiet), shareLine(member.Faulty)}
	}
}

func shareLine(share latency.Share) *ShareLine {
	h := share.Latency
	if h == nil {
		return nil
	}
	return &ShareLine{Count: h.Count(), P50: float64(h.Quantile(.5)) / 1e6, P99: float64(h.Quantile(.99)) / 1e6, AtLeast: !h.Exact(.99)}
}
