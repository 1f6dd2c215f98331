package health

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/moments"
)

// isolation checks that partitions held. Bytes that wait in a cut link don't prove that, because members may also talk past the links. A
// member that is really cut off from the majority can't acknowledge a new write.
type isolation struct {
	h      *history.History
	all    []*partition // by the time from which they are judged
	begun  int
	active []*partition
}

// partition is a fault that leaves some members without a quorum.
type partition struct {
	*history.Fault
	period
	cutOff []history.NodeID
	writes map[history.NodeID]int // that each of those was sent and has acknowledged within the period
}

// leakedWrites is how many writes show a leak. A single one may be attributed to the wrong member.
const leakedWrites = 3

func newIsolation(h *history.History) *isolation {
	in := &isolation{h: h}
	if h.Meta.Lossy || h.Meta.Planned == 0 { // its writes need no quorum, or another tool has injected the faults
		return in
	}
	faults := verdict.IndexFaults(h)
	for i := range h.Faults {
		// Other faults with these effects only have them at times, or for some of their targets.
		if f := &h.Faults[i]; f.Name == "partition" && f.TookEffect && f.Purpose == "" && f.Does(history.Isolates, history.Splits) {
			in.all = append(in.all, &partition{f, certainlyCut(h, f, faults), disturbedBy(f, h.Meta.Nodes), map[history.NodeID]int{}})
		}
	}
	slices.SortStableFunc(in.all, func(a, b *partition) int { return cmp.Compare(a.from, b.from) })
	return in
}

// certainlyCut returns the part of a partition in which no other fault can have mended one of its links, or changed the quorum.
func certainlyCut(h *history.History, f *history.Fault, faults *moments.Index[history.Fault]) period {
	cut := period{f.Active + h.Meta.ClockError, f.Heal}
	for other := range faults.Between(f.Start, cut.to) {
		switch {
		case other.Start > cut.to, other.End < f.Start && !other.MayRemain():
		case other.MayDo(history.Removes, history.Replaces):
			cut.to = other.Start
		case other.MayDo(history.CutsLinks) && !other.Storm: // a storm keeps a link cut until its last step is healed
			cut.to = min(cut.to, other.Heal)
		}
	}
	cut.to -= h.Meta.ClockError
	return cut
}

// add takes the next operation in the order of calls.
func (in *isolation) add(op *history.Op) {
	if op.Result.Outcome != history.OK || !certificate.Wrote(&op.Request, &op.Result) {
		return
	}
	for ; in.begun < len(in.all) && in.all[in.begun].from < op.Call; in.begun++ {
		in.active = append(in.active, in.all[in.begun])
	}
	in.active = slices.DeleteFunc(in.active, func(p *partition) bool { return p.to <= op.Call })
	for _, p := range in.active {
		if op.Return < p.to && slices.Contains(p.cutOff, op.Answerer()) {
			p.writes[op.Answerer()]++
		}
	}
}

// judge files an entry for each partition that leaked, and one for all that held. Whether a member has replicated its writes around the
// partition, or only forwarded them, it wasn't cut off. If it has needed nobody, the checks of the data find the split brain.
func (in *isolation) judge(f *check.Findings) {
	const name = "partitions-held"
	held, leaks, hint := 0, 0, " (try --net)"
	if in.h.Meta.Simulated { // the flag only applies in real time
		hint = ""
	}
	for _, p := range in.all {
		i := slices.IndexFunc(p.cutOff, p.keptWriting)
		if i < 0 {
			held++
			continue
		}
		leaks++
		if leaks > verdict.Lines {
			continue
		}
		node := p.cutOff[i]
		gap := fmt.Sprintf("%s acknowledged %s during its partition at %s: its traffic bypasses the partition%s, or it needs no quorum",
			node, verdict.Count(p.writes[node], "write"), in.h.When(p.Active), hint)
		f.Need(name, history.Coverage{Fault: p.Name, Name: name, Node: node, At: p.Start, Needed: 1, Gap: gap})
	}
	if held > 0 {
		f.Need(name, history.Coverage{Fault: "partition", Name: name, Needed: held, Got: held})
	}
}

func (p *partition) keptWriting(node history.NodeID) bool { return p.writes[node] >= leakedWrites }
