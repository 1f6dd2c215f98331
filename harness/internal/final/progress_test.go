package final

import (
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/harness/internal/watches"
	"github.com/whitewater-kv/whitewater/history"
)

func TestFinalReadsLastWhileTheyAreAnswered(t *testing.T) {
	withModel(t, "more than two minutes of reads", func(t *testing.T, m *modelStore) {
		const keys = 150 * finalReaders
		for i := range keys - 2 {
			m.NoteWrites(&history.Request{Kind: history.Put, Key: strconv.Itoa(i)})
		}
		m.respond = func(node history.NodeID, r history.Request) history.Result {
			<-time.After(time.Second)
			return healthy(node, r)
		}
		m.finalReads(t.Context(), m.Cluster.Nodes[:1], false)
		expect(t, "reads", len(m.Rec.History().Ops), keys)
	})
	withModel(t, "no answers", func(t *testing.T, m *modelStore) {
		ctx, stop := m.whileAnswered(t.Context(), time.Minute)
		defer stop()
		<-ctx.Done()
		expect(t, "seconds", m.seconds(), 60)
	})
}

func TestReplicaReadsDoNotRepeatTheUsualReads(t *testing.T) {
	withModel(t, "healthy", func(t *testing.T, m *modelStore) {
		var usual atomic.Int64
		m.DialLocal = responder(healthy).dial
		m.respond = func(node history.NodeID, r history.Request) history.Result {
			if r.Key == "b" {
				usual.Add(1)
			}
			return healthy(node, r)
		}
		Read(t.Context(), m.Run, watches.New(m.Run))
		expect(t, "usual reads of a key", usual.Load(), 3)
		expect(t, "recorded reads", len(m.Rec.History().Ops), 12)
	})
}

func TestASlowStarterGetsMoreTimeToRecover(t *testing.T) {
	withModel(t, "20 s to start", func(t *testing.T, m *modelStore) {
		m.Startup, m.respond = 20*time.Second, m.failing("n3", 45*time.Second)
		expect(t, "recovered", Read(t.Context(), m.Run, watches.New(m.Run)), true)
	})
}
