package nemesis

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// lossOneIn is how many messages there are to one that "some" loses.
const lossOneIn = 5

var lose = Fault{
	Name: "lose",
	Doc: "Drop Raft messages between the targets and the other members, as etcd does when a connection breaks or a buffer is full. some: one " +
		"message in five is dropped. appends: all log entries for the targets are dropped, so they fall behind but look healthy. heartbeats: " +
		"heartbeats to the targets are dropped. answers: the targets' acknowledgments are dropped.",
	Proof:  "messages were lost",
	Limits: "this only works with etcd. Messages that a member sends as separate HTTP requests, outside of its streams, are never dropped",
	Levers: []Lever{Messages}, Least: 2, Target: at("follower"),
	Phrases: map[string]string{"": "lost messages"},
	Shapes:  []string{"some", "appends", "heartbeats", "answers"}, Effects: does(history.Slows, history.CutsLinks),
	amounts: amounts{"some": aShare},
	draws: []choice{
		{weight: 2, least: 2, target: "all", shape: "some"},
		{weight: 1, least: 2, target: "follower", shape: "appends"},
		{weight: 1, least: 2, target: "follower", shape: "heartbeats"},
		{weight: 1, least: 2, target: "follower", shape: "answers"},
	},
	Inject: func(_ context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		rng := rand.New(rand.NewPCG(hit.Seed, 3))
		end := c.Messages.Watch(func(m *history.Message, _ int64) bool {
			if !lost(hit, m, rng) {
				return false
			}
			hit.Count.Add(1)
			return true
		})
		return func(context.Context) error { end(); return nil }, nil
	},
	Verify: func(_ context.Context, _ *cluster.Cluster, hit Hit) (string, bool) {
		return fmt.Sprintf("%d messages were lost", hit.Count.Load()), hit.Count.Load() > 0
	},
	cumulative: true,
}

// lost decides about one message.
func lost(hit Hit, m *history.Message, rng *rand.Rand) bool {
	from, to := slices.Contains(hit.Nodes, m.From), slices.Contains(hit.Nodes, m.To)
	switch name, share := splitShape(hit.Shape); name {
	case "some":
		if share != "" {
			return (from || to) && 100*rng.Float64() < aShare.in(hit.Shape, 0)
		}
		return (from || to) && rng.IntN(lossOneIn) == 0
	case "appends":
		return to && m.Type == "App" && len(m.Entries) > 0
	case "heartbeats":
		return to && m.Type == "Heartbeat"
	}
	return from && (m.Type == "AppResp" || m.Type == "HeartbeatResp")
}
