package etcd

import (
	"context"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// feature is a part of etcd's API that other servers may lack.
type feature struct {
	name     string
	try      func(context.Context, *trial)
	neededBy func(*history.Request) bool           // nil = every request can be sent without it
	without  func(history.Request) history.Request // changes a request so that it doesn't use it; nil = not needed
}

const wrongAnswer = "the response differs"

// features are tried in this order. They only touch keys of their own.
var features = []feature{
	{name: "put", neededBy: kind(history.Put), try: func(ctx context.Context, t *trial) {
		t.write(ctx, t.key, 0, "1")
		t.expect(firstPair(t.send(ctx, history.Request{Kind: history.Put, Key: t.key, Value: "2"}).Prev).Value == "1", wrongAnswer)
	}},
	{name: "delete", neededBy: kind(history.Delete), try: func(ctx context.Context, t *trial) {
		t.write(ctx, t.key, 0, "1")
		t.expect(t.send(ctx, history.Request{Kind: history.Delete, Key: t.key, End: history.PrefixEnd(t.key)}).Deleted == 1, wrongAnswer)
	}},
	{name: "versions of keys", try: func(ctx context.Context, t *trial) {
		t.twice(ctx)
		t.expect(t.read(ctx, 0).Version == 2, "they aren't counted")
	}},
	{name: "reads of old revisions", neededBy: anyPart(func(r *history.Request) bool { return r.ReadOnly() && r.Revision > 0 }), try: func(ctx context.Context, t *trial) {
		first, _ := t.twice(ctx)
		t.expect(t.read(ctx, first).Value == "1", wrongAnswer)
	}},
	{name: "serializable reads", neededBy: anyPart(func(r *history.Request) bool { return r.Serializable }), try: func(ctx context.Context, t *trial) {
		t.send(ctx, history.Request{Kind: history.Get, Key: t.key, Serializable: true})
	}},
	{name: "pages", neededBy: anyPart(func(r *history.Request) bool { return r.Limit > 0 }), try: func(ctx context.Context, t *trial) {
		page := t.list(ctx, func(r *history.Request, _ int64) { r.Limit = 1 })
		t.expect(len(page.KVs) == 1 && page.More && page.Count == 2, wrongAnswer)
	}},
	{name: "sorting", neededBy: anyPart(func(r *history.Request) bool { return r.Option().Sort != "" }), try: func(ctx context.Context, t *trial) {
		sorted := t.list(ctx, func(r *history.Request, _ int64) { r.Options = &history.Options{Sort: "-mod"} })
		t.expect(firstPair(sorted.KVs).Value == "2", wrongAnswer)
	}},
	{name: "filters by revision", neededBy: anyPart(filters), try: func(ctx context.Context, t *trial) {
		newer := t.list(ctx, func(r *history.Request, second int64) { r.Options = &history.Options{MinMod: second} })
		t.expect(len(newer.KVs) == 1, wrongAnswer)
	}},
	{name: "previous pairs in transactions", without: withoutPrevious, try: func(ctx context.Context, t *trial) {
		answer := t.send(ctx, ifUnchanged(t.write(ctx, t.key, 0, "1"), history.Request{Kind: history.Put, Key: t.key, Value: "2"}))
		t.expect(len(answer.Responses) == 1 && firstPair(answer.Responses[0].Prev).Value == "1", "the response omits them")
	}},
	{name: "other transactions than those of Kubernetes", neededBy: unlikeKubernetes, try: func(ctx context.Context, t *trial) {
		t.write(ctx, t.key, 0, "1")
		t.expect(t.send(ctx, history.Request{Kind: history.Txn, If: []history.Compare{{Key: t.key, Target: "value", Op: "=", Value: "1"}},
			Then: []history.Request{{Kind: history.Put, Key: t.key, Value: "2"}, {Kind: history.Put, Key: t.key + "/a", Value: "2"}}}).Succeeded, wrongAnswer)
	}},
	{name: "nested transactions", neededBy: nested, try: func(ctx context.Context, t *trial) {
		t.send(ctx, history.Request{Kind: history.Txn, Then: []history.Request{ifUnchanged(0, history.Request{Kind: history.Put, Key: t.key, Value: "1"})}})
		t.expect(t.read(ctx, 0).Value == "1", wrongAnswer)
	}},
	{name: "watches", try: func(ctx context.Context, t *trial) {
		_, second := t.twice(ctx)
		t.watch(ctx, history.Watch{Start: second, PrevKV: true}, func(r history.WatchResponse) bool {
			return len(r.Events) == 1 && r.Events[0].Prev != nil && r.Events[0].Prev.Value == "1"
		}, "no event with the previous key-value arrived")
	}},
	{name: "bookmarks", try: func(ctx context.Context, t *trial) {
		t.watch(ctx, history.Watch{Progress: true}, func(r history.WatchResponse) bool { return r.Progress }, "none came")
	}},
	{name: "leases", neededBy: kind(history.Grant, history.Revoke, history.KeepAlive, history.TimeToLive), try: func(ctx context.Context, t *trial) {
		t.lease(ctx, func(id int64) {
			t.lease(ctx, func(other int64) { t.expect(id != other, "two leases get the same ID") })
			t.send(ctx, ifUnchanged(0, history.Request{Kind: history.Put, Key: t.key, Value: "1", Lease: id}))
			t.send(ctx, history.Request{Kind: history.Revoke, Lease: id})
			t.expect(t.read(ctx, 0).Value == "", "a key outlives its lease")
		})
	}},
	{name: "renewal of leases", neededBy: kind(history.KeepAlive), try: func(ctx context.Context, t *trial) {
		t.lease(ctx, func(id int64) {
			t.expect(t.send(ctx, history.Request{Kind: history.KeepAlive, Lease: id}).TTL > 0, wrongAnswer)
		})
	}},
	{name: "time to live", neededBy: kind(history.TimeToLive), try: func(ctx context.Context, t *trial) {
		t.lease(ctx, func(id int64) {
			t.expect(t.send(ctx, history.Request{Kind: history.TimeToLive, Lease: id}).TTL > 0, wrongAnswer)
		})
	}},
	{name: "locks", neededBy: kind(history.Lock, history.Unlock), try: func(ctx context.Context, t *trial) {
		t.lease(ctx, func(id int64) { t.send(ctx, history.Request{Kind: history.Lock, Key: t.key, Lease: id}) })
	}},
	{name: "elections", neededBy: kind(history.Campaign, history.Proclaim, history.Resign, history.Leader), try: func(ctx context.Context, t *trial) {
		t.lease(ctx, func(id int64) {
			t.send(ctx, history.Request{Kind: history.Campaign, Key: t.key, Value: "1", Lease: id})
		})
	}},
	{name: "list of members", neededBy: inspects("members"), try: func(ctx context.Context, t *trial) {
		t.send(ctx, history.Request{Kind: history.Inspect, Value: "members"})
	}},
	{name: "hashes", neededBy: inspects("hash"), try: func(ctx context.Context, t *trial) {
		t.send(ctx, history.Request{Kind: history.Inspect, Value: "hash"})
	}},
}

// compaction affects all keys, so it is tried last, and only for a load that compacts anyway.
var compaction = feature{name: "compaction", neededBy: kind(history.Compact), try: func(ctx context.Context, t *trial) {
	first, second := t.twice(ctx)
	t.send(ctx, history.Request{Kind: history.Compact, Revision: second})
	old := t.client.Do(ctx, history.Request{Kind: history.Get, Key: t.key, Revision: first})
	t.expect(old.Error == history.RevisionCompacted, "older revisions can still be read")
}}

// featuresFor returns those to try for a cluster.
func featuresFor(spec cluster.Spec) []feature {
	if spec.Compacts {
		return append(slices.Clip(features), compaction)
	}
	return features
}

func kind(any ...history.Kind) func(*history.Request) bool {
	return func(r *history.Request) bool { return slices.Contains(any, r.Kind) }
}

func inspects(what string) func(*history.Request) bool {
	return func(r *history.Request) bool { return r.Kind == history.Inspect && r.Value == what }
}

// anyPart returns a test of a request, and of all requests in it.
func anyPart(is func(*history.Request) bool) func(*history.Request) bool {
	var test func(*history.Request) bool
	test = func(r *history.Request) bool {
		return is(r) || slices.ContainsFunc(slices.Concat(r.Then, r.Else), func(part history.Request) bool { return test(&part) })
	}
	return test
}

func filters(r *history.Request) bool {
	o := r.Option()
	return o.MinMod|o.MaxMod|o.MinCreate|o.MaxCreate != 0
}

func nested(r *history.Request) bool {
	return slices.ContainsFunc(slices.Concat(r.Then, r.Else), func(part history.Request) bool { return part.Kind == history.Txn || part.Kind == history.CAS })
}

// unlikeKubernetes reports whether a request is another transaction than one that writes a key if its revision is unchanged, and reads it
// otherwise.
func unlikeKubernetes(r *history.Request) bool {
	if r.Kind != history.Txn {
		return r.Kind == history.CAS
	}
	if len(r.If) != 1 || len(r.Then) != 1 || len(r.Else) != 1 {
		return true
	}
	guard, write, read := r.If[0], r.Then[0], r.Else[0]
	return guard.Target != "mod" || guard.Op != "=" || guard.End != "" || write.End != "" || write.Key != guard.Key || read.Key != guard.Key ||
		write.Kind != history.Put && write.Kind != history.Delete || read.Kind != history.Get
}

// withoutPrevious has the writes of a transaction not ask for what they replace.
func withoutPrevious(r history.Request) history.Request {
	r.Then, r.Else = slices.Clone(r.Then), slices.Clone(r.Else)
	for _, side := range [][]history.Request{r.Then, r.Else} {
		for i := range side {
			if part := &side[i]; part.Kind == history.Put || part.Kind == history.Delete {
				options := part.Option()
				options.NoPrev, part.Options = true, &options
			}
		}
	}
	return r
}
