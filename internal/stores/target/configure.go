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

func (r *system) fillerFor(ctx context.Context, m *members.Member, a *addresses) *filler {
	f := &filler{}
	f.full = func(text string) string {
		if f.wrong == nil && text == r.Command[0] && r.Built.Server != "" {
			text, f.wrong = m.Machine.Install(ctx, r.Built.Server)
			return text
		}
		if f.wrong == nil {
			text, f.wrong = expand(text, func(name string) (string, error) { return a.value(a.placeOf(m.ID()), name) })
		}
		if f.wrong == nil {
			text, f.wrong = r.install(ctx, m.Machine, text)
		}
		return text
	}
	return f
}

// prepare gives a member its command, its files, and its probes.
func (r *system) prepare(ctx context.Context, m *members.Member, at *place) error {
	texts := r.fillerFor(ctx, m, &r.addresses)
	m.Path = texts.full(r.Command[0])
	if r.Described.Is(described.Maelstrom) && texts.wrong == nil {
		if m.Path, texts.wrong = maelstrom.Program(); texts.wrong == nil {
			m.Path, texts.wrong = m.Machine.Install(ctx, m.Path)
		}
	}
	if r.Compose != nil && texts.wrong == nil {
		texts.wrong = r.useLauncher(m)
	}
	if r.Setup != nil && len(r.probes) == 0 && !hasData(m.Dir) {
		r.setup = Probe{Command: r.Setup}.with(texts.full)
	}
	p := &prober{
		member: m, address: at.ports[r.Ports[0]], ready: r.Ready.with(texts.full), leader: r.Leader.with(texts.full),
		assertions: r.followAssertions(m), turn: make(chan struct{}, 1),
	}
	if s := r.service(at.id); s != nil {
		p.placement = &compose.Placement{Service: s, Dir: m.Dir}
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
	args, err := r.configure(ctx, p, &r.addresses)
	if err != nil {
		return err
	}
	m.SetArgs(args.first)
	return nil
}

// stacksInCrashes are the variables with which Python, Rust, and UBSan print a stack when they fail. Crashes are told apart by it.
var stacksInCrashes = map[string]string{"PYTHONFAULTHANDLER": "1", "RUST_BACKTRACE": "1", "UBSAN_OPTIONS": "print_stacktrace=1"}

// configure gives a member that has no data its environment and its files, and returns its arguments.
func (r *system) configure(ctx context.Context, p *prober, a *addresses) (arguments, error) {
	m := p.member
	texts := r.fillerFor(ctx, m, a)
	args := r.argumentsOf(m.ID() == a.all[0].id, texts.full)
	if r.Compose != nil {
		return r.configureContainer(ctx, p, args, texts)
	}
	if r.Described.Is(described.Maelstrom) {
		args.prepend(texts.full(r.Command[0]))
	}
	shown := &members.Member{Machine: m.Machine, Command: machine.Command{Name: m.Name, Path: m.Path, Args: args.first, Env: slices.Clone(p.ownEnv)}}
	if p.rejoins.Load() > 0 {
		shown.Args = args.join
	}
	for _, name := range slices.Sorted(maps.Keys(stacksInCrashes)) {
		if _, own := r.Env[name]; !own && r.Simulate.Server == "" { // a server in Go always prints its stacks
			shown.Env = append(shown.Env, name+"="+stacksInCrashes[name])
		}
	}
	for _, name := range slices.Sorted(maps.Keys(r.Env)) {
		shown.Env = append(shown.Env, name+"="+texts.full(r.Env[name]))
	}
	files := map[string]string{"args": r.redactor.Redact(secrets.Values(r.Secrets).InScript(shown.Script()))}
	for name, text := range r.Files {
		files[name] = texts.full(text)
	}
	if texts.wrong != nil {
		return args, fmt.Errorf("prepare %s: %w", m.Name, texts.wrong)
	}
	for i, variable := range shown.Env {
		shown.Env[i] = secrets.Values(r.Secrets).Fill(variable)
	}
	m.SetEnv(shown.Env)
	p.restartArgs = args.restart
	return args, r.writeFiles(ctx, m, files)
}
