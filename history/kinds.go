package history

import "cmp"

// Kinds is the number of kinds of requests.
const Kinds = kinds

// The traits of kinds of requests.
const (
	readsOnly = 1 << iota
	onKeys
	setsValue
	command
)

// forms describes each kind. As text, a request has its verb, then these fields by position, then options.
var forms = [256]struct {
	verb, function, label, tooLate string
	fields                         []string
	traits                         int
}{
	Get:        {verb: "get", fields: []string{"key"}, traits: readsOnly | onKeys, function: "read"},
	Put:        {verb: "put", fields: []string{"key", "value"}, traits: onKeys | setsValue, function: "write"},
	Delete:     {verb: "delete", fields: []string{"key"}, traits: onKeys},
	CAS:        {verb: "cas", fields: []string{"key", "expect", "value"}, traits: onKeys | setsValue},
	Range:      {verb: "range", fields: []string{"key", "end"}, traits: readsOnly | onKeys},
	Txn:        {verb: "txn", traits: onKeys},
	Compact:    {verb: "compact", fields: []string{"rev"}, tooLate: RevisionCompacted},
	Grant:      {verb: "grant", fields: []string{"ttl"}},
	Revoke:     {verb: "revoke", fields: []string{"lease"}, tooLate: LeaseNotFound},
	KeepAlive:  {verb: "keepalive", fields: []string{"lease"}, tooLate: LeaseNotFound},
	TimeToLive: {verb: "timetolive", fields: []string{"lease"}, traits: readsOnly, label: "ttl"},
	Lock:       {verb: "lock", fields: []string{"key"}},
	Unlock:     {verb: "unlock", fields: []string{"key"}},
	Campaign:   {verb: "campaign", fields: []string{"key", "value"}},
	Proclaim:   {verb: "proclaim", fields: []string{"leader", "value"}, tooLate: NotElected},
	Resign:     {verb: "resign", fields: []string{"leader"}},
	Leader:     {verb: "leader", fields: []string{"key"}, traits: readsOnly},
	Append:     {verb: "append", fields: []string{"key", "value"}, traits: onKeys | setsValue},
	Pause:      {verb: "pause", fields: []string{"wait"}, traits: readsOnly},
	Apply:      {verb: "apply", fields: []string{"key", "value"}},
	Auth:       {verb: "auth", fields: []string{"value"}, traits: command},
	Inspect:    {verb: "inspect", fields: []string{"value"}, traits: readsOnly | command},
	Call:       {verb: "call", fields: []string{"value"}, traits: command},
}

// verbs and functions are the names of the kinds in the text form and in JSON, by number.
var verbs, functions = kindNames(Kind.String), kindNames(Kind.Function)

func kindNames(name func(Kind) string) (names []string) {
	for k := range kinds {
		names = append(names, name(k))
	}
	return names
}

// String is the kind's verb in the text form.
func (k Kind) String() string { return cmp.Or(forms[k].verb, "unknown kind") }

// Function is the kind's name in JSON: Jepsen's where it has one, otherwise the verb of the text form.
func (k Kind) Function() string { return cmp.Or(forms[k].function, k.String()) }

// Label is the kind's name in reports and claims.
func (k Kind) Label() string { return cmp.Or(forms[k].label, forms[k].function, forms[k].verb) }

// OnKeys reports whether the kind reads or writes keys, and nothing else.
func (k Kind) OnKeys() bool { return forms[k].traits&onKeys != 0 }

// SetsValue reports whether the kind writes the request's Value to its Key, if it succeeds.
func (k Kind) SetsValue() bool { return forms[k].traits&setsValue != 0 }

// Commands reports whether the request's Value says what to do, and isn't data.
func (k Kind) Commands() bool { return forms[k].traits&command != 0 }

// TooLate is the class of the error with which a store properly refuses a request that has come too late, or "".
func (k Kind) TooLate() string { return forms[k].tooLate }
