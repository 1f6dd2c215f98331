package target

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/stores/compose"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/maelstrom"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
)

// filler replaces the placeholders of one member's texts, and keeps the first error.
type filler struct {
	full  func(text string) string
	wrong error
}

func (r *system) fillerFor(ctx context.Context, m *members.Member, b *equipment, of *addresses) *filler {
	f, a := &filler{}, of.ofBuild(b.Store, b.settings)
	f.full = func(text string) string {
		if f.wrong == nil && text == b.Command[0] && b.Built.Server != "" {
			text, f.wrong = m.Machine.Install(ctx, b.Built.Server)
			return text
		}
		if f.wrong == nil {
			text, f.wrong = expand(text, func(name string) (string, error) { return a.value(a.placeOf(m.ID()), name) })
		}
		if f.wrong == nil {
			text, f.wrong = r.install(ctx, m.Machine, b.Folder, text)
		}
		return text
	}
	return f
}

// prepare gives a member its command, its files, and its probes.
func (r *system) prepare(ctx context.Context, m *members.Member, at *place) error {
	p := &prober{member: m, address: at.ports[r.Ports[0]], assertions: r.followAssertions(m), turn: make(chan struct{}, 1)}
	for place, store := range r.EachBuild() {
		b, err := r.equipmentOf(ctx, m, store, place)
		if err != nil {
			return fmt.Errorf("prepare %s: %w", m.Name, err)
		}
		p.builds = append(p.builds, b)
	}
	r.equip(p, 0)
	texts := r.fillerFor(ctx, m, p.build(), &r.addresses)
	if r.Setup != nil && len(r.probes) == 0 && !hasData(m.Dir) {
		r.setup = Probe{Command: r.Setup}.with(texts.full)
	}
	r.probes[at.id], p.ownEnv = p, m.Env
	if texts.wrong != nil {
		return fmt.Errorf("prepare %s: %w", m.Name, texts.wrong)
	}
	err := os.MkdirAll(filepath.Join(m.Dir, machine.Data), 0o755)
	if err == nil {
		err = m.Machine.Send(ctx, filepath.Join(m.Name, machine.Data))
	}
	if err != nil {
		return members.Environment("prepare "+m.Name, err)
	}
	args, err := r.configure(ctx, p, &r.addresses, withoutData)
	if err != nil {
		return err
	}
	m.SetArgs(args.first)
	return nil
}

// equipmentOf returns what a member has of a build. It replaces the placeholders of all the build's texts once, which opens their links and
// installs their files, so that an upgrade needn't.
func (r *system) equipmentOf(ctx context.Context, m *members.Member, store *Store, place int) (*equipment, error) {
	b := &equipment{Store: store, place: place, settings: r.settingsFor(store)}
	texts := r.fillerFor(ctx, m, b, &r.addresses)
	b.path, b.ready, b.leader = texts.full(b.Command[0]), b.Ready.with(texts.full), b.Leader.with(texts.full)
	if place > 0 {
		for _, words := range [][]string{b.Command, b.FirstArgs, b.JoinArgs, b.RestartArgs, sortedValues(b.Env), sortedValues(b.Files)} {
			for _, word := range words {
				texts.full(word)
			}
		}
	}
	if s := b.service(m.ID()); s != nil {
		b.placement = &compose.Placement{Service: s, Dir: m.Dir}
	}
	if texts.wrong != nil {
		return nil, texts.wrong
	}
	var err error
	b.path, err = programOf(ctx, m, b)
	return b, err
}

func sortedValues(texts map[string]string) []string { return slices.Sorted(maps.Values(texts)) }

// programOf returns what starts a member of a build: Maelstrom's bridge, the launcher of its container, or else its command.
func programOf(ctx context.Context, m *members.Member, b *equipment) (string, error) {
	switch {
	case b.Compose != nil:
		launcher, err := b.launcher(b.service(m.ID()))
		if err != nil {
			return "", err
		}
		return launcher[0], nil
	case b.Described.Is(described.Maelstrom):
		bridge, err := maelstrom.Program()
		if err != nil {
			return "", err
		}
		return m.Machine.Install(ctx, bridge)
	}
	return b.path, nil
}

// dataState says whether a member that is configured starts anew.
type dataState bool

const (
	withoutData dataState = false
	keepingData dataState = true
)

// stacksInCrashes are the variables with which Python, Rust, and UBSan print a stack when they fail. Crashes are told apart by it.
var stacksInCrashes = map[string]string{"PYTHONFAULTHANDLER": "1", "RUST_BACKTRACE": "1", "UBSAN_OPTIONS": "print_stacktrace=1"}

// configure gives a member the environment and the files of its build, and returns its arguments.
func (r *system) configure(ctx context.Context, p *prober, a *addresses, data dataState) (arguments, error) {
	m, b := p.member, p.build()
	p.configuredFor = a
	texts := r.fillerFor(ctx, m, b, a)
	args := r.argumentsOf(b.Store, m.ID() == a.all[0].id, texts.full)
	if b.Compose != nil {
		return r.configureContainer(ctx, p, args, texts, data)
	}
	if b.Described.Is(described.Maelstrom) {
		args.prepend(texts.full(b.Command[0]))
	}
	shown := &members.Member{Machine: m.Machine, Command: machine.Command{Name: m.Name, Path: b.path, Args: args.first, Env: slices.Clone(p.ownEnv)}}
	if p.rejoins.Load() > 0 {
		shown.Args = args.join
	}
	for _, name := range slices.Sorted(maps.Keys(stacksInCrashes)) {
		if _, own := b.Env[name]; !own && b.Simulate.Server == "" { // a server in Go always prints its stacks
			shown.Env = append(shown.Env, name+"="+stacksInCrashes[name])
		}
	}
	for _, name := range slices.Sorted(maps.Keys(b.Env)) {
		shown.Env = append(shown.Env, name+"="+texts.full(b.Env[name]))
	}
	files := map[string]string{"args": r.redactor.Redact(secrets.Values(b.Secrets).InScript(shown.Script()))}
	for name, text := range b.Files {
		files[name] = texts.full(text)
	}
	if texts.wrong != nil {
		return args, fmt.Errorf("prepare %s: %w", m.Name, texts.wrong)
	}
	for i, variable := range shown.Env {
		shown.Env[i] = secrets.Values(b.Secrets).Fill(variable)
	}
	m.SetEnv(shown.Env)
	p.restartArgs = args.restart
	return args, r.writeFiles(ctx, p, files, data)
}
