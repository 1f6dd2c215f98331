package scenarios

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// IsTargetFile reports whether the name of a target is the path of a file that describes one, or stands for such a file.
func IsTargetFile(name string) bool { return traits.IsTargetFile(name) }

// targetName is the name of a driver, or the path of a target file.
type targetName struct{ choice }

func (v targetName) read(p *parser, n *yaml.Node) {
	if n.Kind == yaml.ScalarNode && IsTargetFile(n.Value) {
		*v.to = n.Value
		return
	}
	v.choice.read(p, n)
}

func (v targetName) schema() schema {
	return schema{"anyOf": []schema{v.choice.schema(), {"type": "string", "pattern": `\.ya?ml$|^` + MaelstromPrefix}}}
}

func (v targetName) form() string {
	if len(v.allowed) == 0 {
		return "name or file"
	}
	return v.choice.form() + " or FILE.yaml"
}

// misfits returns settings that don't go with the kind of target.
func (s *Scenario) misfits() (all []complaint) {
	store := traits.Of(s.Target.Name)
	if s.Target.Etcd != "" && s.Target.Binary != "" {
		all = append(all, complaint{"target.etcd", fmt.Sprintf("can't be combined with target.binary, which is %q", s.Target.Binary)})
	}
	if s.Target.Etcd != "" && !store.Has(traits.EtcdServer) {
		all = append(all, complaint{"target.etcd", fmt.Sprintf("can't be combined with target.name %q", s.Target.Name)})
	}
	if s.Target.UpgradeFrom != "" && s.Target.Version != "" {
		all = append(all, complaint{"target.version", "can't be combined with target.upgrade-from, because members start with another version"})
	}
	if s.Target.Net && s.Target.Direct {
		all = append(all, complaint{"target.net", "can't be combined with target.direct, which bypasses the proxies between members"})
	}
	if s.Checker.PowerCuts && s.Target.Direct && s.Target.Nodes > 1 && !store.Has(traits.Described) {
		all = append(all, complaint{"checker.power-cuts", "can't be combined with target.direct: after a power cut, members find each other through the proxies"})
	}
	if s.Checker.PowerCuts && !s.Checker.Evidence {
		all = append(all, complaint{"checker.power-cuts", "needs checker.evidence: the members' logs show which Raft entry belongs to which write"})
	}
	if !store.Has(traits.Described) {
		if s.Target.Fronted() && !store.Has(traits.EtcdServer) {
			all = append(all, complaint{"target.front", fmt.Sprintf("can't be combined with target.name %q: the proxies are etcd's", s.Target.Name)})
		}
		if s.Target.Net {
			all = append(all, complaint{"target.net", "only for target files: all links between the members of " + s.Target.Name + " can be cut without it"})
		}
		return all
	}
	if setting := s.Target.ofEtcd(); setting != "" {
		all = append(all, complaint{"target." + setting, "can't be combined with a target file: " + s.Target.Name + " says how members are started"})
	}
	return all
}

// ofEtcd returns the first setting that only etcd's members have, or "".
func (t *Target) ofEtcd() string {
	for _, setting := range []struct {
		name  string
		given bool
	}{
		{"version", t.Version != ""}, {"heartbeat-interval", t.Heartbeat != 0},
		{"snapshot-count", t.SnapshotCount != 0}, {"tls", t.TLS}, {"auth-token", t.AuthToken != ""},
		{"unsafe-no-fsync", t.UnsafeNoFsync}, {"assertions", t.Assertions}, {"front", t.Fronted()},
	} {
		if setting.given {
			return setting.name
		}
	}
	return ""
}

// LoadTarget reads a target file.
func LoadTarget(path string, names Names) (*target.Store, error) {
	read := ReadFile
	path, isCommand := strings.CutPrefix(path, MaelstromPrefix)
	if isCommand {
		read = maelstromTarget
	}
	data, err := read(path)
	if err != nil {
		return nil, fmt.Errorf("target: %w", err)
	}
	return ParseTarget(path, data, names)
}

// newStore returns a store with the defaults of target files.
func newStore() *target.Store {
	api := &described.API{Calls: map[string]*described.Call{}}
	return &target.Store{Ports: []string{"client"}, Peers: target.Peers{Join: ","}, Described: api}
}

// ParseTarget parses a target file. The error is an *Error with every problem of the file.
func ParseTarget(file string, data []byte, names Names) (*target.Store, error) {
	s := newStore()
	s.Source = data
	p := newParser("target", file, data)
	root := p.document(data)
	if root == nil {
		return nil, p.err()
	}
	version := 0
	storeTable(s, &version, names).read(p, root)
	folder, err := filepath.Abs(filepath.Dir(file))
	if err != nil {
		return nil, fmt.Errorf("target: %w", err)
	}
	s.Folder = folder
	p.settleCompose(s)
	if s.Name == "" {
		s.Name = notInName.ReplaceAllString(strings.TrimSuffix(filepath.Base(file), filepath.Ext(file)), "-")
	}
	for _, required := range []struct {
		name    string
		missing bool
		why     string
	}{
		{formatVersion, version == 0, fmt.Sprintf("start the file with %s: %d", formatVersion, Version)},
		{"command", len(s.Command) == 0 && p.describesLaunch(), "it specifies how to start a member"},
		{"client", s.Client == "" && p.nodes["api"] == nil && s.Simulate.Client == "", "it sends the operations, unless api names a built-in one (docs/STORES.md)"},
	} {
		if required.missing && p.nodes[required.name] == nil && root.Kind == yaml.MappingNode {
			p.problem(root, fmt.Sprintf("missing %s: %s", required.name, required.why))
		}
	}
	if slices.Contains(s.Promises, history.Rollbacks) && !slices.Contains(s.Promises, history.RollingUpgrades) {
		p.problem(p.closest("promises", root), fmt.Sprintf("promises: %s needs %s, because a rollback undoes an upgrade", history.Rollbacks, history.RollingUpgrades))
	}
	p.settleAPI(s)
	lookUpSecrets(s)
	if len(p.problems) == 0 {
		for _, wrong := range s.Check() {
			p.problem(p.closest(wrong.Field, root), wrong.Field+": "+wrong.Why)
		}
	}
	slices.SortStableFunc(p.problems, func(a, b Problem) int { return cmp.Or(a.Line-b.Line, a.Col-b.Col) })
	if err := p.err(); err != nil {
		return nil, err
	}
	return s, nil
}

// describesLaunch reports whether a target file has a field that is useless without a command.
func (p *parser) describesLaunch() bool {
	fields := []string{"first-args", "restart-args", "join-args", "start", "env", "files", "peers", "setup", "simulate.server"}
	return slices.ContainsFunc(fields, func(field string) bool { return p.nodes[field] != nil })
}

// storeTable lists all fields of a target file, bound to s. Parser and documentation use it.
func storeTable(s *target.Store, version *int, n Names) object {
	return slices.Concat(object{
		{formatVersion, "version of the format; required", versionField{version}},
		{"name", "name of the store; default: the file's name", text{&s.Name}},
		{"doc", "description of the store", text{&s.Doc}},
		{"nodes", "number of members, if the store requires a specific number; 0 = any", integer(&s.Nodes)},
		{"command", "program that runs a member, and its arguments; it must not daemonize; only `bench --endpoints` works without it", wordsOf{to: &s.Command}},
		{"compose", "a Docker Compose file whose services are the members, in place of `command` (docs/guides/compose.md)", composeOf{to: &s.Compose}},
		{"first-args", "arguments that replace those of `command` for the first member, which creates the cluster that the others join", argumentsOf{wordsOf{to: &s.FirstArgs}}},
		{"restart-args", "arguments that replace those of `command` when a member restarts with its data; default: the member's previous arguments", argumentsOf{wordsOf{to: &s.RestartArgs}}},
		{"join-args", "arguments that replace those of `command` for a member that was removed and rejoins without its data; default: those of `command`", argumentsOf{wordsOf{to: &s.JoinArgs}}},
		{"start", "how the members of a new cluster are started: all at once, or each when the one before it is ready; default: in order if the file has `first-args`", choice{&s.Start, []string{target.Together, target.InOrder}}},
		{"settings", "values that runs may choose for `{setting.name}`, such as snapshot thresholds; the first one is the default, and `target.vary` picks one at random, as hunts do", storeSettings{to: &s.Settings}},
		{"env", "environment variables of the members; they also get PATH, HOME, TMPDIR, and the variables that make Python, Rust, and UBSan print stack traces", namedTexts{texts{&s.Env}}},
		{"files", "contents of files to write into a member's working directory, or as `{data}/NAME` into its data directory, before each start without data", textFiles{texts{&s.Files}}},
		{"ports", "names of the ports on which a member listens; the first one is for clients. `cql=9042` fixes a number, and " +
			"`grpc=client+1000` derives it", portNames{wordList{&s.Ports, "port", nil}, &s.PortNumbers}},
		{"peers", "the list of members that each member gets as `{peers}`", object{
			{"each", "template for each member's entry in the list", text{&s.Peers.Each}},
			{"join", "separator between the entries of two members; with a space, an argument that is only `{peers}` becomes several", text{&s.Peers.Join}},
			{"self", "include the member itself, with its own address", boolean{&s.Peers.Self}},
		}},
		{"ready", "readiness probe; default: the member accepts client connections", probeTable(&s.Ready)},
		{"leader", "a probe that succeeds only on the leader; default: the leader is the only member that acknowledges writes; if all do, a run that schedules a fault for the leader needs this field or status.leader", probeTable(&s.Leader)},
		{"setup", "program that prepares the cluster for clients, such as one that creates a table; it runs when all members are ready, with the placeholders of the first member, and is repeated until it exits with 0", wordsOf{to: &s.Setup}},
		{"client", "client that sends the operations: a command that follows the protocol in docs/CLIENTS.md; default: `simulate.client` is built", vetted{text{&s.Client}, n.Client}},
	}, apiTable(s), object{
		{"levels", "the store's consistency levels, strictest first, with what reads (linearizable, sequential, or stale) and writes (durable or lossy) guarantee; default: linearizable and durable", levels{to: &s.Levels}},
		{"faults", "faults that the store is designed to tolerate; default: all that are possible", wordList{&s.Faults, "fault", n.Faults}},
		{"max-value", "size of the largest value that the store accepts; hunts, and the writes that Whitewater adds around faults, stay within it; 0 = no limit is known", size((*units.Size)(&s.MaxValue))},
		{"election-timeout", "how long the members need to replace a leader that has failed; hunts and the liveness checks scale their timeouts with it; 0 = a hunt measures it", duration(&s.Election)},
		{"recovery-timeout", "how long a member may need to catch up or serve again after faults, for a store with slow timers of its own; it can only raise the default of at least 30s, and doesn't excuse a stall of the whole cluster during the load", duration(&s.Recovery)},
		{"presets", "named groups of settings that hunts use to make rare events common (docs/STORES.md#presets): `settings` and `variables`, or a list " +
			"of such choices", presets{to: &s.Presets}},
		{"snapshot-after", "how many writes a member must miss, with the default settings, to need a snapshot; 0 = not known", integer(&s.SnapshotAfter)},
		{"events", "log lines that can trigger a hunt's faults, such as `log:installed.snapshot`, grouped by when they occur: `steady`, `election`, `restart`, or `catch-up`; a hunt also discovers some itself", events{to: &s.Events}},
		{"promises", "additional guarantees to check (docs/STORES.md#promises): " + strings.Join(history.Promises, ", "), wordList{&s.Promises, "promise", history.Promises}},
		{"simulate", "the Go packages that `--simulate` builds, as `go build` finds them in the file's directory; runs in real time also build them if `command` or `client` names a missing file below `{here}`", object{
			{"server", "replaces the first word of `command`", text{&s.Simulate.Server}},
			{"client", "replaces `client`", text{&s.Simulate.Client}},
			{"tags", "build tags of the server", vetted{wordList{&s.Simulate.Tags, "build tag", nil}, matching(tagForm, "a build tag of letters, digits, underscores, and dots")}},
			{"version", "version of the module that `server` belongs to, in place of the one in go.mod: `v2.10.22`, or a commit", vetted{text{&s.Simulate.Version}, matching(versionForm, "a version of a Go module, such as v2.10.22, or a commit")}},
		}},
	})
}

var (
	tagForm     = regexp.MustCompile(`^[\pL\pN_.]+$`)
	versionForm = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9_.+-]*$`)
)

// matching returns a check that a text has a form.
func matching(form *regexp.Regexp, expected string) func(string) error {
	return func(text string) error {
		if !form.MatchString(text) {
			return fmt.Errorf("expected %s, got %q", expected, text)
		}
		return nil
	}
}

func probeTable(p *target.Probe) object {
	return object{
		{"http", "path of an HTTP request that succeeds with a status of 200 to 299, on the clients' port or, as `{address.PORT}/path`, on another one", text{&p.HTTP}},
		{"command", "program that must exit with code 0", wordsOf{to: &p.Command}},
		{"contains", "text that the response or the output must contain", text{&p.Contains}},
	}
}

// wordsOf is a program with its arguments: a list of words, because no shell reads them.
type wordsOf struct {
	readOnly
	to *[]string
}

func (v wordsOf) read(p *parser, n *yaml.Node) {
	if n.Kind != yaml.SequenceNode || len(n.Content) == 0 {
		p.problem(n, p.inside()+" must be a list of words: [python3, \"{here}/server.py\", \"{port}\"]")
		return
	}
	*v.to = p.scalars(n, "word")
	if len(*v.to) > 0 && (*v.to)[0] == "" {
		p.problem(n, p.inside()+": the name of the program is empty")
	}
}

func (v wordsOf) form() string { return "list of words" }

// argumentsOf are the words after a program's name. There may be none.
type argumentsOf struct{ wordsOf }

func (v argumentsOf) read(p *parser, n *yaml.Node) {
	if n.Kind != yaml.SequenceNode {
		p.problem(n, p.inside()+" must be a list of words, without the program: [--id, \"{id}\", \"{data}\"]")
		return
	}
	*v.to = append([]string{}, p.scalars(n, "word")...) // nil would mean that the field isn't set
}

// storeSettings maps the names of settings to their values. Their order counts.
type storeSettings struct {
	readOnly
	to *[]target.Setting
}

func (v storeSettings) read(p *parser, n *yaml.Node) {
	*v.to = nil
	p.each(n, func(key, content *yaml.Node) {
		if !portForm.MatchString(key.Value) {
			p.problem(key, fmt.Sprintf("setting %q: expected a name of lower-case letters, digits, and dashes", key.Value))
		}
		p.enter(key.Value, content, func() {
			if content.Kind != yaml.SequenceNode || len(content.Content) == 0 {
				p.problem(content, p.inside()+" must be a list of values, with the default first: [8192, 20]")
				return
			}
			*v.to = append(*v.to, target.Setting{Name: key.Value, Values: p.scalars(content, "value")})
		})
	})
}

func (v storeSettings) form() string { return "lists of values by name" }

// portNames are the names of a member's ports, each with an optional number after an equals sign.
type portNames struct {
	wordList
	numbers *map[string]string
}

var portForm = regexp.MustCompile(`^[a-z0-9-]+$`)

func (v portNames) read(p *parser, n *yaml.Node) {
	before := len(p.problems)
	v.wordList.read(p, n)
	if len(p.problems) > before {
		return
	}
	if len(*v.to) == 0 {
		p.problem(n, p.inside()+" needs at least one name, for the clients' port")
	}
	numbers := map[string]string{}
	for i, entry := range *v.to {
		name, number, hasNumber := strings.Cut(entry, "=")
		name = strings.TrimSpace(name)
		if slices.Contains((*v.to)[:i], name) {
			p.problem(n, fmt.Sprintf("port %q is named twice", name))
		}
		(*v.to)[i] = name
		if hasNumber {
			numbers[name] = strings.TrimSpace(number)
			*v.numbers = numbers
		}
		if !portForm.MatchString(name) {
			p.problem(n, fmt.Sprintf("port %q: expected a name of lower-case letters, digits, and dashes, as in raft, cql=9042, or grpc=client+1000", name))
		}
	}
}

// namedTexts are texts by name, such as environment variables or headers.
type namedTexts struct{ texts }

func (v namedTexts) form() string { return "values by name" }

// textFiles are texts by the names of files.
type textFiles struct{ texts }

func (v textFiles) read(p *parser, n *yaml.Node) {
	v.texts.read(p, n)
	for name := range *v.to {
		base := strings.TrimPrefix(name, "{data}/")
		if !filepath.IsLocal(base) || base == "." || strings.ContainsAny(base, `/\`) {
			p.problem(n, fmt.Sprintf("file %q: expected a name without directories, or {data}/NAME", name))
		}
	}
}

func (v textFiles) form() string { return "contents by file name" }

// levels maps names of levels to what they guarantee. Their order counts.
type levels struct {
	readOnly
	to *[]target.Level
}

func (v levels) read(p *parser, n *yaml.Node) {
	*v.to = nil
	p.each(n, func(key, content *yaml.Node) {
		level := target.Level{Name: key.Value, Reads: target.Linearizable, Writes: target.Durable}
		p.enter(key.Value, content, func() {
			v.fields(&level).read(p, content)
			if level.Reads == target.Sequential && level.Writes == target.Lossy {
				p.problem(content, "sequential reads need durable writes, because a session can't read a write that was lost; use reads: stale")
			}
		})
		*v.to = append(*v.to, level)
	})
}

func (v levels) fields(l *target.Level) object {
	return object{
		{"reads", "what reads guarantee", choice{&l.Reads, []string{target.Linearizable, target.Sequential, target.Stale}}},
		{"writes", "what acknowledged writes guarantee", choice{&l.Writes, []string{target.Durable, target.Lossy}}},
	}
}

func (v levels) form() string { return "guarantees by name" }
