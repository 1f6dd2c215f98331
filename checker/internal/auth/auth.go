package auth

import (
	"context"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// superuser is the user, and the role, that may do everything.
const superuser = "root"

// everything is what the superuser may do.
var everything = history.Need{Key: "", End: "\x00", Write: true}

// Check compares the answers to users' requests with what the users were allowed to do at that time. While a permission changes, both
// answers are right, and so they are after a change with an unknown outcome.
func Check(_ context.Context, h *history.History, lim verdict.Limits) verdict.Result {
	f := check.NewFindings("auth", h, lim)
	if !slices.ContainsFunc(h.Ops, func(op history.Op) bool { return op.Request.User != "" }) {
		return f.Done(0, "", "no requests were sent as a user")
	}
	a := &access{Findings: f, realm: realmOf(h.Ops), leased: leasedKeys(h.Ops)}
	a.lenient = a.realm.shadowing()
	for i := range h.Ops {
		a.judge(&h.Ops[i])
	}
	for i := range h.Watches {
		a.judgeWatch(&h.Watches[i])
	}
	if a.unsure > 0 {
		f.Note("%s could have been allowed or denied: permissions changed at that time, or a change had an unknown outcome", verdict.Count(a.unsure, "response"))
	}
	if a.allowed == 0 || a.refused == 0 {
		f.Doubt("one-sided-permissions", "%d of the users' requests were allowed and %d denied, but the check needs some of each", a.allowed, a.refused)
	}
	return f.Done(a.allowed+a.refused, fmt.Sprintf("of the users' requests, %d were allowed and %d denied, all in line with their permissions",
		a.allowed, a.refused), "")
}

// access judges requests by what users could do.
type access struct {
	*check.Findings
	*realm
	lenient                  *realm
	leased                   map[int64][]leasedKey
	allowed, refused, unsure int
}

// allowedIn has the kind of finding for a request that lacked a permission, by the part that needed it.
var allowedIn = map[string]string{
	"": broken.Allowed, history.InTxn: broken.AllowedNested, history.TxnPrevious: broken.AllowedPrevious, ofLease: broken.AllowedLease,
}

// ofLease is the part of a request that needs permissions for the keys of a lease.
const ofLease = "lease"

// ruling is what the permissions say of one answer.
type ruling struct {
	kind, why string // of the rule that it breaks; "" = none
	notes     []string
	count     *int // of answers like this one, if it breaks none
}

func (a *access) judge(op *history.Op) {
	ok, denied := op.Result.Outcome == history.OK, op.Result.Error == history.PermissionDenied
	user, password := history.Login(op.Request.User)
	switch {
	case user == "" && denied:
		a.Fail(verdict.OfOps(broken.Refused, op.ID), fmt.Sprintf("op %d was denied, although the superuser sent it", op.ID), []history.Op{*op})
	case user == "" && ok && op.Request.Kind == history.Inspect:
		a.judgeList(op)
	case user == "" || a.users[user] == nil:
	case op.Result.Error == history.LoginRefused:
		if slices.ContainsFunc(a.during(user, op.Call, op.Return).passwords, func(right string) bool { return right != password }) {
			a.refused++
			return
		}
		a.Fail(verdict.OfOps(broken.LoginRefused, op.ID), fmt.Sprintf("op %d: the login of %s was rejected, although the password is correct",
			op.ID, user), a.since(user, op))
	case ok || denied:
		a.judgeAnswer(op, user, password)
	}
}

// judgeAnswer judges a request of a user that was carried out or denied.
func (a *access) judgeAnswer(op *history.Op, user, password string) {
	from := op.Call
	if stale(&op.Request) {
		from = 0
	}
	can := a.during(user, from, op.Return)
	former := !slices.Contains(can.passwords, password)
	if former && len(op.Request.Needs()) == 0 {
		found := verdict.OfOps(broken.OldPassword, op.ID).Pleading(excuse.OldLogin, "")
		former = op.Result.Outcome == history.OK && !a.Excused(found, "")
	}
	r := a.rule(op, user, can, former)
	if r.kind != "" {
		lenient := a.rule(op, user, a.lenient.during(user, from, op.Return), former)
		if lenient.kind == "" && a.Excused(verdict.OfOps(r.kind, op.ID).Pleading(excuse.ShadowedPermission, ""), r.why) {
			r = lenient
		}
	}
	if r.kind == "" {
		*r.count++
		return
	}
	a.Fail(verdict.OfOps(r.kind, op.ID), r.why, a.since(user, op), r.notes...)
}

// rule compares an answer with what its user could do. former says that the user's password had been changed.
func (a *access) rule(op *history.Op, user string, can *rights, former bool) ruling {
	ok, granted := op.Result.Outcome == history.OK, can.possible
	if former {
		granted = nil
	}
	least, most := a.needs(op)
	missing := lacking(granted, least)
	may := !slices.Contains(can.passwords, "") && len(lacking(can.certain, most)) == 0
	switch {
	case ok && former && (len(missing) == 0 || missing[0].Part == ""):
		return ruling{kind: broken.OldPassword, why: fmt.Sprintf("op %d succeeded with a password of %s that had been changed", op.ID, user)}
	case ok && len(missing) > 0:
		what := describe(missing[0])
		if op.Request.Kind == history.Inspect {
			what = "list other users and roles"
			if op.Request.AsksPermission() {
				what = "change the members"
			}
		}
		why := fmt.Sprintf("op %d of %s succeeded, but %s may not %s", op.ID, user, user, what)
		return ruling{kind: allowedIn[missing[0].Part], why: why, notes: describeRights(user, granted)}
	case !ok && may:
		why := fmt.Sprintf("op %d of %s was denied, but %s has permission", op.ID, user, user)
		return ruling{kind: broken.Refused, why: why, notes: describeRights(user, granted)}
	case ok && (may || stale(&op.Request)):
		return ruling{count: &a.allowed}
	case !ok && len(missing) > 0:
		return ruling{count: &a.refused}
	}
	return ruling{count: &a.unsure}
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
	a.Fail(verdict.OfWatch(broken.AllowedWatch, w, w.Responses[0].At), fmt.Sprintf("%s of %s was opened, but %s may not %s", verdict.WatchName(w), user, user, describe(need)), nil, describeRights(user, can.possible)...).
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
