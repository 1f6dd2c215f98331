package memkv

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Reasons of refusals, as in the error table of the etcd driver. A refused request has changed nothing.
const (
	errCompacted  = history.RevisionCompacted
	errFuture     = history.FutureRevision
	errDuplicate  = "duplicate key"
	errNoLease    = history.LeaseNotFound
	errLeaseHeld  = history.LeaseExists
	errEmptyKey   = "no key"
	errNoKey      = history.KeyNotFound
	errUnsupport  = "unimplemented"
	errNotLeader  = history.NotElected
	errSession    = "session expired"
	errRefused    = history.NotConnected
	errLost       = "connection lost"
	errTimeout    = history.DeadlineExceeded
	errCanceled   = history.Cancelled
	errManyAtOnce = "too many requests"
)

func refuse(reason string) history.Result {
	return history.Result{Outcome: history.Fail, Error: reason}
}

// apply applies a committed request at one revision. Every write takes effect here.
func (s *sim) apply(req history.Request) history.Result {
	s.store.now = s.now()
	res := s.carryOut(req)
	s.store.seal()
	if res.Outcome == history.OK && res.Header.Revision == 0 {
		res.Header.Revision = s.store.revision()
	}
	return res
}

func (s *sim) carryOut(req history.Request) history.Result {
	st := s.store
	if reason := s.barred(nil, req); reason != "" {
		return refuse(reason)
	}
	if reason := st.check(req); reason != "" {
		return refuse(reason)
	}
	res := history.Result{Outcome: history.OK}
	switch req.Kind {
	case history.Auth:
		return s.alter(req)
	case history.Compact:
		if req.Revision <= st.compact {
			return refuse(errCompacted)
		}
		if req.Revision > st.revision() {
			return refuse(errFuture)
		}
		st.compact = req.Revision
		if s.bug.compact != nil {
			s.bug.compact(s)
		}
	case history.Grant:
		return s.grant(req)
	case history.Revoke:
		return s.revoke(req)
	default:
		if s.bug.write == nil || !s.bug.write(s, req, &res) {
			s.step(req, &res)
		}
	}
	return res
}

// step applies one request within the current revision. Reads see earlier writes of the revision. Conditions don't,
// even those of nested transactions: they are evaluated at the previous revision, as in etcd.
func (s *sim) step(req history.Request, res *history.Result) {
	st := s.store
	switch req.Kind {
	case history.Put:
		res.Prev = st.put(req.Key, req.Value, s.leaseOf(req))
	case history.Append:
		now, _ := st.at(req.Key, st.revision()+1)
		res.Prev = st.put(req.Key, now.Value+req.Value, s.leaseOf(req))
	case history.Delete:
		res.Prev = st.remove(req.Key, req.End)
		res.Deleted = int64(len(res.Prev))
	case history.CAS:
		now, ok := st.at(req.Key, st.revision())
		if res.Succeeded = ok && now.Value == req.Expect; res.Succeeded {
			res.Prev = st.put(req.Key, req.Value, req.Lease)
		} else {
			s.read(req, st.revision()+1, nil, res)
		}
	case history.Txn:
		side := req.Else
		if res.Succeeded = st.holds(req.If, st.revision()); res.Succeeded {
			side = req.Then
		}
		for _, op := range side {
			var r history.Result
			s.step(op, &r)
			res.Responses = append(res.Responses, r)
		}
	default:
		s.read(req, st.revision()+1, nil, res)
	}
	if req.Option().NoPrev {
		res.Prev = nil
	}
}

// leaseOf returns the lease that a put leaves at its key.
func (s *sim) leaseOf(req history.Request) int64 {
	if req.Option().KeepLease {
		now, _ := s.store.at(req.Key, s.store.revision()+1)
		return now.Lease
	}
	return req.Lease
}

// read answers a get or range at a revision. It skips revisions that the member lost.
func (s *sim) read(req history.Request, now int64, skips map[int64]bool, res *history.Result) {
	if req.Revision > 0 {
		now = req.Revision
	}
	for _, key := range s.store.within(req.Key, req.End) {
		kv, ok := s.store.at(key, now)
		if ok && skips[kv.Mod] {
			kv, ok = s.store.at(key, kv.Mod-1)
		}
		if !ok {
			continue
		}
		if req.Kind == history.Range {
			res.Count++
		}
		pageIsFull := req.Options == nil && req.Limit > 0 && int64(len(res.KVs)) > req.Limit
		if !req.CountOnly && !pageIsFull {
			res.KVs = append(res.KVs, kv)
		}
	}
	if req.Options != nil {
		res.KVs = req.Arrange(res.KVs)
	}
	if req.Limit > 0 && int64(len(res.KVs)) > req.Limit {
		res.KVs, res.More = res.KVs[:req.Limit], true
	}
	for i := range res.KVs {
		if req.KeysOnly {
			res.KVs[i].Value = ""
			if by, _ := req.Option().Order(); by != "value" { // like etcd, whose index doesn't contain leases
				res.KVs[i].Lease = 0
			}
		}
	}
}

// holds reports whether all conditions hold. A range without keys is like a missing key: it has no value to compare, and its other fields
// are 0.
func (s *store) holds(all []history.Compare, revision int64) bool {
	for _, c := range all {
		var found []history.KV
		for _, key := range s.within(c.Key, c.End) {
			if kv, ok := s.at(key, revision); ok {
				found = append(found, kv)
			}
		}
		if len(found) == 0 {
			if c.Target == "value" {
				return false
			}
			found = []history.KV{{}}
		}
		if slices.ContainsFunc(found, func(kv history.KV) bool { return !holds(kv, c) }) {
			return false
		}
	}
	return true
}

func holds(kv history.KV, c history.Compare) bool {
	var order int
	switch c.Target {
	case "value":
		order = strings.Compare(kv.Value, c.Value)
	case "version":
		order = cmp.Compare(kv.Version, c.Number)
	case "mod":
		order = cmp.Compare(kv.Mod, c.Number)
	case "create":
		order = cmp.Compare(kv.Create, c.Number)
	case "lease":
		order = cmp.Compare(kv.Lease, c.Number)
	}
	return map[string]bool{"=": order == 0, "!=": order != 0, "<": order < 0, ">": order > 0}[c.Op]
}

// remaining returns the time left in whole seconds.
func remaining(expires, now time.Duration) int64 { return int64((expires - now) / time.Second) }
