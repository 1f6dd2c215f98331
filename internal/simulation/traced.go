package simulation

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/machine/probes"
	"github.com/whitewater-kv/whitewater/internal/simulation/inside"
	"github.com/whitewater-kv/whitewater/internal/simulation/simulated"
	"github.com/whitewater-kv/whitewater/internal/simulation/tracer"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/maelstrom"
	"github.com/whitewater-kv/whitewater/internal/stores/releases"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// tracerSource takes the place of each program that isn't built from source.
var tracerSource = source{title: "the system call tracer", own: "./cmd/whitewater/simulated/tracer", tracer: true}

const (
	// commandName is the name of the tracer that runs the other commands of a target file. It takes a whole command as its arguments.
	commandName = "command"
	// spinLimit is far more than a compiler or a key generator needs between two system calls.
	spinLimit = 10 * time.Second
	// tracedBytes is the further memory that each traced member may have. A JVM takes that much before it collects garbage in earnest.
	tracedBytes = 1 << 30
	// realCPUIDVariable lets tests and maintainers see what happens on a processor that can't trap CPUID.
	realCPUIDVariable = "WHITEWATER_REAL_CPUID"
)

// tracing is what a run with traced programs has in addition.
type tracing struct {
	config tracer.Config
	host   tracer.Host
	memory int64         // in bytes, that the members may have beyond the usual limits
	report tracer.Report // after the run
	// inexact says why a seed may not repeat its run; "" = the determinism check has passed.
	inexact string
}

// needsSource is the error of a feature that looks inside the server.
func needsSource(what string) error {
	return impossible(what, "it needs a server that is built from Go source, with simulate.server in the target file, or --etcd")
}

// checkTracedServer returns why a scenario can't have a traced server, or nil.
func checkTracedServer(s *scenarios.Scenario) error {
	t := &s.Timing
	switch {
	case s.Checker.Leaks:
		return needsSource("the leaks check")
	case t.Races || t.Branch.Races || len(t.Holds) > 0:
		return needsSource("the search for data races")
	case len(t.Slow)+len(t.Branch.Slow) > 0:
		return needsSource("timing.slow")
	case t.Trace:
		return needsSource("timing.trace")
	case len(s.Target.Variables) > 0:
		return needsSource("target.variables")
	case traits.Of(s.Target.Name).Has(traits.Described) && s.Target.Binary != "":
		return needsSource("binary " + s.Target.Binary)
	}
	return nil
}

// planTracing returns nil if a run has no traced program.
func (s *Simulator) planTracing(cfg Config) (*tracing, error) {
	traced := fit.TracedOf(cfg.Scenario, cfg.Target)
	switch {
	case !traced.Any():
		return nil, nil
	case s.Workers != nil:
		return nil, impossible("a traced program on other machines", "it depends on this machine's files")
	case traced.Server && cfg.Halt != nil:
		return nil, needsSource("a halt")
	case traced.Server && s.counts(cfg.Scenario):
		return nil, needsSource("counting work")
	}
	if lack, ok := errors.AsType[*capability.Lack](probes.Tracing()); ok {
		return nil, &cluster.EnvironmentError{Doing: "simulate", Err: errors.New("programs can't be traced: " + lack.Reason), Hint: lack.Remedy}
	}
	commands, err := tracedCommands(cfg, traced)
	if err != nil {
		return nil, err
	}
	t := &tracing{config: newTracerConfig(commands), memory: int64(cfg.Scenario.Target.Nodes) * tracedBytes}
	mentioned, directory := fmt.Sprintln(commands, t.config.Env), ""
	if cfg.Target != nil {
		directory = cfg.Target.OwnBuild().Folder
		for _, store := range cfg.Target.EachBuild() {
			mentioned += strings.Join(append(store.Named(), store.Folder, string(store.Source), store.Command[0]), "\n") + "\n"
		}
	}
	t.config.SharedTemp, t.host = tempEntriesIn(mentioned), tracer.ThisHost(directory, &t.config)
	t.host.OtherDirectories = otherFolders(cfg.Target)
	t.config.Links = slices.Sorted(maps.Keys(t.host.OtherDirectories))
	return t, nil
}

func newTracerConfig(commands map[string][]string) tracer.Config {
	return tracer.Config{
		Commands: commands, SpinLimit: spinLimit, RealCPUID: os.Getenv(realCPUIDVariable) != "",
		ConductorEnv: append([]string{"HOME=/"}, simulated.RuntimeEnv...),
		// Python's cache files would make the second run differ from the first. With two processors, Go's sweeper spins on a preempted thread.
		Env: []string{"PATH=" + os.Getenv("PATH"), "HOME=" + os.Getenv("HOME"), "PYTHONDONTWRITEBYTECODE=1", "GOMAXPROCS=1"},
	}
}

// tracedCommands returns tracer.Config.Commands. The server of a target file has none, because its command can have placeholders.
func tracedCommands(cfg Config, traced fit.Traced) (map[string][]string, error) {
	if cfg.Target == nil {
		return etcdCommands(cfg.Scenario.Target.Binary)
	}
	commands := map[string][]string{}
	if cfg.Target.Described.Is(described.Maelstrom) {
		bridge, err := maelstrom.Program()
		if err != nil {
			return nil, err
		}
		commands[inside.Server] = []string{bridge}
	}
	if traced.Client {
		command, err := (&target.Store{Client: cfg.Target.Client, Folder: clientFolder(cfg.Target)}).ClientCommand()
		if err != nil {
			return nil, err
		}
		client := fit.ShellClient(cmp.Or(cfg.Scenario.Target.Client, command))
		commands[inside.Client] = append([]string{client.Path}, client.Args...)
	}
	return commands, nil
}

// etcdCommands returns an etcd binary, and the tool beside it that restores snapshots.
func etcdCommands(binary string) (map[string][]string, error) {
	server, err := exec.LookPath(binary)
	if err == nil {
		server, err = filepath.Abs(server)
	}
	if err != nil {
		return nil, &cluster.EnvironmentError{Doing: "simulate " + binary, Err: err, Hint: "give an etcd server, or the directory of a checkout"}
	}
	tool := string(restorerBeside(server))
	return map[string][]string{inside.Server: {server}, tool: {filepath.Join(filepath.Dir(server), tool)}}, nil
}

func restorerBeside(binary string) releases.Program {
	server, _ := exec.LookPath(binary) // etcdCommands reports a missing one
	if _, err := os.Stat(filepath.Join(filepath.Dir(server), string(releases.Etcdutl))); err == nil {
		return releases.Etcdutl
	}
	return releases.Etcdctl
}

// tempEntriesIn returns the entries of the host's temporary directories that a text mentions.
func tempEntriesIn(text string) (shared []string) {
	for _, dir := range tracer.TempDirs {
		entries, _ := os.ReadDir(dir) // not every machine has all of them
		for _, entry := range entries {
			name := path.Join(dir, entry.Name())
			if strings.Contains(text, name) && regexp.MustCompile(regexp.QuoteMeta(name)+`([^\w.{-]|$)`).MatchString(text) {
				shared = append(shared, name)
			}
		}
	}
	return shared
}

// redirectCommands has a store start the programs of the simulation. name is that of its server among them.
func redirectCommands(s *target.Store, name string, isTraced bool) {
	program := s.Command[0]
	server := []string{path.Join(inside.Programs, name)}
	if isTraced {
		server = append(server, program)
	}
	for _, command := range []*[]string{&s.Ready.Command, &s.Leader.Command, &s.Setup, &s.Join.Command} {
		switch {
		case len(*command) == 0:
		case (*command)[0] == program:
			*command = slices.Concat(server, (*command)[1:])
		default:
			*command = slices.Concat([]string{path.Join(inside.Programs, commandName)}, *command)
		}
	}
	if s.Described.Is(described.Maelstrom) { // the traced bridge starts the command
		return
	}
	s.Command = slices.Concat(server, s.Command[1:])
	for _, args := range []*[]string{&s.FirstArgs, &s.JoinArgs, &s.RestartArgs} {
		if *args != nil && isTraced {
			*args = slices.Concat([]string{program}, *args)
		}
	}
}

// collect reads the tracers' reports after a run, and returns their problem, or nil.
func (t *tracing) collect(stage string) error {
	t.report = tracer.ReadReports(stage + tracer.ReportsDir)
	t.host = t.host.WithFiles(t.report.Inputs)
	if t.report.Problem == "" {
		return nil
	}
	return errorOf(&simulated.Problem{Process: t.report.Process, What: t.report.Problem, Hint: t.report.Hint})
}
