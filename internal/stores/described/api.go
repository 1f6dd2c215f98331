// Package described sends operations to a store in the way that its target file describes, so that it needs no client
// program.
//
// A client talks to one member, and sends each write once. It calls a request failed only if nothing was sent, or if
// the description says that the answer is a refusal. Package leaders takes refused requests to other members.
//
// Doubt is the default. Package trial finds out which answers really mean success, an absent key, and a lost compare-and-swap. After
// that, an answer only has one of these meanings if it is like those of the trial, or if the description names it with its status.
// Any other answer that could have one is recorded as ambiguous, and the checker judges it both ways.
package described

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
)

// The protocols.
const (
	HTTP      = "http"
	GRPC      = "grpc"
	Redis     = "redis"
	Maelstrom = "maelstrom"
)

// The names of calls. Those of operations are what history.Kind.Function returns.
const (
	Read   = "read"
	Write  = "write"
	Delete = "delete"
	CAS    = "cas"
	Append = "append"

	ReadList  = "read-list"
	LocalRead = cluster.AskLocalRead

	Login = "login"

	Init       = "init"
	Join       = "join"
	AfterStart = "after-start"
	Status     = cluster.AskStatus
	Snapshot   = "snapshot"
	Transfer   = cluster.AskTransfer
	Remove     = cluster.AskRemove
	Add        = cluster.AskAdd
	AddLearner = "add-learner"
)

// OfOperators lists the calls that are about members, and not about keys. The driver sends them.
var OfOperators = []string{Init, Join, AfterStart, Status, Snapshot, Transfer, Remove, Add, AddLearner}

// StepName returns the name of one request in a list of them. The first one has the name of the list.
func StepName(call string, index int) string {
	if index == 0 {
		return call
	}
	return fmt.Sprintf("%s[%d]", call, index)
}

// listName is the inverse of StepName.
func listName(step string) string {
	call, _, _ := strings.Cut(step, "[")
	return call
}

// IsOperatorCall reports whether a call, or the list that it is part of, is one of OfOperators.
func IsOperatorCall(name string) bool { return slices.Contains(OfOperators, listName(name)) }

// Steps returns the names of the requests that a call consists of, in order.
func (a *API) Steps(call string) (names []string) {
	for i := 0; a.Calls[StepName(call, i)] != nil; i++ {
		names = append(names, StepName(call, i))
	}
	return names
}

// API describes a store's requests and answers.
type API struct {
	Protocol  string
	Proto     string // path of a .proto file, from the target file's directory; "" = members are asked by reflection
	Calls     map[string]*Call
	NotLeader Conditions     // answers after which a request has no effect, besides those that the protocol defines
	Doubtful  Conditions     // answers that leave the outcome unknown, whatever else describes them
	Report    Report         `json:",omitzero"`  // of Status
	Secrets   secrets.Values `json:",omitempty"` // for {env.NAME}

	AssumesDelete bool `json:"-"` // its delete is DefaultDelete, which the store may not know

	Lines map[string]int `json:"-"` // where the fields are in the target file, by path
}

// Call is one kind of request. Empty conditions mean what is usual in the protocol.
type Call struct {
	Send     string            // "PUT /kv/{key} {value}"
	Levels   map[string]string // in place of Send, by the names of the store's levels
	Headers  map[string]string
	Port     string // name of the port for a call of operators; "" = the one for clients
	To       string `json:",omitempty"` // which member gets Remove, Add, or AddLearner; "" = the leader
	Value    string // path of the value in a JSON answer; "" = the whole answer
	Encoding string // of that value: "base64" or "hex"; "" = none
	OK       Conditions
	Absent   Conditions // the key doesn't exist
	Conflict Conditions // a compare-and-swap has found another value
	Expired  Conditions `json:",omitempty"` // of Login: the store has rejected another request for its token
}

// Is reports whether a store has a description with this protocol.
func (a *API) Is(protocol string) bool { return a != nil && a.Protocol == protocol }

// Supports returns the names of the operations that are described.
func (a *API) Supports() []string {
	return slices.DeleteFunc([]string{Read, Write, CAS, Delete, Append, LocalRead}, func(name string) bool { return a.Calls[name] == nil })
}

// Complete adds the calls that are the same in all stores with the protocol, unless the description has its own.
func (a *API) Complete() {
	for name, usual := range map[string]map[string]Call{
		Redis:     {Read: {Send: "GET {key}"}, Write: {Send: "SET {key} {value}"}},
		Maelstrom: maelstromCalls,
	}[a.Protocol] {
		if a.Calls[name] == nil {
			a.Calls[name] = &usual
		}
	}
	local, read := a.Calls[LocalRead], a.Calls[Read]
	if local != nil && read != nil && local.Value == "" && local.Absent == nil { // it is answered like a read
		local.Value, local.Encoding, local.Absent = read.Value, cmp.Or(local.Encoding, read.Encoding), read.Absent
	}
}

// operands are the placeholders that each operation must send.
var operands = map[string][]string{
	Read: {"key"}, ReadList: {"key"}, LocalRead: {"key"}, Delete: {"key"},
	Write: {"key", "value"}, Append: {"key", "value"}, CAS: {"key", "value", "expected"},
}

// Check reports what is wrong with each field. Of the calls of operators, it doesn't know the placeholders.
func (a *API) Check(say func(field string, err error)) {
	examples := map[string]string{HTTP: "GET /kv/{key}", GRPC: `'kv.Store/Get {"key": "{key}"}'`}
	if a.Calls[Read] == nil || a.Calls[Write] == nil {
		say("api", fmt.Errorf("%s needs the fields read and write, such as read: %s", a.Protocol, examples[a.Protocol]))
	}
	if a.Proto != "" && a.Protocol != GRPC {
		say("proto", errors.New("it needs api: grpc"))
	}
	a.CheckCalls(say)
}

// CheckCalls is Check for a description that needs no operations, because a client program sends them.
func (a *API) CheckCalls(say func(field string, err error)) {
	for _, pair := range [][2]string{{Append, ReadList}, {ReadList, Append}, {Add, Remove}, {AddLearner, Add}} {
		if a.Calls[pair[0]] != nil && a.Calls[pair[1]] == nil {
			say(pair[0], fmt.Errorf("it needs the field %s, too", pair[1]))
		}
	}
	if a.logsInPerConnection() {
		if others := slices.DeleteFunc(a.Calls[Login].allPlaceholders(), isSecret); len(others) > 0 {
			say(Login, fmt.Errorf("{%s} isn't allowed in a per-connection login; allowed: {env.NAME}", others[0]))
		}
	} else if a.Calls[Login] != nil && a.referencesTo(Login) == nil {
		say(Login, errors.New(`no request uses its response; add a placeholder, as in headers: { Authorization: "Bearer {login.token}" }`))
	}
	for _, name := range slices.Sorted(maps.Keys(a.Calls)) {
		call := a.Calls[name]
		for _, level := range append([]string{""}, slices.Sorted(maps.Keys(call.Levels))...) {
			f, err := a.formOf(name, level)
			if err == nil {
				err = a.checkReferences(f)
			}
			if err == nil && !IsOperatorCall(name) {
				err = f.checkOperands(operands[name])
			}
			if err != nil {
				say(name, err)
				break
			}
		}
	}
}

// Place names a field for a message, with its line if the file has it.
func (a *API) Place(field string) string {
	if line := a.Lines[field]; line > 0 {
		return fmt.Sprintf("%s in line %d of the target file", field, line)
	}
	return field + " in the target file"
}

// rule names a field for the history: "not-leader in line 7".
func (a *API) rule(field string) string {
	return strings.TrimSuffix(strings.TrimSuffix(a.Place(field), " of the target file"), " in the target file")
}

// Replaceable reports whether a client program could take the place of the built-in client.
func (a *API) Replaceable() bool {
	operates := slices.ContainsFunc(OfOperators, func(name string) bool { return a.Calls[name] != nil })
	return a.Protocol != Maelstrom && (a.Protocol != GRPC && !a.CapturesSecrets() || !operates)
}

// Templates returns the texts of all requests, with their headers. a may be nil.
func (a *API) Templates() (texts []string) {
	if a == nil {
		return nil
	}
	for _, call := range a.Calls {
		texts = append(texts, call.Send)
		texts = slices.AppendSeq(texts, maps.Values(call.Levels))
		texts = slices.AppendSeq(texts, maps.Values(call.Headers))
	}
	return texts
}
