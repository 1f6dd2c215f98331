package history

import (
	"slices"
	"strings"
)

// AuthChange is what a request of kind Auth changes. Its text is the request's Value: "grant-role u1 reader".
type AuthChange struct {
	Do         string // a key of authChanges
	User, Role string
	Password   string
	Permission string // "read", "write", or "readwrite"
}

// authChanges lists the changes with their arguments. A permission is for the request's range.
var authChanges = map[string][]string{
	"add-user":    {"user", "password"},
	"delete-user": {"user"},
	"password":    {"user", "password"},
	"add-role":    {"role"},
	"delete-role": {"role"},
	"grant-role":  {"user", "role"},
	"revoke-role": {"user", "role"},
	"grant":       {"role", "permission"},
	"revoke":      {"role"},
	"disable":     {}, // authentication
}

// AuthChange returns the change that a request of kind Auth asks for, or false if it isn't a valid one.
func (r *Request) AuthChange() (c AuthChange, ok bool) {
	words := strings.Fields(r.Value)
	if r.Kind != Auth || len(words) == 0 {
		return c, false
	}
	arguments, ok := authChanges[words[0]]
	if !ok || len(words) != 1+len(arguments) {
		return c, false
	}
	c.Do = words[0]
	for i, name := range arguments {
		*map[string]*string{"user": &c.User, "role": &c.Role, "password": &c.Password, "permission": &c.Permission}[name] = words[1+i]
	}
	return c, c.Permission == "" || slices.Contains([]string{"read", "write", "readwrite"}, c.Permission)
}

// AuthLists are what a request of kind Inspect may ask about authentication: whether it is on, all users or roles, what one of them has, or
// whether the sender may make one of the MemberChanges.
var AuthLists = []string{"auth", "users", "user", "roles", "role", "may"}

// MemberChanges can follow "may" in such a request. It succeeds if the store permits the change, but it doesn't change anything.
var MemberChanges = []string{"remove-member", "update-member", "promote-member"}

// AsksPermission reports whether a request asks if its sender may make one of those changes.
func (r *Request) AsksPermission() bool {
	return r.Kind == Inspect && strings.HasPrefix(r.Value, "may ")
}

// Login separates the name and the password of a request's user: "u1:secret". Both are "" for the superuser.
func Login(user string) (name, password string) {
	name, password, _ = strings.Cut(user, ":")
	return name, password
}

// Permission allows a role's users to read or write a range.
type Permission struct {
	Key, End    string // as in a request
	Read, Write bool
}

// Need is a permission that a request requires.
type Need struct {
	Key, End string
	Write    bool
	Part     string // "" = the request itself, or the part that needs it: see Needs
}

// The parts of requests that need permissions of their own.
const (
	InTxn       = "nested"   // in a transaction within a transaction
	TxnPrevious = "previous" // the previous pair of a put in a transaction
)

// Needs returns the permissions for all keys that a request names, as etcd requires them. A transaction needs those of both
// branches. Writes also need to read, because they return the previous pairs.
func (r *Request) Needs() []Need { return r.needs(nil, 0) }

func (r *Request) needs(all []Need, depth int) []Need {
	add := func(key, end string, write bool, part string) {
		if depth > 1 {
			part = InTxn
		}
		all = append(all, Need{Key: key, End: end, Write: write, Part: part})
	}
	previous := ""
	if depth > 0 {
		previous = TxnPrevious
	}
	switch r.Kind {
	case Get:
		add(r.Key, "", false, "")
	case Range:
		add(r.Key, r.End, false, "")
	case Put, Append:
		add(r.Key, "", true, "")
		add(r.Key, "", false, previous)
	case CAS:
		add(r.Key, "", true, "")
		add(r.Key, "", false, "")
	case Delete:
		add(r.Key, r.End, true, "")
		add(r.Key, r.End, false, "")
	case Txn:
		depth++
		for _, c := range r.If {
			add(c.Key, "", false, "")
		}
		for _, side := range [][]Request{r.Then, r.Else} {
			for i := range side {
				all = side[i].needs(all, depth)
			}
		}
	}
	return all
}

// Permits reports whether permissions together cover the whole range of a need.
func Permits(granted []Permission, n Need) bool {
	for at := n.Key; ; {
		reach := "" // the permissions that include at go up to here
		for _, p := range granted {
			if n.Write && !p.Write || !n.Write && !p.Read || !InRange(at, p.Key, p.End) {
				continue
			}
			switch p.End {
			case "\x00":
				return true
			case "":
				reach = max(reach, p.Key+"\x00")
			default:
				reach = max(reach, p.End)
			}
		}
		switch {
		case reach == "":
			return false
		case n.End == "" || n.End != "\x00" && reach >= n.End:
			return true
		}
		at = reach
	}
}
