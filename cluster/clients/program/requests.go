package program

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// request is a line that Whitewater writes after the target.
type request struct {
	Index     int             `json:"index"`
	Type      string          `json:"type"`
	F         string          `json:"f"`
	TimeoutMS int64           `json:"timeout_ms"`
	Key       string          `json:"key"`
	Value     json.RawMessage `json:"value"`
	Prefix    string          `json:"prefix"`
	From      int64           `json:"from"`
	Member    Member          `json:"member"`
	Client    int64           `json:"client"`
	Sequence  int64           `json:"sequence"`

	// These options of etcd's API change what an operation means, so it is refused with any of them.
	End     string          `json:"end"`
	At      int64           `json:"at"`
	Lease   int64           `json:"lease"`
	Options json.RawMessage `json:"options"`
}

// maintain is what the names of maintenance requests begin with.
const maintain = "maintain:"

// exactlyOnce is listed among the requests that a client supports, but isn't one.
const exactlyOnce = "exactly-once"

// supports returns the names of the requests that the client has functions for.
func (c Client) supports() (names []string) {
	for name, has := range map[string]bool{
		"read": c.Get != nil, "write": c.Put != nil, "delete": c.Delete != nil, "cas": c.CAS != nil, "local-read": c.GetLocal != nil,
		"append": c.Append != nil, "read-list": c.GetList != nil, exactlyOnce: c.ExactlyOnce,
		"watch": c.Watch != nil, "ready": c.Ready != nil, "setup": c.Setup != nil, "status": c.Status != nil,
		"remove-member": c.RemoveMember != nil, "add-member": c.AddMember != nil, "transfer-leadership": c.TransferLeadership != nil,
	} {
		if has {
			names = append(names, name)
		}
	}
	for name := range c.Maintenance {
		names = append(names, maintain+name)
	}
	slices.Sort(names)
	return names
}

// do calls the function for a request, and returns the fields of the answer.
func (s *server) do(ctx context.Context, r request) (line, error) {
	c, t := s.client, s.target
	if !slices.Contains(s.supports, r.F) || r.F == exactlyOnce {
		return nil, Failed(fmt.Errorf("not sent: the client doesn't support %q", r.F))
	}
	switch r.F {
	case "read", "local-read", "read-list", "write", "delete", "cas", "append":
		return s.operate(context.WithValue(ctx, sessionKey{}, Session{r.Client, r.Sequence}), r)
	case "watch":
		return nil, c.Watch(ctx, t, r.Prefix, r.From, func(e Event) { s.write(r.Index, "event", e.line()) })
	case "ready":
		return nil, c.Ready(ctx, t)
	case "setup":
		return nil, c.Setup(ctx, t)
	case "status":
		status, err := c.Status(ctx, t)
		return status.line(), err
	case "remove-member":
		return nil, c.RemoveMember(ctx, t, r.Member)
	case "add-member":
		return nil, c.AddMember(ctx, t, r.Member)
	case "transfer-leadership":
		return nil, c.TransferLeadership(ctx, t, r.Member)
	}
	did, err := c.Maintenance[r.F[len(maintain):]](ctx, t)
	return line{"did": did}, err
}

// operate sends an operation on one key.
func (s *server) operate(ctx context.Context, r request) (line, error) {
	if r.End != "" || r.At != 0 || r.Lease != 0 || r.Options != nil {
		return nil, Failed(errors.New("not sent: the client doesn't support ranges, leases, or past revisions"))
	}
	c, t := s.client, s.target
	switch r.F {
	case "write":
		var value string
		if err := r.decodeValue(&value); err != nil {
			return nil, err
		}
		res, err := c.Put(ctx, t, r.Key, value)
		return res.with(line{}), err
	case "delete":
		res, err := c.Delete(ctx, t, r.Key)
		if res.Found {
			return res.with(line{"deleted": 1}), err
		}
		return res.with(line{}), err
	case "cas":
		var values [2]string
		if err := r.decodeValue(&values); err != nil {
			return nil, err
		}
		res, err := c.CAS(ctx, t, r.Key, values[0], values[1])
		return res.ofCAS(r.Key), err
	case "append":
		var element string
		if err := r.decodeValue(&element); err != nil {
			return nil, err
		}
		res, err := c.Append(ctx, t, r.Key, strings.TrimSuffix(element, " "))
		return res.with(line{}), err
	case "read-list":
		list, res, err := c.GetList(ctx, t, r.Key)
		res.Found, res.Value = len(list) > 0, strings.Join(list, " ")+" "
		return res.with(res.pair()), err
	case "local-read":
		res, err := c.GetLocal(ctx, t, r.Key)
		return res.with(res.pair()), err
	}
	res, err := c.Get(ctx, t, r.Key)
	return res.with(res.pair()), err
}

func (r request) decodeValue(to any) error {
	if r.Value == nil {
		return nil // it is empty
	}
	return Failed(json.Unmarshal(r.Value, to))
}

// with adds the store's revision and the member that answered.
func (r Result) with(answer line) line {
	if r.Revision != 0 {
		answer["rev"] = r.Revision
	}
	if r.By != "" {
		answer["by"] = r.By
	}
	return answer
}

// pair returns what was read.
func (r Result) pair() line {
	switch {
	case !r.Found:
		return line{"value": nil}
	case r.Modified == 0:
		return line{"value": r.Value}
	}
	return line{"value": r.Value, "mod": r.Modified}
}

func (r Result) ofCAS(key string) line {
	switch {
	case r.Swapped:
		return r.with(line{"won": true})
	case r.Aborted:
		return line{"aborted": true}
	case r.Revision == 0:
		return r.with(line{})
	case !r.Found:
		return r.with(line{"kvs": []line{}})
	}
	current := r.pair()
	current["key"] = key
	return r.with(line{"kvs": []line{current}})
}

func (e Event) line() line {
	if e.Deleted {
		return line{"key": e.Key, "value": nil, "rev": e.Revision}
	}
	return line{"key": e.Key, "value": e.Value, "rev": e.Revision}
}

func (s Status) line() line {
	answer := line{"term": s.Term, "applied": s.Applied, "hash": s.Hash, "rev": s.Revision, "members": s.Members}
	if !s.NoLeaders {
		answer["leader"] = s.Leader
	}
	return answer
}
