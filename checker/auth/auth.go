// Package auth checks that users can do what they are permitted to do, and nothing else.
package auth

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/model"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// superuser is the user, and the role, that may do everything.
const superuser = "root"

// everything is what the superuser may do.
var everything = history.Need{Key: "", End: "\x00", Write: true}

// Check compares the answers to users' requests with what the users were allowed to do at that time. While a permission changes, both
// answers are right, and so they are after a change with an unknown outcome.
func Check(_ context.Context, h *history.History, lim verdict.Limits) verdict.Result {
	f := check.NewFindings(h)
	f.SetAsideKnown("auth", lim)
	if !slices.ContainsFunc(h.Ops, func(op history.Op) bool { return op.Request.User != "" }) {
		return f.Done(0, "", "no requests of users")
	}
	a := &access{Findings: f, realm: realmOf(h.Ops), leased: leasedKeys(h.Ops)}
	for i := range h.Ops {
		a.judge(&h.Ops[i])
	}
	for i := range h.Watches {
		a.judgeWatch(&h.Watches[i])
	}
	if a.unsure > 0 {
		f.Note("%s could have been either: permissions changed at that time, or a change had an unknown outcome", verdict.Count(a.unsure, "answer"))
	}
	if a.allowed == 0 || a.refused == 0 {
		f.Doubt("%d of the users' requests were allowed and %d refused: a check needs both", a.allowed, a.refused)
	}
	return f.Done(a.allowed+a.refused, fmt.Sprintf("of the users' requests, %d were allowed and %d refused, as their permissions say", a.allowed, a.refused), "")
}

// access judges requests by what users could do.
type access struct {
	*check.Findings
	*realm
	leased                   map[int64][]leasedKey
	allowed, refused, unsure int
}

func (a *access) judge(op *history.Op) {
	ok, denied := op.Result.Outcome == history.OK, op.Result.Error == "permission denied"
	user, password := history.Login(op.Request.User)
	if user == "" {
		if denied {
			a.Fail("refused", fmt.Sprintf("op %d was refused to the superuser", op.ID), []history.Op{*op})
		} else if ok && op.Request.Kind == history.Inspect {
			a.judgeList(op)
		}
		return
	}
	if a.users[user] == nil {
		return
	}
	can := a.during(user, op.Call, op.Return)
	if strings.HasSuffix(op.Result.Error, "login refused") {
		if slices.ContainsFunc(can.passwords, func(right string) bool { return right != password }) {
			a.refused++
		} else {
			a.Fail("login-refused", fmt.Sprintf("op %d: the login of %s was refused, although the password is right", op.ID, user), a.since(user, op))
		}
		return
	}
	if !ok && !denied {
		return
	}
	old := stale(&op.Request)
	if old {
		can = a.during(user, 0, op.Return)
	}
	least, most := a.needs(op)
	granted := can.possible
	// etcd only compares the age of a login with that of the last change if the request names keys.
	former := len(op.Request.Needs()) > 0 && !slices.Contains(can.passwords, password)
	if former {
		granted = nil
	}
	missing := lacking(granted, least)
	may := !slices.Contains(can.passwords, "") && len(lacking(can.certain, most)) == 0
	switch {
	case ok && former && missing[0].Part == "":
		a.Fail("old-password", fmt.Sprintf("op %d succeeded with a password of %s that had been changed", op.ID, user), a.since(user, op))
	case ok && len(missing) > 0:
		kind := strings.TrimSuffix("allowed-"+missing[0].Part, "-")
		a.Fail(kind, fmt.Sprintf("op %d of %s succeeded, but %s may not %s", op.ID, user, user, describe(missing[0])), a.since(user, op), describeRights(user, granted)...)
	case denied && may:
		a.Fail("refused", fmt.Sprintf("op %d of %s was refused, but %s may do this", op.ID, user, user), a.since(user, op), describeRights(user, granted)...)
	case ok && (may || old):
		a.allowed++
	case denied && len(missing) > 0:
		a.refused++
	default:
		a.unsure++
	}
}

// stale reports whether a member answers the request from its own state, which may be an old one.
func stale(r *history.Request) bool {
	for part := range model.Requests(r) {
		if part.Serializable {
			return r.ReadOnly()
		}
	}
	return false
}

// lacking returns the needs that permissions don't cover.
func lacking(granted []history.Permission, needs []history.Need) (missing []history.Need) {
	for _, n := range needs {
		if !history.Permits(granted, n) {
			missing = append(missing, n)
		}
	}
	return missing
}

// judgeWatch judges whether a watch could be opened. Members decide by themselves, and may be behind.
func (a *access) judgeWatch(w *history.Watch) {
	user, _ := history.Login(w.User)
	if user == "" || a.users[user] == nil || len(w.Responses) == 0 || !w.Responses[0].Created {
		return
	}
	can, need := a.during(user, 0, w.Responses[0].At), history.Need{Key: w.Key, End: w.End}
	if history.Permits(can.possible, need) {
		a.allowed++
		return
	}
	a.Fail("allowed-watch", fmt.Sprintf("%s of %s was opened, but %s may not %s", verdict.WatchName(w), user, user, describe(need)), nil, describeRights(user, can.possible)...).
		Show(check.Responses(a.History, w, 0))
}

func describe(n history.Need) string {
	if n == everything {
		return "change users and roles"
	}
	verb := map[bool]string{false: "read", true: "write"}[n.Write]
	switch n.End {
	case "":
		return fmt.Sprintf("%s %q", verb, n.Key)
	case "\x00":
		return fmt.Sprintf("%s all keys from %q on", verb, n.Key)
	}
	return fmt.Sprintf("%s all keys from %q to %q", verb, n.Key, n.End)
}

func describeRights(user string, granted []history.Permission) (notes []string) {
	for _, p := range granted {
		for _, n := range []history.Need{{Key: p.Key, End: p.End}, {Key: p.Key, End: p.End, Write: true}} {
			if history.Permits([]history.Permission{p}, n) {
				notes = append(notes, fmt.Sprintf("%s may %s", user, describe(n)))
			}
		}
	}
	if len(notes) == 0 {
		notes = []string{user + " has no permissions"}
	}
	return verdict.Clip(notes)
}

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
	for r := range model.Requests(&op.Request) {
		for _, k := range a.leased[r.Lease] {
			n := history.Need{Key: k.key, Write: r.Kind != history.TimeToLive, Part: "lease"}
			most = append(most, n)
			uses := r.Kind == history.Put || r.Kind == history.Revoke || r.Kind == history.TimeToLive && slices.Contains(op.Result.Keys, k.key)
			if uses && r == &op.Request && k.from < op.Call {
				least = append(least, n)
			}
		}
	}
	return least, most
}
