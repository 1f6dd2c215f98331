// Package followup keeps what it takes to repeat a run, and writes the commands that may follow one.
package followup

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/machine/platform"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/jsonfile"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// machineFile is what a run's reports say of the program and the machine: judging it again needs it too.
const machineFile = "env.json"

// Record is the content of machineFile.
type Record struct {
	Build  Build          `json:"build"`
	System []summary.Pair `json:"system"`
	// Experiment is the same in all runs of one command: the ID of the first that ended. Runs of 0.7.0 and earlier have none.
	Experiment string `json:"experiment,omitempty"`
	// Elsewhere are the flags that reach the cluster, if that existed before; nothing secret.
	Elsewhere string `json:"elsewhere,omitempty"`
	// Etcdctl is etcdctl with the flags that reach that cluster.
	Etcdctl string `json:"etcdctl,omitempty"`
	Placement
	// Generators is the number of processes that sent the load, if there were several.
	Generators int `json:"generators,omitempty"`
	// TracedServer says that the server was traced, so a replay can't halt it.
	TracedServer bool `json:"traced_server,omitempty"`
	// Notes say what of the command line, the environment, or the scenario's file had no effect.
	Notes []string `json:"notes,omitempty"`
	// Remarks say how a command of etcd's benchmark was translated. They need no action.
	Remarks []string `json:"remarks,omitempty"`
	// Gaps says what was left out because of the store or the machine. Untested has the same as text, which is all that older runs have.
	Gaps     []history.Coverage `json:"gaps,omitempty"`
	Untested []string           `json:"untested,omitempty"`
}

// Write stores what the program and the machine are, and the script that does the run again.
func Write(run *store.Run, m Record) (Record, error) {
	m.Hosts, m.System, m.Untested = Absolute(m.Hosts), system(), capability.Lines(m.Gaps)
	if err := jsonfile.Write(run.Write, machineFile, m); err != nil {
		return m, err
	}
	script := fmt.Sprintf(reproScript, m.Options()+generatorsOption(m.Generators))
	if m.Elsewhere != "" {
		script = fmt.Sprintf(reproElsewhere, harness.ScenarioFile, m.Elsewhere+generatorsOption(m.Generators))
	}
	return m, run.Write("repro.sh", []byte(script))
}

const (
	reproScript = `#!/bin/sh
# Does this run again: the same scenario, seed and schedule.
exec whitewater replay "$(dirname "$0")"%s "$@"
`
	reproElsewhere = `#!/bin/sh
# Does this run again: the same scenario and seed, on the same cluster.
exec whitewater bench "$(dirname "$0")/%s" %s "$@"
`
)

// Read is what a stored run's machineFile says; nothing, if it has none.
func Read(run *store.Run) (m Record) {
	if data, err := run.Read(machineFile); err == nil {
		_ = json.Unmarshal(data, &m) // an older run's may lack what this program would like to know
	}
	m.Gaps = capability.WithLines(m.Gaps, m.Untested)
	return m
}

// Reproduce is what the reports say of doing a run again.
func (m Record) Reproduce(run *store.Run, s *scenarios.Scenario, schedule string) summary.Reproduce {
	commands := m.commands(run, s)
	if run.Bare() {
		return summary.Reproduce{Commands: commands}
	}
	return summary.Reproduce{
		Command: commands.Replay, Commands: commands, File: harness.ScenarioFile, Scenario: string(s.YAML()), Schedule: schedule,
		Versions: []summary.Pair{
			{Name: "whitewater", Value: strings.TrimSpace(m.Build.Whitewater + " " + m.Build.Commit)},
			{Name: "porcupine", Value: m.Build.Porcupine}, {Name: "go", Value: m.Build.Go},
		},
		Env: m.System,
	}
}

// system is the machine in a few words.
func system() []summary.Pair {
	pairs := []summary.Pair{
		{Name: "platform", Value: platform.Name + "/" + runtime.GOARCH},
		{Name: "processors", Value: fmt.Sprint(runtime.NumCPU())},
	}
	if model := processorModel(); model != "" {
		pairs = append(pairs, summary.Pair{Name: "cpu", Value: model})
	}
	if data, err := platform.ReadProc("sys/kernel/osrelease"); err == nil {
		pairs = append(pairs, summary.Pair{Name: "kernel", Value: strings.TrimSpace(string(data))})
	}
	if name, err := os.Hostname(); err == nil {
		pairs = append(pairs, summary.Pair{Name: "host", Value: name})
	}
	return pairs
}

// processorModel returns the name of the machine's CPUs, or "" if the system doesn't show it.
func processorModel() string {
	data, _ := platform.ReadProc("cpuinfo") // only Linux has it
	for line := range strings.Lines(string(data)) {
		if name, model, _ := strings.Cut(line, ":"); strings.TrimSpace(name) == "model name" {
			return strings.TrimSpace(model)
		}
	}
	return ""
}

// Placement are the flags that say where members run. Without any of them, that's on this machine.
type Placement struct {
	Hosts     string `json:"hosts,omitempty"` // file with machines
	Kube      string `json:"kube,omitempty"`  // context
	Namespace string `json:"namespace,omitempty"`
	Image     string `json:"image,omitempty"`
}

// Options are the flags, each with a space before it.
func (p Placement) Options() (text string) {
	for _, flag := range []struct{ name, value string }{{"hosts", p.Hosts}, {"kube", p.Kube}, {"namespace", p.Namespace}, {"image", p.Image}} {
		if flag.value != "" {
			text += " --" + flag.name + " " + escape.Shell(flag.value)
		}
	}
	return text
}

// Build is what this program was made of.
type Build struct {
	Whitewater string `json:"whitewater"`
	Commit     string `json:"commit,omitempty"`
	Modified   bool   `json:"modified,omitempty"`
	Go         string `json:"go"`
	Platform   string `json:"platform"`
	Etcd       string `json:"etcd"`
	Porcupine  string `json:"porcupine,omitempty"`
	Scenario   int    `json:"scenario_format"`
}

// Absolute is a file's path for calls from other folders; "" = no file.
func Absolute(path string) string {
	if whole, err := filepath.Abs(path); err == nil && path != "" {
		return whole
	}
	return path
}
