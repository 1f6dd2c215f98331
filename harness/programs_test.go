package harness

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/workloads"
)

// answering is a client that answers with a function.
type answering func(history.Request) history.Result

func (a answering) Do(_ context.Context, r history.Request) history.Result { return a(r) }
func (answering) Close() error                                             { return nil }

// A member's own state is only recorded as different if it stays so for the whole time to recover.
func TestCatchingUp(t *testing.T) {
	for lag, want := range map[time.Duration]string{20 * time.Second: "new", time.Hour: "old"} {
		synctest.Test(t, func(t *testing.T) {
			d := &drive{rec: history.NewRecorder(history.Meta{})}
			after := func(lag time.Duration) answering {
				return func(history.Request) history.Result {
					value := map[bool]string{true: "new", false: "old"}[d.rec.Now() >= lag]
					return history.Result{Outcome: history.OK, KVs: []history.KV{{Key: "k", Value: value}}}
				}
			}
			c := &catchingUp{Client: after(lag), usual: after(0), run: d, until: history.TimeToRecover}
			if got := c.Do(t.Context(), history.Request{Kind: history.Get, Key: "k"}); got.KVs[0].Value != want {
				t.Errorf("with a lag of %v: got %v, want %s", lag, got.KVs, want)
			}
		})
	}
}

// A read of a member's own state that lacks a revision isn't a different answer.
func TestOwnStateWithoutRevisions(t *testing.T) {
	with := func(mod int64) answering {
		return func(history.Request) history.Result {
			return history.Result{Outcome: history.OK, KVs: []history.KV{{Key: "k", Value: "v", Mod: mod}}}
		}
	}
	for own, want := range map[int64]int64{0: 7, 5: 5} {
		c := &catchingUp{Client: with(own), usual: with(7), run: &drive{rec: history.NewRecorder(history.Meta{})}}
		if got := c.Do(t.Context(), history.Request{Kind: history.Get, Key: "k"}); got.KVs[0].Mod != want {
			t.Errorf("with revision %d in its own state: got %v, want revision %d", own, got.KVs, want)
		}
	}
}

// What a client program supports decides which workloads and faults a store has.
func TestAbilities(t *testing.T) {
	for supports, want := range map[string]string{
		"read write":                             "",
		"read write transfer-leadership":         "",
		"read write status transfer-leadership":  "move-leader",
		"read write status remove-member":        "",
		"read write maintain:snapshot":           "defrag kill-defrag",
		"write status remove-member add-member":  "remove",
		"read write delete watch status compact": "watch[compact delete put]",
	} {
		store := &target.Store{Supports: strings.Fields(supports)}
		var got []string
		for _, fault := range []string{"move-leader", "defrag", "kill-defrag", "remove", "compact", "lost-quorum"} {
			if Impossible(store, fault, false) == nil {
				got = append(got, fault)
			}
		}
		for _, w := range Sendable(store, []workloads.Workload{workloads.Watch}) {
			got = append(got, fmt.Sprint(w.Name, slices.Sorted(maps.Keys(w.Params.Mix))))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %q", supports, got, want)
		}
	}
}
