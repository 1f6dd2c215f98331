package target

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
)

// Placeholder is a name in braces that is replaced in the texts of a Store.
type Placeholder struct{ Name, Doc string }

// Placeholders lists what may be used everywhere, and PeerPlaceholders what may be used only in peers.each. PORT is the name of a
// port; without it, the clients' port is meant.
var (
	Placeholders = []Placeholder{
		{"id", "the member's name: `n1`, `n2`, …"},
		{"number", "its number: `1`, `2`, …"},
		{"index", "its zero-based index: `0`, `1`, …"},
		{"serial", "a unique number: initially `{number}`, and increased by 100 each time the member rejoins without its data"},
		{"nodes", "the number of members"},
		{"here", "the directory of the target file"},
		{"data", "an empty directory for the member's data, which is kept across restarts"},
		{"port", "the port on which it listens for clients; `{port.PORT}`: one of its other ports"},
		{"address", "its host and client port, `127.0.0.1:41234`; `{address.PORT}`"},
		{"host", "the host alone, `127.0.0.1`; also `{n1.host}`"},
		{"n1.port", "the first member's port, `{n2.port}` the second member's, …; also `{n1.port.PORT}`, `{n1.address}`, `{n1.address.PORT}`"},
		{"leader.address", "the leader's address, or the first member's while there is none; also `{leader.id}`, `{leader.port.PORT}`, and so on"},
		{"peers", "the list of members that `peers` describes"},
		{"setting.name", "the value that the setting with this name has in the run"},
	}
	PeerPlaceholders = []Placeholder{
		{"peer.id", "in `peers.each`, the name of the other member; also `{peer.number}`, `{peer.index}`"},
		{"peer.link", "the address of the proxy from this member to the peer, where faults can block and delay traffic; `{peer.link.PORT}`"},
		{"peer.address", "the address at which the other member listens, which faults can't cut; `{peer.address.PORT}`; also `{peer.port}`, `{peer.host}`"},
	}
)

// braces matches placeholders. Braces with anything else in them, as in JSON, are left alone.
var braces = regexp.MustCompile(`\{[a-z][a-z0-9]*(\.[a-z0-9-]+)*\}`)

// expand replaces the placeholders of a text.
func expand(text string, value func(name string) (string, error)) (string, error) {
	var wrong error
	text = braces.ReplaceAllStringFunc(text, func(found string) string {
		value, err := value(found[1 : len(found)-1])
		if err != nil && wrong == nil {
			wrong = err
		}
		return value
	})
	return text, wrong
}

var nodeName = regexp.MustCompile(`^n[0-9]+$`)

// place is what placeholders need to know of a member.
type place struct {
	id    history.NodeID
	data  string
	ports map[string]string // addresses by name
	// near is where this program reaches its port for clients, and endpoint is where other programs on this machine do.
	near, endpoint string
	nearPorts      map[string]string // where this program reaches each of its ports
}

// addresses are those of all members, in order.
type addresses struct {
	store *Store
	all   []place
	here  string // stands for {here} until install replaces it
	// settings has the values of the store's settings by name.
	settings map[string]string
	// link returns an address at which only one member reaches a port of another one.
	link func(from, to history.NodeID, address string) (string, error)
	// rejoins returns how often a member has been started again without its data; nil = never.
	rejoins func(history.NodeID) int
	leader  history.NodeID // "" = the first member
}

// ledBy returns the addresses of a cluster with this leader.
func (a *addresses) ledBy(leader history.NodeID) *addresses {
	led := *a
	led.leader = leader
	return &led
}

// ofBuild returns the addresses as another build, with its settings, refers to them.
func (a *addresses) ofBuild(store *Store, settings map[string]string) *addresses {
	other := *a
	other.store, other.settings = store, settings
	return &other
}

func (a *addresses) placeOf(id history.NodeID) *place {
	return &a.all[slices.IndexFunc(a.all, func(p place) bool { return p.id == id })]
}

// serial returns the value of {serial}.
func (a *addresses) serial(id history.NodeID) int {
	const step = 100
	number := 1 + slices.IndexFunc(a.all, func(p place) bool { return p.id == id })
	if a.rejoins == nil {
		return number
	}
	return number + step*a.rejoins(id)
}

// value returns the value of a placeholder for a member.
func (a *addresses) value(of *place, name string) (string, error) {
	switch name {
	case "nodes":
		return strconv.Itoa(len(a.all)), nil
	case "here":
		return a.here, nil
	case "data":
		return of.data, nil
	case "peers":
		return a.peers(of)
	}
	node, rest, _ := strings.Cut(name, ".")
	if node == "setting" {
		return a.setting(rest)
	}
	if node == "leader" {
		return a.own(a.placeOf(cmp.Or(a.leader, a.all[0].id)), name, rest)
	}
	if !nodeName.MatchString(node) {
		return a.own(of, name, name)
	}
	i := slices.IndexFunc(a.all, func(p place) bool { return string(p.id) == node })
	if i < 0 {
		return "", fmt.Errorf("{%s}: there is no member %s in a cluster of %d", name, node, len(a.all))
	}
	return a.own(&a.all[i], name, rest)
}

// own returns what a placeholder says of one member: id, number, index, or one of its ports.
func (a *addresses) own(of *place, name, what string) (string, error) {
	kind, port, named := strings.Cut(what, ".")
	if !named {
		port = a.store.Ports[0]
	}
	address, known := of.ports[port]
	switch {
	case what == "id":
		return string(of.id), nil
	case what == "number":
		return strings.TrimPrefix(string(of.id), "n"), nil
	case what == "serial":
		return strconv.Itoa(a.serial(of.id)), nil
	case what == "index":
		return strconv.Itoa(slices.IndexFunc(a.all, func(p place) bool { return p.id == of.id })), nil
	case what == "host":
		return address[:strings.LastIndexByte(address, ':')], nil
	case kind != "port" && kind != "address":
		return "", unknown(name)
	case !known:
		return "", fmt.Errorf("{%s}: unknown port %q; allowed: %s", name, port, strings.Join(a.store.Ports, ", "))
	case kind == "port":
		return address[strings.LastIndexByte(address, ':')+1:], nil
	}
	return address, nil
}

func unknown(name string) error {
	var allowed []string
	for _, p := range Placeholders {
		allowed = append(allowed, "{"+p.Name+"}")
	}
	if strings.HasPrefix(name, "peer.") {
		return fmt.Errorf("{%s} is only allowed in peers.each", name)
	}
	return fmt.Errorf("unknown placeholder {%s}; allowed: %s", name, strings.Join(allowed, ", "))
}

// peers returns the list of members for one of them.
func (a *addresses) peers(of *place) (string, error) {
	if a.store.Peers.Each == "" {
		return "", errors.New("{peers} needs peers.each, which defines the format of each list entry")
	}
	var list []string
	for i := range a.all {
		peer := &a.all[i]
		if peer.id == of.id && !a.store.Peers.Self {
			continue
		}
		text, err := expand(a.store.Peers.Each, func(name string) (string, error) { return a.peer(of, peer, name) })
		if err != nil {
			return "", err
		}
		list = append(list, text)
	}
	return strings.Join(list, a.store.Peers.Join), nil
}

// peer returns the value of a placeholder in peers.each. A member has no link to itself, and gets its own address.
func (a *addresses) peer(of, peer *place, name string) (string, error) {
	what, isPeers := strings.CutPrefix(name, "peer.")
	if !isPeers {
		if name == "peers" {
			return "", errors.New("{peers} isn't allowed in peers.each")
		}
		return a.value(of, name)
	}
	kind, port, _ := strings.Cut(what, ".")
	if kind != "link" {
		return a.own(peer, name, what)
	}
	address, err := a.own(peer, name, strings.TrimSuffix("address."+port, "."))
	if err != nil || peer.id == of.id {
		return address, err
	}
	return a.link(of.id, peer.id, address)
}

// ownAddress matches what a probe may ask: nothing but the member itself.
var ownAddress = regexp.MustCompile(`^(\{address(\.[a-z0-9-]+)?\})?/`)

// Problem is an error in a field of a Store.
type Problem struct {
	Field string // "command", "env.PATH", "ready.http"
	Why   string
}

// Check returns what is wrong with the placeholders and ports of a store, as far as that can be seen without starting it.
func (s *Store) Check() (problems []Problem) {
	say := func(field string, err error) {
		if err != nil {
			problems = append(problems, Problem{field, err.Error()})
		}
	}
	if s.Nodes > mostNodes {
		say("nodes", fmt.Errorf("expected 1 to 9 members, got %d", s.Nodes))
		return problems
	}
	for _, preset := range s.Presets {
		for _, choice := range preset.Choices {
			say("presets."+preset.Name, s.CheckSettings(choice.Args))
		}
	}
	_, err := s.portLayout()
	say("ports", err)
	trial := s.trial()
	value := func(name string) (string, error) {
		if name == "peers" && s.Peers.Each != "" {
			return "", nil // an error in it is reported once
		}
		return trial.value(&trial.all[0], name)
	}
	check := func(field string, texts ...string) {
		for _, text := range texts {
			if _, err := expand(text, value); err != nil {
				say(field, err)
				return
			}
		}
	}
	_, err = expand(s.Peers.Each, func(name string) (string, error) { return trial.peer(&trial.all[0], &trial.all[0], name) })
	say("peers.each", err)
	check("command", s.Command...)
	check("first-args", s.FirstArgs...)
	check("restart-args", s.RestartArgs...)
	check("join-args", s.JoinArgs...)
	check("join.command", s.Join.Command...)
	s.checkCalls(say)
	check("setup", s.Setup...)
	for name, text := range s.Env {
		check("env."+name, text)
	}
	for name, text := range s.Files {
		check("files."+name, text)
	}
	if program := s.program(); strings.Contains(program, "/") && !strings.HasPrefix(program, "{here}/") && !strings.HasPrefix(program, "/") {
		say("command", fmt.Errorf("%q is relative to the member's directory; write {here}/… for a path from this file's directory", program))
	}
	for field, p := range map[string]Probe{"ready": s.Ready, "leader": s.Leader} {
		switch {
		case p.HTTP != "" && len(p.Command) > 0:
			say(field, errors.New("expected http or command, got both"))
		case strings.Contains(p.HTTP+strings.Join(p.Command, " ")+p.Contains, "serial}"):
			say(field, errors.New("{serial} isn't allowed here, because the probe stays the same when the member joins again"))
		case p.zero() && p.Contains != "":
			say(field, errors.New("the contains field requires http or command, whose response it searches"))
		}
		if p.HTTP != "" && !ownAddress.MatchString(p.HTTP) {
			say(field+".http", fmt.Errorf("%q: expected a path such as /health, or {address.PORT}/health: only members can be probed", p.HTTP))
			continue
		}
		check(field+".http", p.HTTP)
		check(field+".command", p.Command...)
	}
	_, err = s.ClientCommand()
	say("client", err)
	slices.SortFunc(problems, func(a, b Problem) int { return strings.Compare(a.Field, b.Field) })
	return problems
}

// ClientCommand returns the client program, which is the same for all members.
func (s *Store) ClientCommand() (string, error) {
	return expand(s.Client, func(name string) (string, error) {
		if name != "here" {
			return "", fmt.Errorf("{%s}: only {here} is allowed in client; the program learns its member through the protocol", name)
		}
		return s.Folder, nil
	})
}

// mostNodes is the maximum number of members.
const mostNodes = 9

// trial returns made-up addresses, of as many members as the store can have.
func (s *Store) trial() *addresses {
	a := &addresses{store: s, settings: s.draw(0), link: func(_, _ history.NodeID, address string) (string, error) { return address, nil }}
	for i := range cmp.Or(s.Nodes, mostNodes) {
		p := place{id: history.NodeID(fmt.Sprintf("n%d", i+1)), ports: map[string]string{}}
		for _, port := range s.Ports {
			p.ports[port] = "127.0.0.1:1"
		}
		a.all = append(a.all, p)
	}
	return a
}
