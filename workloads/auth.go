package workloads

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
)

// Auth has an administrator who changes users, roles, and permissions, while everybody else sends requests as these users. Some are
// for keys that the user may not use.
var Auth = Workload{
	Name:   "auth",
	Doc:    "users read and write with and without permission, while an administrator changes permissions, roles, and passwords",
	Traits: traits.Workload{NeedsAuth: true, ProvokesRejections: true},
	Prefix: "auth/",
	Params: Params{Keys: 4, Mix: map[string]int{
		"get": 20, "range": 15, "put": 25, "delete": 6, "txn": 16, "serializable": 6, "lease": 6, "change": 4, "list": 5, "divide": 0,
	}},
	Requests: requests{
		always:         {history.Auth, history.Get},
		"range":        {history.Range},
		"put":          {history.Put},
		"delete":       {history.Delete},
		"txn":          {history.Txn},
		"divide":       {history.Txn},
		"serializable": {history.Range},
		"lease":        {history.Grant, history.Put, history.Revoke, history.TimeToLive},
		"list":         {history.Inspect},
		"change":       {history.Auth, history.Inspect},
	},
	Settings: []string{valSizeSetting},
	Share:    func(Params) any { return newRealm() },
	Setup:    func(p Params) []history.Request { return slices.Concat(watcher, (&administrator{}).found()) },
	Preload:  []history.Kind{history.Auth},
	New: func(p Params, worker int, shared any, rng *rand.Rand) Generator {
		g := &guest{Params: p, realm: shared.(*realm), rng: rng, mix: p.chooser(), values: p.writer(worker)}
		if worker == 0 {
			a := &administrator{guest: g}
			a.found()
			return a.next
		}
		return g.next
	},
	Watches: func(Params, history.NodeID, *rand.Rand) []history.Watch {
		return []history.Watch{
			{Key: area(1), End: history.PrefixEnd(area(1)), PrevKV: true, User: "watcher:1"},
			{Key: area(1), End: "\x00", User: "watcher:1"}, // not permitted
			{Key: area(0), End: history.PrefixEnd(area(0)), User: "watcher:1"},
		}
	},
}

const (
	areas = 4 // nobody may use the first one
	users = 3
	roles = 3

	// Every so many requests of the administrator's worker, one is a change.
	changeEvery = 8
	// Changes come for so long, and then there are none for as long: a member that has missed some may get them right with the next one.
	busy = 4 * time.Second
)

func area(n int) string { return fmt.Sprintf("auth/%d/", n) }

func (p Params) authKey(area, n int) string { return fmt.Sprintf("auth/%d/%d", area, n%max(p.Keys, 1)) }

// change returns a request that changes users or roles. Its range is that of a permission, if it's about one.
func change(key, end, format string, args ...any) history.Request {
	return history.Request{Kind: history.Auth, Value: fmt.Sprintf(format, args...), Key: key, End: end}
}

// watcher makes the user whose watches last for the whole run.
var watcher = []history.Request{
	change("", "", "add-role watcher"), change(area(1), history.PrefixEnd(area(1)), "grant watcher read"),
	change("", "", "add-user watcher 1"), change("", "", "grant-role watcher watcher"),
}

// realm is what all workers know of the users.
type realm struct {
	mu     sync.Mutex
	logins [users]string // the users with their passwords
	former string        // one of them with a password that was changed
}

func newRealm() *realm {
	r := &realm{}
	for i := range users {
		r.logins[i] = fmt.Sprintf("u0.%d:0", i)
	}
	return r
}

func (r *realm) login(i int, now string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.former, r.logins[i] = r.logins[i], now
}

// who chooses the user of the next request: "" is the superuser.
func (r *realm) who(rng *rand.Rand) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch n := rng.IntN(30); {
	case n == 0 && r.former != "":
		return r.former
	case n < 3:
		return ""
	}
	return r.logins[rng.IntN(users)]
}

// guest sends requests as different users.
type guest struct {
	Params
	*realm
	rng    *rand.Rand
	mix    chooser
	values writer
	lease  int64 // of a key that nobody may use
}

func (g *guest) next(last history.Op) (history.Request, bool) {
	if last.Request.Kind == history.Grant && ok(last) {
		// The superuser attaches the lease to a key that nobody may write, so nobody may use the lease either.
		g.lease = last.Result.Lease
		return putLeased(fmt.Sprintf("%slease-%d", area(0), g.lease), g.values.next(), g.lease), true
	}
	req := g.request()
	switch req.Kind {
	case history.Grant, history.Inspect, history.Auth: // these have their users
	default:
		req.User = g.who(g.rng)
	}
	if req.Kind == history.Revoke && req.User == "" {
		g.lease = 0
	}
	return req, true
}

func (g *guest) request() history.Request {
	place := (1 + g.rng.IntN(2*areas-1)) / 2 // the first one half as often as the others
	key := g.authKey(place, g.rng.IntN(8))
	switch g.mix.pick(g.rng) {
	case "range":
		return g.span(history.Range, place)
	case "put":
		return put(key, g.values.next())
	case "delete":
		if g.rng.IntN(3) == 0 {
			return g.span(history.Delete, place)
		}
		return history.Request{Kind: history.Delete, Key: key}
	case "txn":
		return g.txn(key, g.authKey(g.rng.IntN(areas), g.rng.IntN(8)))
	case "divide":
		return history.Request{Kind: history.Txn, Then: []history.Request{put(key, g.values.next()), get(g.authKey(0, 1))}}
	case "serializable":
		req := g.span(history.Range, place)
		req.Serializable = true
		return req
	case "lease":
		return g.leased(key)
	case "change":
		return g.forbidden()
	case "list":
		name, _ := history.Login(g.someone())
		role := "role r" + name[1:] // the one with the user's number
		return history.Request{Kind: history.Inspect, Value: []string{"auth", "users", "roles", "user " + name, role, role}[g.rng.IntN(6)]}
	}
	return get(key)
}

// forbidden returns any of the requests that only the superuser may send, from another user.
func (g *guest) forbidden() history.Request {
	login := g.someone()
	name, _ := history.Login(login)
	all := []history.Request{
		change("", "", "grant-role %s root", name), change("", "", "disable"),
		change("", "", "add-user intruder 1"), change("", "", "password watcher 2"), change("", "", "delete-user watcher"),
		change("", "", "add-role intruder"), change("", "", "revoke-role watcher watcher"), change("", "", "delete-role watcher"),
		change(area(0), history.PrefixEnd(area(0)), "grant watcher read"), change(area(1), history.PrefixEnd(area(1)), "revoke watcher"),
	}
	for _, list := range []string{"users", "roles", "user watcher", "role watcher"} {
		all = append(all, history.Request{Kind: history.Inspect, Value: list})
	}
	for _, what := range history.MemberChanges {
		all = append(all, history.Request{Kind: history.Inspect, Value: "may " + what})
	}
	req := all[g.rng.IntN(len(all))]
	req.User = login
	return req
}

// someone is a user with the password.
func (g *guest) someone() string {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.logins[g.rng.IntN(users)]
}

// span returns a request for a range in an area: all of it, a part, or everything from there on.
func (g *guest) span(kind history.Kind, place int) history.Request {
	req := history.Request{Kind: kind, Key: area(place), End: history.PrefixEnd(area(place))}
	switch g.rng.IntN(4) {
	case 0:
		req.Key, req.End = g.authKey(place, 1), g.authKey(place, 3)
	case 1:
		if kind == history.Range {
			req.End = "\x00"
		}
	}
	return req
}

// txn puts or deletes one key and usually reads another, possibly in a nested transaction. Both are in conditions; the operation "divide" has a
// key that isn't.
func (g *guest) txn(key, other string) history.Request {
	txn := history.Request{Kind: history.Txn, If: []history.Compare{{Key: key, Target: "version", Op: ">", Number: 0}},
		Then: []history.Request{put(key, g.values.next())}, Else: []history.Request{get(key)}}
	if g.rng.IntN(4) == 0 {
		txn.Then[0] = history.Request{Kind: history.Delete, Key: key}
	}
	if other != key {
		txn.If = append(txn.If, history.Compare{Key: other, Target: "version", Op: ">", Number: -1})
		txn.Then, txn.Else = append(txn.Then, get(other)), append(txn.Else, get(other))
	}
	switch g.rng.IntN(6) {
	case 0:
		return history.Request{Kind: history.Txn, Then: []history.Request{txn}}
	case 1:
		return history.Request{Kind: history.Txn, Then: txn.Then[:1]}
	case 2: // only the conditions need the right to read
		txn.Then, txn.Else = txn.Then[:1], nil
	case 3:
		txn.Then, txn.Else = txn.Else, txn.Then
	}
	return txn
}

// leased returns a request that uses a lease.
func (g *guest) leased(key string) history.Request {
	switch n := g.rng.IntN(3); {
	case g.lease == 0:
		return history.Request{Kind: history.Grant, TTL: 600}
	case n == 0:
		return history.Request{Kind: history.Revoke, Lease: g.lease}
	case n == 1:
		return history.Request{Kind: history.TimeToLive, Lease: g.lease}
	}
	return putLeased(key, g.values.next(), g.lease)
}

// administrator changes users and roles, one at a time. It also works as a guest.
//
// It knows what it has changed. After an unknown outcome, it doesn't: the change may still take effect at any time. So it makes new users
// and roles, and the old ones are left alone.
type administrator struct {
	*guest
	generation int
	permitted  [roles]map[string]string // ends of ranges, by their first keys
	members    [users][roles]bool
	passwords  [users]int
	todo       []history.Request
	turns      int
	waiting    bool
	then       func() // when todo is done
}

func (a *administrator) user(i int) string { return fmt.Sprintf("u%d.%d", a.generation, i) }
func (a *administrator) role(i int) string { return fmt.Sprintf("r%d.%d", a.generation, i) }

// found returns the requests that make the users and roles of a generation.
func (a *administrator) found() (all []history.Request) {
	a.members, a.passwords = [users][roles]bool{}, [users]int{}
	for i := range roles {
		all = append(all, a.foundRole(i)...)
	}
	for i := range users {
		all = append(all, a.foundUser(i)...)
	}
	return all
}

// foundRole makes a role that may use an area. The first two may also only write, or only read, the area that their user otherwise lacks.
// Many requests need both rights, and changes alone would seldom leave a user with just one.
func (a *administrator) foundRole(i int) []history.Request {
	key := area(1 + i)
	a.permitted[i] = map[string]string{key: history.PrefixEnd(key)}
	all := []history.Request{change("", "", "add-role %s", a.role(i)), change(key, history.PrefixEnd(key), "grant %s readwrite", a.role(i))}
	if rights := []string{"write", "read"}; i < len(rights) {
		other := area(1 + (i+2)%roles)
		a.permitted[i][other] = history.PrefixEnd(other)
		all = append(all, change(other, history.PrefixEnd(other), "grant %s %s", a.role(i), rights[i]))
	}
	return all
}

// foundUser makes a user with two roles.
func (a *administrator) foundUser(i int) []history.Request {
	a.members[i] = [roles]bool{}
	all := []history.Request{change("", "", "add-user %s %d", a.user(i), a.passwords[i])}
	for _, role := range []int{i % roles, (i + 1) % roles} {
		a.members[i][role] = true
		all = append(all, change("", "", "grant-role %s %s", a.user(i), a.role(role)))
	}
	return all
}

func (a *administrator) next(last history.Op) (history.Request, bool) {
	if a.waiting {
		a.waiting = false
		switch last.Result.Outcome {
		case history.OK:
			if a.todo = a.todo[1:]; len(a.todo) == 0 && a.then != nil {
				a.then()
			}
		case history.Unknown:
			a.generation++
			a.todo, a.then = a.found(), func() {
				for i := range users {
					a.login(i, a.user(i)+":0")
				}
			}
		}
	}
	quiet := last.Return/busy%2 == 1 && len(a.todo) == 0
	if a.turns++; quiet || a.turns%changeEvery != 0 && len(a.todo) < 2 {
		return a.guest.next(last)
	}
	if len(a.todo) == 0 {
		a.then = nil
		a.todo = a.plan()
	}
	a.waiting = true
	return a.todo[0], true
}

// plan chooses the next change.
func (a *administrator) plan() []history.Request {
	user, role := a.rng.IntN(users), a.rng.IntN(roles)
	switch n := a.rng.IntN(20); {
	case n < 10:
		return []history.Request{a.permission(role)}
	case n < 15:
		a.members[user][role] = !a.members[user][role]
		if a.members[user][role] {
			return []history.Request{change("", "", "grant-role %s %s", a.user(user), a.role(role))}
		}
		return []history.Request{change("", "", "revoke-role %s %s", a.user(user), a.role(role))}
	case n < 17:
		a.passwords[user]++
		a.then = func() { a.login(user, fmt.Sprintf("%s:%d", a.user(user), a.passwords[user])) }
		return []history.Request{change("", "", "password %s %d", a.user(user), a.passwords[user])}
	case n < 19:
		for i := range users {
			a.members[i][role] = false
		}
		return append([]history.Request{change("", "", "delete-role %s", a.role(role))}, a.foundRole(role)...)
	}
	return append([]history.Request{change("", "", "delete-user %s", a.user(user))}, a.foundUser(user)...)
}

// permission grants or revokes a permission for a key, a part of an area, an area, or everything from there on. Ranges of different
// ends have different first keys, because etcd doesn't tell them apart when it replaces a permission.
func (a *administrator) permission(role int) history.Request {
	place := 1 + a.rng.IntN(areas-1)
	key, end := area(place), history.PrefixEnd(area(place))
	switch a.rng.IntN(5) {
	case 0:
		key, end = a.authKey(place, 1), ""
	case 1:
		key, end = a.authKey(place, 2), area(place)+"~"
	case 2:
		key, end = fmt.Sprintf("auth/%d", place), "\x00"
	}
	if _, granted := a.permitted[role][key]; granted && a.rng.IntN(3) > 0 {
		delete(a.permitted[role], key)
		return change(key, end, "revoke %s", a.role(role))
	}
	a.permitted[role][key] = end
	return change(key, end, "grant %s %s", a.role(role), []string{"read", "write", "readwrite", "readwrite"}[a.rng.IntN(4)])
}
