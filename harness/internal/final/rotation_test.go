package final

import (
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/watches"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// electingNetwork elects the next member once the leader is isolated.
type electingNetwork struct {
	cluster.Network
	leader history.NodeID
	cuts   []string
}

func (n *electingNetwork) Cut(from, to history.NodeID) error {
	n.cuts = append(n.cuts, string(from+">"+to))
	switch strings.Join(n.cuts, " ") {
	case "n1>n2 n1>n3 n2>n1 n3>n1":
		n.leader = "n2"
	case "n1>n2 n2>n1 n2>n3 n3>n2":
		n.leader = "n3"
	}
	return nil
}

func (n *electingNetwork) MendAll() error {
	n.cuts = nil
	return nil
}

func TestRotationReadsEachReplicaAsLeader(t *testing.T) {
	withModel(t, "partitions", func(t *testing.T, m *modelStore) {
		network := &electingNetwork{leader: "n1"}
		m.Cluster.Network, m.Stormy, m.Plan.Schedule = network, true, nemesis.Schedule{{Fault: "partition"}}
		m.editStatus = func(s *history.Status) { s.Leader, s.Applied = network.leader, 0 }
		m.respond = func(_ history.NodeID, r history.Request) history.Result {
			return readResult(r.Key, string(network.leader))
		}
		m.DialMember = m.Cluster.Dial
		expect(t, "recovered", Read(t.Context(), m.Run, watches.New(m.Run)), true)
		expect(t, "reads", m.reads(), "n1:a=n1 n1:b=n1 n2:a=n2 n2:b=n2 n3:a=n3 n3:b=n3")
		expect(t, "gaps", m.gaps(), "")
		expect(t, "links left cut", len(network.cuts), 0)
		faults := m.Rec.Faults()
		expect(t, "faults", len(faults), 2)
		for i, f := range faults {
			if f.ID != i || !f.TookEffect || len(f.Failures) > 0 {
				t.Errorf("fault %d is recorded as %+v", i, f)
			}
		}
	})
}

func TestForcedElectionLeavesOnlyTheSuccessorConnected(t *testing.T) {
	m, network := newModelStore(), &electingNetwork{}
	m.Cluster.Network, m.Cluster.Nodes = network, []history.NodeID{"a", "b", "c", "d"}
	_, err := m.inject(t.Context(), finalFault{lever: &partition, targets: []history.NodeID{"a"}, hub: "b"})
	expect(t, "error", err, nil)
	expect(t, "cuts", strings.Join(network.cuts, " "), "a>b a>c a>d b>a c>a c>d d>a d>c")
}
