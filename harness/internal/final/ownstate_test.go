package final

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
)

func TestReplicaCoverage(t *testing.T) {
	const gap = "only 0 of 2 keys were read from the replica of n3 (a: not the leader)"
	for name, c := range map[string]struct {
		localOutage, usualOutage time.Duration
		lossy                    bool
		presentKey, reads, gaps  string
	}{
		"healthy":          {reads: allReads},
		"late":             {localOutage: 20 * time.Second, reads: allReads},
		"local reads fail": {localOutage: time.Hour, presentKey: "p", reads: majorityReads, gaps: gap},
		"usual reads fail": {usualOutage: time.Hour, presentKey: "p", reads: majorityReads, gaps: gap},
		"both fail":        {localOutage: time.Hour, usualOutage: time.Hour, reads: majorityReads, gaps: gap},
		"all keys fail":    {localOutage: time.Hour, usualOutage: time.Hour, presentKey: "p", reads: majorityReads, gaps: gap},
		"lossy store":      {localOutage: time.Hour, lossy: true, reads: majorityReads, gaps: "optional: " + gap},
	} {
		withModel(t, name, func(t *testing.T, m *modelStore) {
			m.DialLocal, m.respond = m.failing("n3", c.localOutage).dial, m.failing("n3", c.usualOutage)
			m.PresentKey, m.Cluster.Lossy = c.presentKey, c.lossy
			m.readOwnStates(t.Context())
			expect(t, "reads", m.reads(), c.reads)
			expect(t, "gaps", m.gaps(), c.gaps)
		})
	}
}

func TestAbsentKeysThatLookLikeErrorsAreNoGap(t *testing.T) {
	withModel(t, "only one key exists", func(t *testing.T, m *modelStore) {
		m.respond = func(_ history.NodeID, req history.Request) history.Result {
			if req.Key == "p" {
				return readResult("p", "1")
			}
			return notLeader
		}
		m.DialLocal, m.PresentKey = m.respond.dial, "p"
		m.readOwnStates(t.Context())
		expect(t, "gaps", m.gaps(), "")
	})
}

func TestUnreadListsAreReported(t *testing.T) {
	withModel(t, "built-in client", func(t *testing.T, m *modelStore) {
		m.DialLocal, m.Client.BuiltIn = m.Cluster.Dial, &described.Clients{}
		m.NoteWrites(&history.Request{Kind: history.Append, Key: described.ListPrefix + "1"})
		m.readOwnStates(t.Context())
		expect(t, "reads", m.reads(), allReads)
		expect(t, "gaps", m.gaps(), "optional: the replicas' lists weren't read, because local-read only reads values")
	})
}
