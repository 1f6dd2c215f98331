package etcd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

const (
	// surveyPatience limits the wait for a server's first answer, and featurePatience the time to try one feature.
	surveyPatience  = 30 * time.Second
	featurePatience = 10 * time.Second
)

// survey tries features on keys with a prefix. It returns those that the server lacks, and its revision after that.
func (s *system) survey(ctx context.Context, id history.NodeID, prefix string, features []feature) (found differences, revision int64, err error) {
	dialling, cancel := context.WithTimeout(ctx, surveyPatience)
	defer cancel()
	c, err := s.dial(dialling, id)
	if err != nil {
		return nil, 0, err
	}
	defer c.Close()
	try := func(name string, steps func(context.Context, *trial)) *trial {
		ctx, cancel := context.WithTimeout(ctx, featurePatience)
		defer cancel()
		t := &trial{client: c.(*client), key: prefix + name + "/key"}
		steps(ctx, t)
		return t
	}
	mark := func(ctx context.Context, t *trial) { revision = t.write(ctx, t.key, 0, "1") }
	if t := try("first", mark); t.how != "" || revision == 0 {
		return nil, 0, errors.New("the store can't create a key and report its revision: " + t.how)
	}
	s.firstRevision = revision
	for i := range features {
		if t := try(fmt.Sprint(i), features[i].try); t.how != "" {
			found = append(found, difference{&features[i], t.how})
		}
	}
	if t := try("last", mark); t.how != "" {
		return nil, 0, errors.New("the store can no longer create a key: " + t.how)
	}
	return found, revision, ctx.Err()
}

// trial is the test of one feature. After the first difference, it sends nothing more.
type trial struct {
	client *client
	key    string // that only this trial uses, like all that begin with it
	how    string // the server differs; "" = it doesn't
}

func (t *trial) send(ctx context.Context, r history.Request) (res history.Result) {
	if t.how != "" {
		return res
	}
	res = t.client.Do(ctx, r)
	t.expect(res.Outcome == history.OK || ctx.Err() == nil, "no response arrived")
	t.expect(res.Outcome == history.OK, "refused")
	return res
}

// expect notes a difference unless something holds.
func (t *trial) expect(holds bool, otherwise string) {
	if t.how == "" && !holds {
		t.how = otherwise
	}
}

// ifUnchanged is a write as Kubernetes sends it, which all these servers must accept.
func ifUnchanged(mod int64, write history.Request) history.Request {
	return history.Request{Kind: history.Txn, If: []history.Compare{{Key: write.Key, Target: "mod", Op: "=", Number: mod}},
		Then: []history.Request{write}, Else: []history.Request{{Kind: history.Get, Key: write.Key}}}
}

// write changes a key that was last changed at a revision, or doesn't exist, and returns the new revision.
func (t *trial) write(ctx context.Context, key string, mod int64, value string) int64 {
	return t.send(ctx, ifUnchanged(mod, history.Request{Kind: history.Put, Key: key, Value: value, Options: &history.Options{NoPrev: true}})).Header.Revision
}

// twice writes the values 1 and 2 to the trial's key, and returns their revisions.
func (t *trial) twice(ctx context.Context) (first, second int64) {
	first = t.write(ctx, t.key, 0, "1")
	return first, t.write(ctx, t.key, first, "2")
}

// list writes the keys a and b below the trial's key, and reads them with a request that change has changed.
func (t *trial) list(ctx context.Context, change func(r *history.Request, second int64)) history.Result {
	t.write(ctx, t.key+"/a", 0, "1")
	r := history.Request{Kind: history.Range, Key: t.key + "/", End: history.PrefixEnd(t.key + "/")}
	change(&r, t.write(ctx, t.key+"/b", 0, "2"))
	return t.send(ctx, r)
}

// read returns the trial's pair at a revision; the zero value if there is none.
func (t *trial) read(ctx context.Context, revision int64) history.KV {
	return firstPair(t.send(ctx, history.Request{Kind: history.Get, Key: t.key, Revision: revision}).KVs)
}

func firstPair(pairs []history.KV) history.KV {
	if len(pairs) == 0 {
		return history.KV{}
	}
	return pairs[0]
}

// watch opens a watch of the trial's key, and waits for a response that it accepts.
func (t *trial) watch(ctx context.Context, w history.Watch, accept func(history.WatchResponse) bool, otherwise string) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	w.Key = t.key
	accepted := false
	err := t.client.watch(ctx, w, func(r history.WatchResponse) {
		if accepted = accepted || accept(r); accepted {
			stop()
		}
	})
	_, compacted := errors.AsType[*cluster.Compacted](err)
	t.expect(accepted || err == nil || compacted, "refused")
	t.expect(accepted, otherwise)
}

// lease grants a lease, and revokes it when steps has returned.
func (t *trial) lease(ctx context.Context, steps func(id int64)) {
	id := t.send(ctx, history.Request{Kind: history.Grant, TTL: 600}).Lease
	steps(id)
	t.client.Do(ctx, history.Request{Kind: history.Revoke, Lease: id}) // it may have been, or the server may not be able to
}
