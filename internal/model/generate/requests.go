package generate

import (
	"fmt"
	"maps"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

// request is the next request of a client, which knows the store as it is now. It may have changed when the request takes effect.
func (s *sim) request() history.Request {
	req := history.Request{Kind: s.kinds[s.rng.IntN(len(s.kinds))], Key: s.key()}
	switch req.Kind {
	case history.Get:
		req.Serializable = s.rng.Float64() < s.Stale
	case history.Put:
		req.Value = s.fresher()
		if s.Leases > 0 && s.rng.IntN(3) == 0 {
			req.Lease = leaseID(s.rng.IntN(s.Leases))
		}
		if s.Rare && s.rng.IntN(4) == 0 {
			req.Kind, req.Value = history.Append, ""
		}
		if s.Rare && req.Lease == 0 && s.rng.IntN(4) == 0 {
			req.Options = &history.Options{KeepLease: true}
		}
	case history.Append:
		req.Value = s.fresher() + " "
	case history.CAS:
		req.Expect, req.Value = s.expected(req.Key), s.fresher()
	case history.Delete:
		if !s.SingleDeletes && s.rng.IntN(8) == 0 {
			req.Key, req.End = s.span()
		}
	case history.Range:
		req.Key, req.End = s.span()
		s.rangeOptions(&req)
	case history.Txn:
		return s.txn()
	case history.Compact:
		return history.Request{Kind: history.Compact, Revision: max(1, s.store.Revision-s.rng.Int64N(20))}
	}
	return req
}

func (s *sim) key() string { return fmt.Sprintf("%s%d", s.Prefix, s.rng.IntN(s.Keys)) }

// fresher returns the next value to write.
func (s *sim) fresher() string {
	if s.Values > 0 {
		return fmt.Sprint(s.rng.IntN(s.Values))
	}
	s.value++
	return fmt.Sprint(s.value)
}

// expected returns a value to compare with: mostly the key's current one.
func (s *sim) expected(key string) string {
	if kv, ok := s.store.Get(key); ok && s.rng.IntN(4) > 0 {
		return kv.Value
	}
	return fmt.Sprint(s.rng.IntN(max(s.Values, s.value+2)))
}

// span is a range of keys: all, some, or, if there are many keys, a few of them, as in practice.
func (s *sim) span() (key, end string) {
	key, end = s.key(), s.key()
	switch {
	case s.Keys > 50:
		return key, key + ":"
	case s.rng.IntN(3) == 0:
		return s.Prefix, s.Prefix + ":"
	case key > end:
		key, end = end, key
	}
	return key, end + "0"
}

func (s *sim) rangeOptions(req *history.Request) {
	switch s.rng.IntN(8) {
	case 0:
		req.Limit = 1 + s.rng.Int64N(3)
	case 1:
		req.KeysOnly = true
	case 2:
		req.CountOnly = true
	}
	if s.rng.Float64() < s.Past {
		req.Revision = 1 + s.rng.Int64N(s.store.Revision)
	}
	if !s.Rare || s.rng.IntN(2) == 0 {
		return
	}
	by := []string{"key", "value", "version", "mod", "create"}
	o := &history.Options{Sort: []string{"", "-"}[s.rng.IntN(2)] + by[s.rng.IntN(len(by))]}
	for _, limit := range []*int64{&o.MinMod, &o.MaxMod, &o.MinCreate, &o.MaxCreate} {
		if s.rng.IntN(8) == 0 {
			*limit = 1 + s.rng.Int64N(s.store.Revision)
		}
	}
	req.Options = o
}

// txn is a transaction on up to three different keys.
func (s *sim) txn() history.Request {
	req := history.Request{Kind: history.Txn}
	keys := map[string]bool{}
	for range 1 + s.rng.IntN(3) {
		keys[s.key()] = true
	}
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		if s.rng.IntN(2) == 0 {
			req.If = append(req.If, s.compare(key))
		}
		then := history.Request{Kind: []history.Kind{history.Get, history.Delete, history.Put, history.Put}[s.rng.IntN(4)], Key: key}
		if then.Kind == history.Put {
			then.Value = s.fresher()
		}
		req.Then = append(req.Then, then)
		req.Else = append(req.Else, history.Request{Kind: history.Get, Key: key})
	}
	if s.rng.IntN(4) == 0 {
		key, end := s.span()
		req.Then = append(req.Then, history.Request{Kind: history.Range, Key: key, End: end})
	}
	return req
}

func (s *sim) compare(key string) history.Compare {
	kv, _ := s.store.Get(key)
	if s.Rare && s.rng.IntN(4) == 0 {
		return history.Compare{Key: key, End: s.Prefix + ":", Target: "version", Op: ">", Number: s.rng.Int64N(3)}
	}
	switch n := s.rng.IntN(4); {
	case n == 0 || n == 1 && s.Plain: // a store without revisions has none to compare with
		return history.Compare{Key: key, Target: "version", Op: "=", Number: kv.Version}
	case n == 1:
		return history.Compare{Key: key, Target: "mod", Op: "<", Number: kv.Mod + 1}
	case n == 2:
		return history.Compare{Key: key, Target: "create", Op: "!=", Number: 0}
	}
	return history.Compare{Key: key, Target: "value", Op: "=", Value: s.expected(key)}
}
