package scenarios

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/maelstrom"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
)

// apiTable lists the fields of a target file that describe a built-in client.
func apiTable(s *target.Store) object {
	api := s.Described
	protocols := []string{described.HTTP, described.GRPC, described.Redis, described.Maelstrom, target.EtcdAPI}
	return object{
		{"api", "protocol of the first port, which selects a built-in client instead of `client`", choice{&api.Protocol, protocols}},
		{"proto", "the .proto file of a gRPC store, relative to this file's directory; default: use server reflection", text{&api.Proto}},
		{described.Read, "how to read `{key}`", callOf{store: s, name: described.Read}},
		{described.Write, "how to write `{value}`", callOf{store: s, name: described.Write}},
		{described.CAS, "how to write `{value}` if the key has `{expected}`, or the version `{read.PATH}`", callOf{store: s, name: described.CAS}},
		{described.Delete, "how to delete `{key}`", callOf{store: s, name: described.Delete}},
		{described.Append, "how to append `{value}` to the list `{key}`", callOf{store: s, name: described.Append}},
		{described.ReadList, "how to read the whole list `{key}`", callOf{store: s, name: described.ReadList}},
		{described.LocalRead, "how to read `{key}` from the member's own state", callOf{store: s, name: described.LocalRead}},
		{"not-leader", "responses that guarantee that the request never takes effect", conditions{to: &api.NotLeader}},
		{"doubtful", "responses that look definite, but leave the outcome unknown", conditions{to: &api.Doubtful}},
		{described.Login, "request that returns a token, which other requests send as `{login.PATH}`", callOf{store: s, name: described.Login}},
		{described.Init, "request to the first member that creates the cluster or a table; may be a list", callOf{store: s, name: described.Init}},
		{described.Join, "request that joins each additional member to the cluster", callOf{store: s, name: described.Join}},
		{described.AfterStart, "request that is sent to a member each time it starts; may be a list", callOf{store: s, name: described.AfterStart}},
		{described.Status, "request for a member's leader, term, applied index, and more", callOf{store: s, name: described.Status}},
		{described.Snapshot, "request that makes a member take a snapshot", callOf{store: s, name: described.Snapshot}},
		{described.Transfer, "request that makes the leader transfer its leadership", callOf{store: s, name: described.Transfer}},
		{described.Remove, "request that asks the leader to remove a member", callOf{store: s, name: described.Remove}},
		{described.Add, "request that asks the leader to add a member that has been started without data; default: `join`", callOf{store: s, name: described.Add}},
		{described.AddLearner, "request that adds a member as a non-voting learner, so that it can catch up before `add-member`", callOf{store: s, name: described.AddLearner}},
	}
}

// settleAPI checks which fields go with the file's api, and completes its description, or removes an empty one.
func (p *parser) settleAPI(s *target.Store) {
	api := s.Described
	refuse := func(why string, fields ...string) {
		for _, name := range fields {
			if p.nodes[name] != nil {
				p.problem(p.nodes[name], name+": "+why)
			}
		}
	}
	if api.Protocol != "" {
		refuse("can't be combined with api, for which the built-in client sends the operations", "client")
	}
	if api.Protocol == target.EtcdAPI {
		refuse("isn't needed with api: etcd, because Whitewater asks the server for its status; remove it", described.Status)
	}
	if !slices.Contains([]string{described.HTTP, described.GRPC, described.Redis}, api.Protocol) && len(p.problems) == 0 {
		calls := slices.DeleteFunc(slices.Collect(maps.Keys(api.Calls)), func(name string) bool {
			return api.Protocol == "" && (described.IsOperatorCall(name) || name == described.Login)
		})
		refuse("it needs api: http, grpc, or redis", append(calls, "proto", "not-leader", "doubtful")...)
	}
	api.Lines = map[string]int{}
	for path, n := range p.nodes {
		api.Lines[path] = n.Line
	}
	switch api.Protocol {
	case "", target.EtcdAPI:
		s.API, s.Described = api.Protocol, nil
		if len(api.Calls) > 0 {
			api.Protocol, s.Operator = described.HTTP, api
		}
		return
	case described.Maelstrom:
		refuse("a Maelstrom node only communicates over stdin and stdout", "ports", "peers", "simulate")
		s.Peers = target.Peers{Each: "{peer.id}={peer.link}", Join: " ", Self: true}
		env := map[string]string{maelstrom.Variable: "{id} {peers}"}
		maps.Copy(env, s.Env)
		s.Env, s.MaxValue = env, maelstromValue
	}
	refuse("can't be combined with api, for which the built-in client sends the operations", "simulate.client")
	api.Complete()
}

// maelstromValue limits values, which stay in Whitewater's memory. A node only gets numbers that stand for them.
const maelstromValue = 1 << 10

// MaelstromPrefix begins the name of a target that is a command for a node of Maelstrom: "maelstrom:./node".
const MaelstromPrefix = traits.MaelstromPrefix

// maelstromTarget returns the target file for such a command. Members run in directories of their own, so the files that
// it names get their whole paths.
func maelstromTarget(command string) ([]byte, error) {
	words := strings.Fields(command)
	if _, err := os.Stat(command); err == nil || len(words) == 0 {
		words = []string{command}
	}
	name := filepath.Base(words[0])
	for i, word := range words {
		if info, err := os.Stat(word); err == nil && !info.IsDir() {
			words[i], _ = filepath.Abs(word) // the working directory exists
			name = filepath.Base(word)
		}
	}
	if _, err := exec.LookPath(words[0]); err != nil {
		return nil, fmt.Errorf("--maelstrom needs a program, or a command such as 'python3 node.py': %w", err)
	}
	list, _ := json.Marshal(words) // it can't fail
	return fmt.Appendf(nil, "version: 1\nname: %q\napi: maelstrom\ncommand: %s\n", notInName.ReplaceAllString(name, "-"), list), nil
}

// callOf is a request of a built-in client: its text, or fields that also describe its answers.
type callOf struct {
	readOnly
	store *target.Store
	name  string
}

// takesList reports whether the field may have several requests, which are sent in order.
func (v callOf) takesList() bool { return v.name == described.Init || v.name == described.AfterStart }

func (v callOf) read(p *parser, n *yaml.Node) {
	if n.Kind != yaml.SequenceNode || !v.takesList() {
		v.readRequest(p, n, v.name)
		return
	}
	if len(n.Content) == 0 {
		p.problem(n, v.name+": the list is empty; expected at least one request")
	}
	for i, item := range n.Content {
		step := described.StepName(v.name, i)
		p.nodes[step] = item
		v.readRequest(p, resolve(item), step)
	}
}

func (v callOf) readRequest(p *parser, n *yaml.Node, name string) {
	call, before := &described.Call{}, len(p.problems)
	if n.Kind == yaml.ScalarNode {
		text{&call.Send}.read(p, n)
	} else {
		v.fields(call).read(p, n)
	}
	switch command := v.name == described.Join && v.store.Join.Command != nil; {
	case len(p.problems) > before:
	case command && len(n.Content) > 2:
		p.problem(n, "join: command can't be combined with other fields")
	case command:
	case call.Send == "":
		p.problem(n, v.name+": missing send: it is the text of the request")
	default:
		v.store.Described.Calls[name] = call
	}
}

// fields lists the fields that this request may have, bound to c. Parser and documentation use it.
func (v callOf) fields(c *described.Call) object {
	all := object{
		{"send", "the text of the request", text{&c.Send}},
		{"headers", "headers to send with it", namedTexts{texts{&c.Headers}}},
		{"ok", "responses that indicate success; default: the protocol's usual success responses", conditions{to: &c.OK}},
	}
	add := func(calls []string, fields object) {
		if slices.Contains(calls, v.name) {
			all = append(all, fields...)
		}
	}
	reads := []string{described.Read, described.ReadList, described.LocalRead}
	add(reads, object{
		{"value", "path of the value in a JSON response, such as `kvs.0.value`, or `.` if that is only a JSON string; default: the whole response", text{&c.Value}},
		{"encoding", "encoding of the value; default: none", choice{&c.Encoding, []string{"base64", "hex"}}},
	})
	add(append(reads, described.CAS, described.Delete), object{
		{"absent", "responses that mean that the key doesn't exist", conditions{to: &c.Absent}},
	})
	add([]string{described.CAS}, object{
		{"conflict", "responses that mean that the key's value wasn't `{expected}`, or that its version had changed", conditions{to: &c.Conflict}},
	})
	add([]string{described.Login}, object{
		{"expired", "responses with which the store rejects a token; default: 401, 403, `Unauthenticated`, `PermissionDenied`", conditions{to: &c.Expired}},
	})
	add([]string{described.Read, described.Write, described.CAS, described.Delete, described.Append, described.ReadList}, object{
		{"levels", "requests to send instead of `send`, by consistency level", namedTexts{texts{&c.Levels}}},
	})
	add(described.OfOperators, object{
		{"port", "name of the port that gets the request; default: the one for clients", text{&c.Port}},
	})
	add([]string{described.Join}, object{
		{"to", "which member gets the request: the one that joins, or by default the leader, or else the first member", choice{&v.store.Join.To, []string{"first", target.ToMember}}},
		{"command", "program to run with the joining member's placeholders, in place of a request", wordsOf{to: &v.store.Join.Command}},
	})
	add([]string{described.Remove, described.Add, described.AddLearner, described.Transfer}, object{
		{"to", "which member gets the request: the affected member, or by default the leader", choice{&c.To, []string{"leader", target.ToMember}}},
	})
	add([]string{described.Status}, statusTable(&v.store.Described.Report))
	return all
}

// statusTable lists the fields that say where the answer to a status request has each value.
func statusTable(report *described.Report) object {
	return object{
		{"id", "path of the store's own name for this member, or a template such as `node-{serial}`", text{&report.ID}},
		{"leader", "path of the leader that the member knows", text{&report.Leader}},
		{"leads", "responses that only the leader returns", conditions{to: &report.Leads}},
		{"term", "path of the member's Raft term", text{&report.Term}},
		{"applied", "path of the index of the last log entry that it has applied", text{&report.Applied}},
		{"hash", "path of a hash of its data after exactly that entry", text{&report.Hash}},
		{"rev", "path of the revision of the last change that it has applied", text{&report.Revision}},
		{"members", "path of the list of members", text{&report.Members}},
		{"votes", "responses that a member only returns once it has fully joined", conditions{to: &report.Votes}},
	}
}

func (v callOf) form() string { return "request" }

// conditions describe answers: one, or a list of them.
type conditions struct {
	readOnly
	to *described.Conditions
}

var httpStatus = regexp.MustCompile(`^[1-5]\d\d$`)

func (v conditions) read(p *parser, n *yaml.Node) {
	for _, item := range itemsOf(n) {
		var c described.Condition
		before := len(p.problems)
		switch item = resolve(item); {
		case item.Kind != yaml.ScalarNode:
			is := "\x00" // not given
			object{
				{name: "status", value: text{&c.Status}}, {name: "field", value: text{&c.Field}},
				{name: "says", value: text{&c.Says}}, {name: "is", value: text{&is}},
			}.read(p, item)
			if is != "\x00" {
				c.Is = &is
			}
		case httpStatus.MatchString(item.Value):
			c.Status = item.Value
		default:
			c.Says = strings.TrimSpace(item.Value)
		}
		if c == (described.Condition{}) && len(p.problems) == before {
			p.problem(item, p.inside()+`: expected a status, text from the response, or fields such as { field: found, is: false }`)
		}
		*v.to = append(*v.to, c)
	}
}

func (v conditions) form() string { return "answers" }
