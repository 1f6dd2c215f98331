package trial

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
)

// fillList appends a few elements to a new list, and reads it after each. It only demands that each one shows: a store that repeats or
// reorders them has a bug for the load to find.
func (t *trial) fillList(ctx context.Context, name string) error {
	if !t.supports(history.Append) {
		return nil
	}
	key := described.TrialListPrefix + name
	empty, ok := t.repeat(ctx, t.leaderFirst(), get(key), misfitPatience, t.shows(""))
	if !ok {
		return t.failure("a list that was never appended to doesn't read as empty", empty,
			t.change(described.ReadList, "read-list.absent must match the store's response in that case"))
	}
	t.learn(empty)
	for round := range rounds + 1 {
		element := strconv.Itoa(4096 << (2 * round))
		r := history.Request{Kind: history.Append, Key: key, Value: element + " "}
		appended, ok := t.repeat(ctx, t.leaderFirst(), r, spreadPatience, answered)
		if !ok {
			return t.failure("no member acknowledged an append", appended, t.change(described.Append, ""))
		}
		read, ok := t.repeat(ctx, t.leaderFirst(), get(key), spreadPatience, func(a attempt) bool {
			return len(a.KVs) == 1 && slices.Contains(strings.Fields(a.KVs[0].Value), element)
		})
		if !ok {
			return t.failure(fmt.Sprintf("the append of %s was acknowledged, but no read returned it", element), read,
				t.change(described.ReadList, "read-list.value must be the path of the list in the response"))
		}
		t.learn(appended, read)
	}
	return nil
}

// readLocally reads a member's own state, before and after some writes.
func (t *trial) readLocally(ctx context.Context) error {
	if t.api.Calls[described.LocalRead] == nil {
		return nil
	}
	hint := t.change(described.LocalRead, "local-read.value and local-read.absent must match the store's responses")
	for round := range rounds {
		key := fmt.Sprint(t.key, "local", round)
		for _, want := range []string{"", fmt.Sprint("trial.", round)} {
			if want != "" && !t.write(ctx, t.leaderFirst(), key, want) {
				return nil // see rehearse
			}
			read, ok := t.repeat(described.Locally(ctx), t.leaderFirst(), get(key), spreadPatience, t.shows(want))
			if !ok {
				return t.failure("no member's own state agrees with a regular read", read, hint)
			}
			t.learn(read)
		}
	}
	return nil
}
