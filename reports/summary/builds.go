package summary

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// Meeting is a way in which two builds can meet in a run. An upgrade is only tested as far as they have.
type Meeting string

// The meetings.
const (
	MetInRollingUpgrade Meeting = "a rolling upgrade"
	MetInFullRestart    Meeting = "a restart of all members on the new build"
	MetUnderFaults      Meeting = "faults in a mixed cluster"
	OldBuildLed         Meeting = "the old build leading the new one"
	NewBuildLed         Meeting = "the new build leading the old one"
	OldSnapshotSent     Meeting = "a snapshot from the old build to the new one"
	NewSnapshotSent     Meeting = "a snapshot from the new build to the old one"
	OldFilesOpened      Meeting = "the new build starting from the old one's files"
	NewFilesOpened      Meeting = "the old build starting from the new one's files"
	OldDataRead         Meeting = "reads of data from before the upgrade"
)

// Meetings lists them.
var Meetings = []Meeting{
	MetInRollingUpgrade, MetInFullRestart, MetUnderFaults, OldBuildLed, NewBuildLed, OldSnapshotSent, NewSnapshotSent, OldFilesOpened, NewFilesOpened,
	OldDataRead,
}

// NeedsPeers reports whether only a cluster of several members can have the meeting.
func (m Meeting) NeedsPeers() bool {
	return !slices.Contains([]Meeting{MetInFullRestart, OldFilesOpened, NewFilesOpened, OldDataRead}, m)
}

// meetingParts says how the builds have met.
func (s *Summary) meetingParts() (parts []string) {
	for _, m := range s.Meetings {
		parts = append(parts, string(m))
	}
	return parts
}

// builds says which build each member had when.
type builds struct {
	nodes    []history.NodeID
	switches []history.Switch // in order of time
}

func buildsOf(h *history.History) builds {
	b := builds{nodes: h.Meta.Nodes}
	for _, f := range h.Faults {
		b.switches = append(b.switches, f.Switches...)
	}
	slices.SortStableFunc(b.switches, func(x, y history.Switch) int { return cmp.Compare(x.At, y.At) })
	return b
}

// age returns by how many builds a member had moved forwards at a moment.
func (b builds) age(node history.NodeID, at time.Duration) (moved int) {
	for _, s := range b.switches {
		switch {
		case s.Node != node || s.At > at:
		case s.Back:
			moved--
		default:
			moved++
		}
	}
	return moved
}

// has reports whether any member had an older or a newer build than a given one at a moment.
func (b builds) has(than history.NodeID, at time.Duration) (older, newer bool) {
	for _, node := range b.nodes {
		difference := b.age(node, at) - b.age(than, at)
		older, newer = older || difference < 0, newer || difference > 0
	}
	return older, newer
}

func (b builds) mixed(at time.Duration) bool {
	older, newer := b.has(b.nodes[0], at)
	return older || newer
}

// oldDataTally finds out whether data from before the first change of builds was read after the last one.
type oldDataTally struct {
	from, to time.Duration
	written  map[string]string // some keys with a value from before; nil = no build was changed
	read     bool
}

func newOldDataTally(b builds) oldDataTally {
	if len(b.switches) == 0 {
		return oldDataTally{}
	}
	return oldDataTally{from: b.switches[0].At, to: b.switches[len(b.switches)-1].At, written: map[string]string{}}
}

func (t *oldDataTally) add(op *history.Op) {
	const mostKeys = 10_000
	if t.written == nil || t.read || op.Result.Outcome != history.OK {
		return
	}
	if op.Return < t.from && len(t.written) < mostKeys {
		verdict.EachPut(&op.Request, func(p verdict.Pair) { t.written[p.Key] = p.Value })
	}
	if op.Call > t.to {
		t.read = slices.ContainsFunc(op.Result.KVs, func(kv history.KV) bool {
			value, isOld := t.written[kv.Key]
			return isOld && value == kv.Value
		})
	}
}

// meetings returns the Meetings that a run has had. s must have its leaders.
func (s *Summary) meetings(h *history.History, oldDataRead bool) []Meeting {
	b := s.builds
	if len(b.switches) == 0 || len(b.nodes) == 0 {
		return nil
	}
	met := map[Meeting]bool{OldDataRead: oldDataRead}
	for i := range h.Faults {
		b.addFault(met, &h.Faults[i])
	}
	s.addLeaders(met)
	for _, e := range h.Evidence {
		for _, at := range slices.Concat(e.ReceivedAt, e.InstalledAt) {
			s.addSnapshot(met, e.Node, at)
		}
	}
	return slices.DeleteFunc(slices.Clone(Meetings), func(m Meeting) bool { return !met[m] })
}

func (b builds) addFault(met map[Meeting]bool, f *history.Fault) {
	switch {
	case !f.TookEffect || f.Purpose != "":
	case len(f.Switches) == 0:
		met[MetUnderFaults] = met[MetUnderFaults] || !f.Does(history.Finishes) && b.mixed(f.Active)
	case f.Switches[0].Back:
		met[NewFilesOpened] = true
	default:
		met[OldFilesOpened] = true
		stopsLater := func(down history.Downtime) bool { return down.From > f.Switches[0].At }
		if len(f.Switches) == len(b.nodes) && !slices.ContainsFunc(f.Downtimes, stopsLater) {
			met[MetInFullRestart] = true
		} else if !b.mixed(f.Active) {
			met[MetInRollingUpgrade] = true
		}
	}
}

// addLeaders looks at each moment at which the leader changes, and at the last one before each member is stopped for another build.
func (s *Summary) addLeaders(met map[Meeting]bool) {
	var moments []time.Duration
	for _, l := range s.Leaders {
		moments = append(moments, l.At)
	}
	for _, f := range s.Faults {
		for _, down := range f.Downtimes {
			moments = append(moments, down.From)
		}
		moments = append(moments, f.Start)
	}
	for _, at := range moments {
		if leader := s.leaderAt(at); leader != "" {
			older, newer := s.builds.has(leader, at)
			met[NewBuildLed], met[OldBuildLed] = met[NewBuildLed] || older, met[OldBuildLed] || newer
		}
	}
}

// addSnapshot takes the time of a line in a member's log. That may lack its fraction of a second, so the builds must be the same all through it.
func (s *Summary) addSnapshot(met map[Meeting]bool, receiver history.NodeID, logged time.Duration) {
	var ahead [2]int
	for i, at := range []time.Duration{logged, logged + time.Second} {
		leader := s.leaderAt(at)
		if leader == "" {
			return
		}
		ahead[i] = s.builds.age(leader, at) - s.builds.age(receiver, at)
	}
	switch {
	case ahead[0] < 0 && ahead[1] < 0:
		met[OldSnapshotSent] = true
	case ahead[0] > 0 && ahead[1] > 0:
		met[NewSnapshotSent] = true
	}
}

// leaderAt returns the last leader that a majority had agreed on by a moment, or "".
func (s *Summary) leaderAt(at time.Duration) (leader history.NodeID) {
	for _, l := range s.Leaders {
		if l.At <= at {
			leader = l.Node
		}
	}
	return leader
}

// buildParts says which build ran when.
func (s *Summary) buildParts() (parts []string) {
	if len(s.builds.switches) == 0 {
		return nil
	}
	parts = []string{verdict.ClipLine(s.builds.switches[0].From, 60) + " at first"}
	for _, f := range s.Faults {
		if len(f.Switches) == 0 {
			continue
		}
		var nodes []history.NodeID
		for _, change := range f.Switches {
			nodes = append(nodes, change.Node)
		}
		slices.Sort(nodes)
		first, last := s.Moment(f.Switches[0].At), s.Moment(f.Switches[len(f.Switches)-1].At)
		when := "from " + first
		if last != first {
			when = "from " + first + ", the last of them from " + last
		}
		parts = append(parts, fmt.Sprintf("%s on %s %s", verdict.ClipLine(f.Switches[0].To, 60), verdict.NodeList(nodes), when))
	}
	return parts
}
