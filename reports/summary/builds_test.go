package summary

import (
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// upgradeAt returns a fault that moves some members, one in each second, or else all at once.
func upgradeAt(start time.Duration, together, back bool, nodes ...history.NodeID) history.Fault {
	f := history.Fault{Name: "upgrade", Nodes: nodes, Start: start, TookEffect: true, Effects: []history.Effect{history.Kills, history.Finishes}}
	for i, node := range nodes {
		stopped := start + time.Duration(i)*time.Second
		if together {
			stopped = start
		}
		f.Active = stopped + time.Second/2
		f.Downtimes = append(f.Downtimes, history.Downtime{Node: node, From: stopped, To: f.Active})
		f.Switches = append(f.Switches, history.Switch{Node: node, At: f.Active, From: "old", To: "new", Back: back})
	}
	return f
}

func TestMeetings(t *testing.T) {
	const s = time.Second
	kill := history.Fault{Name: "kill", Start: 8 * s, Active: 8 * s, TookEffect: true, Effects: []history.Effect{history.Kills}}
	failed := upgradeAt(2*s, false, false, "n2")
	failed.TookEffect = false
	for name, c := range map[string]struct {
		faults    []history.Fault
		installed map[history.NodeID]time.Duration
		want      []Meeting
	}{
		"no upgrade":       {faults: []history.Fault{kill}, installed: map[history.NodeID]time.Duration{"n2": 9 * s}},
		"without effect":   {faults: []history.Fault{failed}},
		"all at once":      {faults: []history.Fault{upgradeAt(2*s, true, false, "n1", "n2", "n3"), kill}, want: []Meeting{MetInFullRestart, OldFilesOpened}},
		"with leader last": {faults: []history.Fault{upgradeAt(2*s, false, false, "n2", "n3", "n1")}, want: []Meeting{MetInRollingUpgrade, OldBuildLed, OldFilesOpened}},
		"a new follower": {
			faults: []history.Fault{upgradeAt(2*s, false, false, "n2"), kill}, installed: map[history.NodeID]time.Duration{"n2": 9 * s, "n3": 9 * s},
			want: []Meeting{MetUnderFaults, OldBuildLed, OldSnapshotSent, OldFilesOpened},
		},
		"a new leader": {
			faults: []history.Fault{upgradeAt(2*s, false, false, "n1"), kill}, installed: map[history.NodeID]time.Duration{"n3": 9 * s},
			want: []Meeting{MetUnderFaults, NewBuildLed, NewSnapshotSent, OldFilesOpened},
		},
		"a snapshot in the second of the upgrade": {
			faults: []history.Fault{upgradeAt(2*s, false, false, "n2")}, installed: map[history.NodeID]time.Duration{"n2": 2 * s},
			want: []Meeting{OldFilesOpened},
		},
		"a rollback": {
			faults: []history.Fault{upgradeAt(2*s, true, false, "n1", "n2", "n3"), upgradeAt(5*s, true, true, "n1", "n2", "n3")},
			want:   []Meeting{MetInFullRestart, OldFilesOpened, NewFilesOpened},
		},
	} {
		h := &history.History{Meta: history.Meta{Nodes: []history.NodeID{"n1", "n2", "n3"}}, Faults: c.faults}
		for node, at := range c.installed {
			h.Evidence = append(h.Evidence, history.Evidence{Node: node, InstalledAt: []time.Duration{at}})
		}
		sum := &Summary{builds: buildsOf(h), Leaders: []Leader{{Node: "n1"}}}
		for _, f := range c.faults {
			sum.Faults = append(sum.Faults, Fault{Fault: f})
		}
		if got := sum.meetings(h, false); !slices.Equal(got, c.want) {
			t.Errorf("%s:\ngot  %q\nwant %q", name, got, c.want)
		}
	}
}

func TestOldDataMustBeReadAfterTheUpgrade(t *testing.T) {
	for read, want := range map[string]bool{
		"p2 n1 [9s 10s] get x -> 1":  true,
		"p2 n1 [1s 2s] get x -> 1":   false,
		"p2 n1 [9s 10s] get y -> 2":  false,
		"p2 n1 [9s 10s] get x -> 11": false,
	} {
		h, err := history.ParseHistory("p1 n1 [0s 1s] put x 1 -> ok\np1 n1 [6s 7s] put y 2 -> ok\n" + read)
		if err != nil {
			t.Fatal(err)
		}
		h.Faults = []history.Fault{upgradeAt(4*time.Second, true, false, "n1")}
		tally := newOldDataTally(buildsOf(h))
		for i := range h.Ops {
			tally.add(&h.Ops[i])
		}
		if tally.read != want {
			t.Errorf("%s: got %v", read, tally.read)
		}
	}
}
