package memkv

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

const (
	errDenied = history.PermissionDenied
	errLogin  = history.LoginRefused
	errExists = "exists"
	errAbsent = "not found"
)

// realm is the users with their passwords and roles, and the roles with their permissions. Slices are never changed in place.
type realm struct {
	passwords map[string]string
	roles     map[string][]string
	granted   map[string][]history.Permission
}

func newRealm() *realm {
	return &realm{passwords: map[string]string{}, roles: map[string][]string{}, granted: map[string][]history.Permission{}}
}

// change changes users and roles. It returns why it can't, or "".
func (r *realm) change(req history.Request) string {
	c, ok := req.AuthChange()
	if !ok {
		return errUnsupport
	}
	_, user := r.passwords[c.User]
	granted, role := r.granted[c.Role]
	same := func(p history.Permission) bool { return p.Key == req.Key && p.End == req.End }
	switch {
	case c.Do == "add-user" && user, c.Do == "add-role" && role:
		return errExists
	case c.User != "" && !user && c.Do != "add-user", c.Role != "" && !role && c.Do != "add-role" && c.Role != "root":
		return errAbsent
	}
	switch c.Do {
	case "add-user", "password":
		r.passwords[c.User] = c.Password
	case "delete-user":
		delete(r.passwords, c.User)
		delete(r.roles, c.User)
	case "add-role":
		r.granted[c.Role] = nil
	case "delete-role":
		delete(r.granted, c.Role)
		for name := range r.roles {
			r.leave(name, c.Role)
		}
	case "grant-role":
		r.leave(c.User, c.Role)
		r.roles[c.User] = append(slices.Clip(r.roles[c.User]), c.Role)
	case "revoke-role":
		r.leave(c.User, c.Role)
	case "grant", "revoke":
		granted = slices.DeleteFunc(slices.Clone(granted), same)
		if c.Do == "grant" {
			granted = append(granted, history.Permission{Key: req.Key, End: req.End, Read: c.Permission != "write", Write: c.Permission != "read"})
		}
		r.granted[c.Role] = granted
	}
	return ""
}

func (r *realm) leave(user, role string) {
	r.roles[user] = slices.DeleteFunc(slices.Clone(r.roles[user]), func(other string) bool { return other == role })
}

func (r *realm) permits(user string, needs []history.Need) bool {
	var granted []history.Permission
	for _, role := range r.roles[user] {
		if role == "root" {
			return true
		}
		granted = append(granted, r.granted[role]...)
	}
	return !slices.ContainsFunc(needs, func(n history.Need) bool { return !history.Permits(granted, n) })
}

// barred returns why a request's user may not send it, or "". A member may be nil if the request is being applied.
func (s *sim) barred(n *node, req history.Request) string {
	if req.User == "" {
		return ""
	}
	user, password := history.Login(req.User)
	if known, ok := s.realm.passwords[user]; !ok || known != password {
		return errLogin
	}
	needs := req.Needs()
	if req.Kind == history.Auth || req.Kind == history.Inspect {
		needs = []history.Need{{End: "\x00", Write: true}}
	}
	if l := s.store.leases[req.Lease]; l != nil {
		for _, key := range l.keys {
			needs = append(needs, history.Need{Key: key, Write: req.Kind != history.TimeToLive})
		}
	}
	switch {
	case s.realm.permits(user, needs):
		if s.bug.forgets != nil && n != nil && s.bug.forgets(s, n) {
			return errDenied
		}
		return ""
	case s.bug.lingers > 0 && s.former != nil && s.now() < s.changedAt+s.bug.lingers && s.former.permits(user, needs):
		return ""
	}
	return errDenied
}

// list answers a question about users and roles.
func (s *sim) list(ctx context.Context, n *node, req history.Request) (history.Result, error) {
	if err := s.readIndex(ctx, n); err != nil {
		return history.Result{}, err
	}
	if reason := s.barred(n, req); reason != "" {
		return refuse(reason), nil
	}
	what, name, _ := strings.Cut(req.Value, " ")
	r := s.realm
	if s.bug.listsOld && s.former != nil && s.strikes() {
		r = s.former
	}
	keys := map[string][]string{
		"auth": {"on"}, "users": slices.Sorted(maps.Keys(r.passwords)), "roles": slices.Sorted(maps.Keys(r.granted)), "user": r.roles[name],
	}[what]
	if what == "role" {
		for _, p := range r.granted[name] {
			keys = append(keys, map[bool]string{true: "read"}[p.Read]+map[bool]string{true: "write"}[p.Write], p.Key, p.End)
		}
	}
	return history.Result{Outcome: history.OK, Header: s.header(n), Keys: keys}, nil
}

// alter applies a change of users and roles.
func (s *sim) alter(req history.Request) history.Result {
	before := &realm{maps.Clone(s.realm.passwords), maps.Clone(s.realm.roles), maps.Clone(s.realm.granted)}
	if reason := s.realm.change(req); reason != "" {
		return refuse(reason)
	}
	s.former, s.changedAt = before, s.now()
	return history.Result{Outcome: history.OK}
}

var authBugs = []Bug{
	{
		Name: "permission-lingers", Doc: "a revoked permission works for another 200 ms",
		Workload: "auth", Caught: []string{"auth"}, hooks: hooks{lingers: 200 * time.Millisecond},
	},
	{
		Name: "permission-forgotten", Doc: "a member rejects reads that are permitted",
		Workload: "auth", Caught: []string{"auth"}, hooks: hooks{forgets: func(s *sim, _ *node) bool { return s.strikes() }},
	},
	{
		Name: "old-list", Doc: "users, roles, and permissions are listed as they were before the last change",
		Workload: "auth", Caught: []string{"auth"}, every: 1, hooks: hooks{listsOld: true},
	},
}
