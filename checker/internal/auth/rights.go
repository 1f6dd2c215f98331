package auth

import (
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// realm knows the changes of users and roles, and so what users could do.
type realm struct {
	changes  []*history.Op   // by call
	returns  []time.Duration // of the changes, sorted
	settings map[fact][]setting
	users    map[string][]fact // the facts about each user
	roles    map[string][]fact
	known    map[interval]*rights
	shadows  bool // see replacedFrom
}

// fact is what changes can set: a user's password, that a role exists or that a user has it, or what a role may do with a range. The other
// fields are "".
type fact struct{ user, role, key, end string }

// exists is the value of a fact that has no other.
const exists = "yes"

// setting is a change of a fact. The value is "" for a user or permission that was removed.
type setting struct {
	by    *history.Op
	value string
}

// rights are what a user could do in a period.
type rights struct {
	passwords []string // one of these was right; "" = there may have been no such user
	certain   []history.Permission
	possible  []history.Permission
}

// interval is a time in which some changes may have taken effect, and some certainly had before.
type interval struct {
	user             string
	called, returned int // how many changes
}

func realmOf(ops []history.Op) *realm {
	r := &realm{settings: map[fact][]setting{}, users: map[string][]fact{}, roles: map[string][]fact{}, known: map[interval]*rights{}}
	for i := range ops {
		op := &ops[i]
		// Only the superuser may make changes, so what another user asked for without an answer had no effect.
		if op.Request.Kind == history.Auth && (op.Result.Outcome == history.OK || op.Result.Outcome == history.Unknown && op.Request.User == "") {
			r.changes = append(r.changes, op)
			r.returns = append(r.returns, verdict.Over(op))
		}
	}
	slices.Sort(r.returns)
	for _, op := range r.changes {
		c, _ := op.Request.AuthChange()
		switch c.Do {
		case "add-user", "password":
			r.set(op, fact{user: c.User}, c.Password)
		case "add-role":
			r.set(op, fact{role: c.Role}, exists)
		case "grant-role":
			r.set(op, fact{user: c.User, role: c.Role}, exists)
		case "revoke-role":
			r.set(op, fact{user: c.User, role: c.Role}, "")
		case "grant", "revoke":
			r.set(op, fact{role: c.Role, key: op.Request.Key, end: op.Request.End}, c.Permission)
		}
	}
	for _, op := range r.changes { // once all facts are known
		c, _ := op.Request.AuthChange()
		removed := r.users[c.User]
		if c.Do == "delete-role" {
			removed = r.roles[c.Role]
		}
		if strings.HasPrefix(c.Do, "delete-") {
			for _, f := range removed {
				r.set(op, f, "")
			}
		}
	}
	return r
}

// shadowing returns the realm as one in which old permissions may outlast their changes; see excuse.ShadowedPermission.
func (r *realm) shadowing() *realm {
	lenient := *r
	lenient.known, lenient.shadows = map[interval]*rights{}, true
	return &lenient
}

// set adds a value of a fact.
func (r *realm) set(by *history.Op, f fact, value string) {
	if r.settings[f] == nil {
		r.users[f.user] = append(r.users[f.user], f)
		r.roles[f.role] = append(r.roles[f.role], f)
	}
	r.settings[f] = append(r.settings[f], setting{by, value})
}

// values returns all values that a fact may have had between two moments. A change replaces those that were set before it was called, once
// it has returned.
func (r *realm) values(f fact, from, to time.Duration) (values []string) {
	replaced := time.Duration(-1)
	for _, s := range r.settings[f] {
		if verdict.Over(s.by) < from {
			replaced = max(replaced, s.by.Call)
		}
	}
	if replaced < 0 {
		values = []string{""}
	}
	for _, s := range r.settings[f] {
		if s.by.Call <= to && verdict.Over(s.by) >= replaced {
			values = append(values, s.value)
		}
	}
	return values
}

// during returns what a user could do between two moments.
func (r *realm) during(user string, from, to time.Duration) *rights {
	called, _ := slices.BinarySearchFunc(r.changes, to+1, func(op *history.Op, at time.Duration) int { return int(op.Call - at) })
	returned, _ := slices.BinarySearch(r.returns, from)
	at := interval{user, called, returned}
	if r.known[at] == nil {
		if len(r.known) > 1000 { // requests come in the order of time, so these are of no more use
			clear(r.known)
		}
		r.known[at] = r.rights(user, from, to)
	}
	return r.known[at]
}

func (r *realm) rights(user string, from, to time.Duration) *rights {
	can := &rights{}
	for _, f := range r.users[user] {
		values := r.values(f, from, to)
		if f.role == "" {
			can.passwords = values
			continue
		}
		if !slices.Contains(values, exists) {
			continue
		}
		certain, possible := r.permissions(f.role, from, to)
		can.possible = append(can.possible, possible...)
		if !slices.Contains(values, "") {
			can.certain = append(can.certain, certain...)
		}
	}
	return can
}

// permissions returns what a role could do between two moments: for certain all the time, and possibly at some time.
func (r *realm) permissions(role string, from, to time.Duration) (certain, possible []history.Permission) {
	if role == superuser {
		all := []history.Permission{{End: "\x00", Read: true, Write: true}}
		return all, all
	}
	for _, f := range r.roles[role] {
		if f.key == "" {
			continue
		}
		always := history.Permission{Key: f.key, End: f.end, Read: true, Write: true}
		ever := history.Permission{Key: f.key, End: f.end}
		for _, value := range r.values(f, r.replacedFrom(f, from), to) {
			read, write := strings.Contains(value, "read"), strings.Contains(value, "write")
			always.Read, always.Write = always.Read && read, always.Write && write
			ever.Read, ever.Write = ever.Read || read, ever.Write || write
		}
		certain, possible = append(certain, always), append(possible, ever)
	}
	return certain, possible
}

// replacedFrom returns a moment, or 0 if older values of a fact may have lasted beyond it, because the role has other permissions with the same
// first key.
func (r *realm) replacedFrom(f fact, from time.Duration) time.Duration {
	if r.shadows && slices.ContainsFunc(r.roles[f.role], func(other fact) bool { return other.key == f.key && other.end != f.end }) {
		return 0
	}
	return from
}

// since returns an operation with the last change before it of what its user could do.
func (r *realm) since(user string, op *history.Op) []history.Op {
	for _, by := range slices.Backward(r.changes) {
		c, _ := by.Request.AuthChange()
		if by.Call < op.Call && (c.User == user || c.Role != "" && slices.ContainsFunc(r.users[user], func(f fact) bool { return f.role == c.Role })) {
			return []history.Op{*by, *op}
		}
	}
	return []history.Op{*op}
}
