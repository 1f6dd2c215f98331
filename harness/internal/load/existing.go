package load

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/workloads"
)

// A benchmark with load.keys.prefix reads keys that the cluster already has. Its workload asks for its usual keys, and each stands for
// an existing one. The history has only these stand-ins and no values, so nothing of the user's data is stored.

// useExistingKeys directs the load to the plan's one key, or to the keys under its prefix, if it has either.
func (k *Workloads) useExistingKeys(ctx context.Context) error {
	prefix := k.Plan.Meta.ExistingKeys
	if prefix == "" {
		return nil
	}
	redirect := func(c cluster.Client) cluster.Client { return oneRead{c, *k.Choices.Only} }
	if k.Choices.Only == nil {
		keys, err := k.listKeys(ctx, prefix, k.Plan.Loads[0].Params.KeySpace)
		if err == nil && len(keys) == 0 {
			err = errors.New("there are none")
		}
		if err != nil {
			return &cluster.EnvironmentError{Doing: fmt.Sprintf("list the keys that start with %q", prefix), Err: err}
		}
		redirect = func(c cluster.Client) cluster.Client { return existingKeys{c, keys} }
	}
	dial := k.Dialler(k.Plan.Dial)
	k.Plan.Dial = func(ctx context.Context, node history.NodeID) (cluster.Client, error) {
		client, err := dial(ctx, node)
		if err != nil {
			return nil, err
		}
		return redirect(client), nil
	}
	k.Plan.Observe, k.Plan.NoRanges = false, true // watches and final reads would record the data
	return nil
}

// listKeys returns the first keys under a prefix, in order.
func (k *Workloads) listKeys(ctx context.Context, prefix string, most int) (keys []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, live.ReadAllTimeout)
	defer cancel()
	client, err := k.Cluster.Dial(ctx, k.Cluster.Nodes[0])
	if err != nil {
		return nil, err
	}
	defer client.Close()
	req := history.Request{Kind: history.Range, Key: prefix, End: history.PrefixEnd(prefix), KeysOnly: true}
	for len(keys) < most {
		req.Limit = int64(min(live.RangePage, most-len(keys)))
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
	c.read.Serializable, c.read.CountOnly, c.read.KeysOnly = req.Serializable, req.CountOnly, req.KeysOnly
	res := c.Client.Do(ctx, c.read)
	found := res.KVs
	res.KVs = nil
	if c.read.Kind == history.Get && len(found) > 0 {
		kv := found[0]
		kv.Key, kv.Value = req.Key, ""
		res.KVs = []history.KV{kv}
	}
	return res
}
