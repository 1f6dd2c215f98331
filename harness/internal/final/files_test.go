package final

import (
	"context"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

func TestFileCoverage(t *testing.T) {
	hash, wal := &history.HashKV{}, &history.WAL{}
	for name, c := range map[string]struct {
		driver     string
		others, n3 history.Evidence
		damaged    bool
		gaps       string
	}{
		"only logs":      {n3: history.Evidence{Node: "n3"}},
		"missing member": {gaps: "the log of n3 couldn't be read"},
		"damaged disk":   {damaged: true, gaps: "optional: the log of n3 couldn't be read"},
		"incomplete log": {
			n3:   history.Evidence{Node: "n3", LogIncomplete: true, Notes: []string{"other", "too long"}},
			gaps: "the log of n3 couldn't be read (too long)",
		},
		"one hash missing": {others: history.Evidence{Hash: hash}, n3: history.Evidence{Node: "n3"}, gaps: "the hash of n3 couldn't be read"},
		"etcd needs hashes": {
			driver: "etcd", others: history.Evidence{WAL: wal}, n3: history.Evidence{Node: "n3", WAL: wal},
			gaps: "the hash of n1 couldn't be read",
		},
	} {
		withModel(t, name, func(t *testing.T, m *modelStore) {
			all := []history.Evidence{c.others, c.others, c.n3}
			all[0].Node, all[1].Node = "n1", "n2"
			m.Plan.Evidence, m.Cluster.Driver = true, c.driver
			m.Cluster.Collect = func(context.Context) ([]history.Evidence, error) { return all, nil }
			if c.damaged {
				m.Rec.AddFault(history.Fault{Nodes: []history.NodeID{"n3"}, Effects: []history.Effect{history.BreaksDisk}})
			}
			expect(t, "error", Collect(t.Context(), m.Run, false), nil)
			expect(t, "gaps", m.gaps(), c.gaps)
		})
	}
}

// untracedDisks can't see the ranges of one member's syncs.
type untracedDisks struct{ cluster.Disks }

func (untracedDisks) Events(node history.NodeID) cluster.DiskEvents {
	return cluster.DiskEvents{UnknownRanges: node == "n2"}
}

func TestUnknownSyncRangesBlockAPowerLoss(t *testing.T) {
	for name, c := range map[string]struct {
		effect            history.Effect
		powerCuts, blocks bool
	}{
		"a power loss":        {effect: history.CutsPower, blocks: true},
		"computed power cuts": {effect: history.Kills, powerCuts: true, blocks: true},
		"a slow disk":         {effect: history.SlowsDisk},
	} {
		withModel(t, name, func(t *testing.T, m *modelStore) {
			m.Cluster.Disks, m.Plan.PowerCuts = untracedDisks{}, c.powerCuts
			m.Rec.AddFault(history.Fault{Nodes: []history.NodeID{"n1", "n2"}, Effects: []history.Effect{c.effect}})
			expect(t, "error", Collect(t.Context(), m.Run, false), nil)
			expect(t, "blocked", strings.HasPrefix(m.gaps(), "Whitewater may not trace n2 "), c.blocks)
		})
	}
}
