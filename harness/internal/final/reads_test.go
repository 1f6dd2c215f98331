package final

import (
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/harness/internal/watches"
	"github.com/whitewater-kv/whitewater/history"
)

func TestFinalReadsWaitForService(t *testing.T) {
	for name, c := range map[string]struct {
		outage            time.Duration
		lag               uint64
		reads             string
		seconds, refusals int
	}{
		"healthy":          {0, 0, allReads, 0, 0},
		"late":             {10 * time.Second, 0, allReads, 10, 10},
		"never serves":     {time.Hour, 0, majorityReads, 30, 31},
		"lags and refuses": {time.Hour, 1, majorityReads, 20, 1},
		"lags and serves":  {0, 1, majorityReads, 20, 0},
	} {
		withModel(t, name, func(t *testing.T, m *modelStore) {
			m.respond, m.editStatus = m.failing("n3", c.outage), on("n3", func(s *history.Status) { s.Applied -= c.lag })
			expect(t, "recovered", Read(t.Context(), m.Run, watches.New(m.Run)), c.reads == allReads)
			expect(t, "reads", m.reads(), c.reads)
			expect(t, "seconds", m.seconds(), c.seconds)
			expect(t, "gaps", m.gaps(), "")
			statuses := m.Rec.History().Statuses
			expect(t, "refusals", len(statuses), c.refusals)
			for _, s := range statuses {
				expect(t, "refusal", string(s.Node)+" "+s.Unserved, "n3 read: not the leader")
			}
		})
	}
}

func TestFinalReadsAreRetried(t *testing.T) {
	for outage, attempts := range map[time.Duration]int{0: 1, 3 * time.Second: 4, time.Hour: 1 + finalRepeats} {
		withModel(t, outage.String(), func(t *testing.T, m *modelStore) {
			client, _ := m.failing("n1", outage).dial(t.Context(), "n1")
			m.finalReadsAt(t.Context(), "n1", client, []string{"a"})
			expect(t, "attempts", len(m.Rec.History().Ops), attempts)
		})
	}
}

func TestClientProgramsGetAProcessPerReader(t *testing.T) {
	for keys, want := range map[int]int{1: 1, 2 * keysPerProgram: 3, 100 * keysPerProgram: finalReaders} {
		m := newModelStore()
		m.Plan.DialProbe = m.Cluster.Dial
		readers, end := m.readersAt(t.Context(), "n1", nil, keys)
		expect(t, "readers", len(readers), want)
		for i, r := range readers {
			expect(t, "has its own client", r.Client != nil, i > 0)
		}
		end()
	}
}

func TestStaleReadsWaitForTheNewestValue(t *testing.T) {
	stale := strings.Replace(allReads, "n3:a=new", "n3:a=old", 1)
	for name, c := range map[string]struct {
		lag               time.Duration
		everywhere, lossy bool
		reads             string
		seconds           int
	}{
		"one lags":    {4 * time.Second, false, false, allReads, 4},
		"all lag":     {4 * time.Second, true, false, allReads, 4},
		"lost write":  {time.Hour, false, false, stale, 30},
		"lossy store": {time.Hour, false, true, stale, 0},
	} {
		withModel(t, name, func(t *testing.T, m *modelStore) {
			m.Cluster.StaleReads, m.Cluster.Lossy = true, c.lossy
			client, _ := m.Cluster.Dial(t.Context(), "n1")
			m.Sender("n1", client).Now(t.Context(), history.Load, history.Request{Kind: history.Put, Key: "a", Value: "new"})
			m.respond = func(node history.NodeID, r history.Request) history.Result {
				lags := (c.everywhere || node == "n3") && m.Rec.Now() < c.lag
				if lags && r.Key == "a" {
					return readResult(r.Key, "old")
				}
				return healthy(node, r)
			}
			m.finalReads(t.Context(), m.Cluster.Nodes, false)
			expect(t, "reads", m.reads(), c.reads)
			expect(t, "seconds", m.seconds(), c.seconds)
		})
	}
}
