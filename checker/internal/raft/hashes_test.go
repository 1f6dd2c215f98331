package raft

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model/generate"
)

// Replays are compared in the span that both cover: what one lacks before or after it is no difference.
func TestFirstDifference(t *testing.T) {
	var h *history.History
	var replay *history.Watch
	for _, c := range []struct {
		name   string
		change func()
		want   int64
	}{
		{"alike", func() {}, 0},
		{"begins later", func() { replay.Start, replay.Responses = 9, replay.Responses[7:] }, 0},
		{"ends earlier", func() { replay.Responses = replay.Responses[:20] }, 0},
		{"another value", func() { replay.Responses[10].Events[0].KV.Value = "another" }, 12},
		{"another lease", func() { replay.Responses[10].Events[0].KV.Lease = 7 }, 12},
		{"an event less", func() { replay.Responses = slices.Delete(replay.Responses, 10, 11) }, 12},
	} {
		h = generate.History(rand.New(rand.NewPCG(1, 1)), generate.Options{Ops: 200, Clients: 3, Keys: 3, Nodes: 3, Watches: true,
			Mix: map[history.Kind]int{history.Put: 1}})
		for i := range h.Watches {
			if h.Watches[i].Purpose == "replay" {
				replay = &h.Watches[i]
			}
		}
		for i := range replay.Responses {
			replay.Responses[i].Events = slices.Clone(replay.Responses[i].Events)
		}
		c.change()
		for _, s := range []*history.Stream{h.Stream(), h.Pieces(3)} {
			if got, err := firstDifference(t.Context(), s); got != c.want || err != nil {
				t.Errorf("%s: %d, want %d: %v", c.name, got, c.want, err)
			}
		}
	}
}
