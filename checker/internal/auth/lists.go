package auth

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

// judgeList compares an answer about users or roles with the changes that may have taken effect by then. Only what the run has made is judged.
func (a *access) judgeList(op *history.Op) {
	what, name, _ := strings.Cut(op.Request.Value, " ")
	listed := map[fact]string{}
	var facts []fact
	switch what {
	case "auth":
		if !slices.Equal(op.Result.Keys, []string{"on"}) {
			a.Fail(verdict.OfOps(broken.WrongList, op.ID), fmt.Sprintf("op %d was told that authentication is off", op.ID), []history.Op{*op})
		}
	case "users":
		facts = slices.DeleteFunc(slices.Clone(a.roles[""]), func(f fact) bool { return f.user == "" })
		for _, user := range op.Result.Keys {
			listed[fact{user: user}] = exists
		}
	case "roles":
		facts = slices.DeleteFunc(slices.Clone(a.users[""]), func(f fact) bool { return f.key != "" })
		for _, role := range op.Result.Keys {
			listed[fact{role: role}] = exists
		}
	case "user":
		for _, role := range op.Result.Keys {
			listed[fact{user: name, role: role}] = exists
		}
		facts = slices.DeleteFunc(slices.Clone(a.users[name]), func(f fact) bool { return f.role == "" })
	case "role":
		for p := range slices.Chunk(op.Result.Keys[:len(op.Result.Keys)/3*3], 3) {
			listed[fact{role: name, key: p[1], end: p[2]}] = p[0]
		}
		facts = slices.DeleteFunc(slices.Clone(a.roles[name]), func(f fact) bool { return f.key == "" })
	}
	if name != "" && len(a.users[name])+len(a.roles[name]) > 0 { // the run has made it, and so everything that it has
		facts = append(facts, slices.SortedFunc(maps.Keys(listed), func(a, b fact) int { return strings.Compare(a.String(), b.String()) })...)
	}
	for _, f := range facts {
		right := func(value string) bool { return value == listed[f] || value != "" && listed[f] == exists }
		if slices.ContainsFunc(a.values(f, op.Call, op.Return), right) {
			continue
		}
		shadowed := slices.ContainsFunc(a.values(f, a.lenient.replacedFrom(f, op.Call), op.Return), right)
		found := verdict.OfOps(broken.WrongList, op.ID).Unless(shadowed, excuse.ShadowedPermission)
		if why := fmt.Sprintf("op %d got a wrong response about %s", op.ID, f); !a.Excused(found, why) {
			a.Fail(found, why, a.lastSet(f, op))
			return
		}
	}
}

// needsOfList is needs for a request that inspects something. Only the superuser may list users and roles, or change members. Other users
// may ask about themselves and their own roles, and releases differ in what else they may ask.
func (a *access) needsOfList(op *history.Op) (least, most []history.Need) {
	user, _ := history.Login(op.Request.User)
	what, name, _ := strings.Cut(op.Request.Value, " ")
	most = []history.Need{everything}
	if what == "may" || what == "users" || what == "roles" || what == "user" && name != user || what == "role" && a.settings[fact{user: user, role: name}] == nil {
		least = most
	}
	return least, most
}

func (f fact) String() string {
	switch {
	case f.role == "":
		return fmt.Sprintf("the user %s", f.user)
	case f.user != "":
		return fmt.Sprintf("the role %s of %s", f.role, f.user)
	case f.key != "":
		return fmt.Sprintf("the permission of %s for %q", f.role, f.key)
	}
	return fmt.Sprintf("the role %s", f.role)
}

// lastSet returns an operation with the last change of a fact before it.
func (r *realm) lastSet(f fact, op *history.Op) []history.Op {
	ops := []history.Op{*op}
	for _, s := range r.settings[f] {
		if s.by.Call < op.Call && (len(ops) == 1 || s.by.Call > ops[0].Call) {
			ops = []history.Op{*s.by, *op}
		}
	}
	return ops
}
