package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// A benchmark with load.keys.prefix reads keys that the cluster already has. Its workload asks for its usual keys, and each stands for
// an existing one. The history has only these stand-ins and no values, so nothing of the user's data is stored.

// existingKeysOf returns the prefix or the one key that a scenario reads instead of writing keys of its own, or "".
func existingKeysOf(s *scenarios.Scenario) string { return cmp.Or(s.Load.Keys.Prefix, s.Load.Keys.Key) }

// onExistingKeys changes loads so that they write nothing, or says why they can't do without.
func onExistingKeys(loads []Load, keys scenarios.Keys) error {
	field := "load.keys.prefix"
	if keys.Key != "" {
		field = "load.keys.key"
	}
	for i := range loads {
		w := &loads[i].Workload
		if !w.OnlyReads() || !w.Takes("load.keys.distribution") { // it must choose keys by their numbers
			return fmt.Errorf("%s: workload %s can't read existing keys; allowed: reads, serializable-reads, ranges", field, w.Name)
		}
		if ranges := w.Name == workloads.Ranges.Name; keys.Key != "" && ranges != (keys.RangeEnd != "") {
			return fmt.Errorf("%s: the workload ranges, and no other, needs load.keys.range-end", field)
		}
		w.Setup = nil
	}
	return nil
}

// onlyRead returns the one request that a load with load.keys.key sends, or nil.
func onlyRead(l scenarios.Load) *history.Request {
	switch {
	case l.Keys.RangeEnd != "":
		return &history.Request{Kind: history.Range, Key: l.Keys.Key, End: l.Keys.RangeEnd, Limit: int64(l.Limit)}
	case l.Keys.Key != "":
		return &history.Request{Kind: history.Get, Key: l.Keys.Key}
	}
	return nil
}

// useExistingKeys directs the load to the plan's one key, or to the keys under its prefix, if it has either.
func (d *drive) useExistingKeys(ctx context.Context) error {
	prefix := d.plan.Meta.ExistingKeys
	if prefix == "" {
		return nil
	}
	redirect := func(c cluster.Client) cluster.Client { return oneRead{c, *d.plan.only} }
	if d.plan.only == nil {
		keys, err := d.listKeys(ctx, prefix, d.plan.Loads[0].Params.KeySpace)
		if err == nil && len(keys) == 0 {
			err = errors.New("there are none")
		}
		if err != nil {
			return &cluster.EnvironmentError{Doing: fmt.Sprintf("list the keys that begin with %q", prefix), Err: err}
		}
		redirect = func(c cluster.Client) cluster.Client { return existingKeys{c, keys} }
	}
	dial := d.plan.Dial
	if dial == nil {
		dial = d.cluster.Dial
	}
	d.plan.Dial = func(ctx context.Context, node history.NodeID) (cluster.Client, error) {
		client, err := dial(ctx, node)
		if err != nil {
			return nil, err
		}
		return redirect(client), nil
	}
	d.plan.Observe, d.plan.NoRanges = false, true // watches and final reads would record the data
	return nil
}

// listKeys returns the first keys under a prefix, in order.
func (d *drive) listKeys(ctx context.Context, prefix string, most int) (keys []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, finalTimeout)
	defer cancel()
	client, err := d.cluster.Dial(ctx, d.cluster.Nodes[0])
	if err != nil {
		return nil, err
	}
	defer client.Close()
	req := history.Request{Kind: history.Range, Key: prefix, End: history.PrefixEnd(prefix), KeysOnly: true}
	for len(keys) < most {
		req.Limit = int64(min(rangePage, most-len(keys)))
		res := client.Do(ctx, req)
		if res.Outcome != history.OK {
			return nil, errors.New(res.Error)
		}
		for _, kv := range res.KVs {
			keys = append(keys, kv.Key)
		}
		if !res.More || len(res.KVs) == 0 {
			break
		}
		req.Key = keys[len(keys)-1] + "\x00"
	}
	return keys, nil
}

// existingKeys is a client that reads the existing key with the number of a benchmark's key.
type existingKeys struct {
	cluster.Client
	keys []string // sorted
}

// Do implements cluster.Client.
func (c existingKeys) Do(ctx context.Context, req history.Request) history.Result {
	number := workloads.KeyNumber(req.Key)
	first, sent := number%len(c.keys), req
	sent.Key = c.keys[first]
	if req.End != "" {
		last := min(first+workloads.KeyNumber(req.End)-number, len(c.keys)) - 1
		sent.End = c.keys[last] + "\x00"
	}
	res := c.Client.Do(ctx, sent)
	found := res.KVs
	res.KVs = nil
	for _, kv := range found {
		if at, listed := slices.BinarySearch(c.keys, kv.Key); listed { // others were created since
			kv.Key, kv.Value = workloads.WithNumber(req.Key, number+at-first), ""
			res.KVs = append(res.KVs, kv)
		}
	}
	return res
}

// oneRead is a client that sends the same read for every request. Of a range, the history only gets the number of keys.
type oneRead struct {
	cluster.Client
	read history.Request
}

// Do implements cluster.Client.
func (c oneRead) Do(ctx context.Context, req history.Request) history.Result {
	c.read.Serializable = req.Serializable
	res := c.Client.Do(ctx, c.read)
	found := res.KVs
	if res.KVs = nil; c.read.Kind == history.Get && len(found) > 0 {
		kv := found[0]
		kv.Key, kv.Value = req.Key, ""
		res.KVs = []history.KV{kv}
	}
	return res
}
