package auth

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// leasedKey is a key that a put with a lease may have attached to it.
type leasedKey struct {
	key  string
	from time.Duration // when the lease had it for certain, as long as it lasted; verdict.Forever = never
}

// leasedKeys returns the keys of each lease. Those that anything else may have written may have been attached to another lease, or to none.
func leasedKeys(ops []history.Op) map[int64][]leasedKey {
	leases, writes, deletes := map[int64][]leasedKey{}, map[string]int{}, map[verdict.Pair]bool{}
	for i := range ops {
		op := &ops[i]
		if op.Result.Outcome == history.Fail {
			continue
		}
		verdict.EachPut(&op.Request, func(p verdict.Pair) { writes[p.Key]++ })
		verdict.EachDelete(&op.Request, func(key, end string) { deletes[verdict.Pair{Key: key, Value: end}] = true })
		for r := range model.Requests(&op.Request) {
			switch {
			case r.Kind == history.Grant && r.Lease != 0: // a lease with this ID may have ended before, with its keys
				for _, k := range leases[r.Lease] {
					writes[k.key]++
				}
			case r.Kind == history.Put && r.Lease != 0:
				leases[r.Lease] = append(leases[r.Lease], leasedKey{r.Key, verdict.Over(op)})
				if op.Request.Kind == history.Txn { // which may not have come to this put
					writes[r.Key]++
				}
			}
		}
	}
	for _, keys := range leases {
		for i := range keys {
			others := writes[keys[i].key] > 1
			for at := range deletes {
				others = others || history.InRange(keys[i].key, at.Key, at.Value)
			}
			if others {
				keys[i].from = verdict.Forever
			}
		}
	}
	return leases
}

// needs returns the permissions that an operation needs at least and at most. They differ if the keys of a lease aren't known. What uses a
// lease needs to write its keys, or to read them if it shows them.
func (a *access) needs(op *history.Op) (least, most []history.Need) {
	least = op.Request.Needs()
	if op.Request.Kind == history.Auth {
		least = []history.Need{everything}
	}
	most = slices.Clip(least)
	if op.Request.Kind == history.Inspect {
		return a.needsOfList(op)
	}
	for r := range model.Requests(&op.Request) {
		for _, k := range a.leased[r.Lease] {
			n := history.Need{Key: k.key, Write: r.Kind != history.TimeToLive, Part: ofLease}
			most = append(most, n)
			uses := r.Kind == history.Put || r.Kind == history.Revoke || r.Kind == history.TimeToLive && slices.Contains(op.Result.Keys, k.key)
			if uses && r == &op.Request && k.from < op.Call {
				least = append(least, n)
			}
		}
	}
	return least, most
}
