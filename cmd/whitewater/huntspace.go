package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/huntspace"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/search/hunt"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// searching has the flags that decide which scenarios a hunt tries.
type searching struct {
	cmd                  *cobra.Command
	flags                *overrides
	settings, fileSystem *word
	programs             *word
	corpus               *string
}

func addSearching(cmd *cobra.Command) *searching {
	s := &searching{cmd: cmd, flags: newOverrides(names())}
	s.flags.search = true
	s.flags.add(cmd, map[string]string{
		"target": "", "binary": "", "etcd": "", "net": "", "level": "", "checks": "",

		"upgrade-from":       "mostly test upgrades from this build: a Git revision, a version, a directory, or a target file",
		"node-arg":           "extra server flag, or a setting of a target file; may be repeated",
		"snapshot-count":     "number of log entries between snapshots; default: varies from run to run",
		"heartbeat-interval": "time between the leader's heartbeats; default: varies from run to run",
		"election-timeout":   "time without a heartbeat before an election; default: varies from run to run",
		"nodes":              "number of members; default: varies from run to run",
		"workload":           "workloads to choose from, separated by commas; default: all that the store supports",
		"nemesis":            "faults to choose from, separated by commas, or none; default: all that are possible",
		"seed":               "random seed; if a stored hunt has this seed, it is resumed",
	})
	s.flags.addAll(cmd, []runner.Flag{{Name: "rate", Path: "load.max-rate",
		Doc: "maximum total request rate of each run, such as 20/s; default: what the store can serve"}})
	s.settings = wordFlag(cmd, "settings", "", "varied = randomize the server's settings and lower its limits; default = keep its defaults, except where other flags override them", "varied", "default")
	s.fileSystem = wordFlag(cmd, "file-system", "", "file system whose crash semantics apply in a power failure; all = ext4 and XFS, and also posix if the target file promises it", "all", "ext4", "xfs", "posix")
	s.programs = wordFlag(cmd, "programs", "", "whether to run test programs and compare their responses (docs/PROGRAMS.md); none by default with --workload or --checks",
		hunt.AlsoPrograms, hunt.OnlyPrograms, noPrograms)
	s.corpus = cmd.Flags().String("corpus", "", "directory with your own scenarios for the hunt to mutate; the hunt also saves scenarios that cover rare code there; default: corpus/NAME under --store")
	return s
}

const noPrograms = "none"

// programShare returns the value for hunt.Space.Programs.
func (s *searching) programShare() (string, error) {
	flags, share := s.cmd.Flags(), s.programs.String()
	narrowed := flags.Changed("workload") || flags.Changed("checks")
	switch {
	case share == hunt.OnlyPrograms && narrowed:
		return "", usagef("--workload and --checks would have no effect with --programs only")
	case share == noPrograms, narrowed && !flags.Changed("programs"):
		return "", nil
	}
	return share, nil
}

// space returns what a hunt can draw for a store, and says what the machines don't allow.
func (s *searching) space(ctx context.Context, a *app, r *running, base *scenarios.Scenario, programs string, upgrades bool) (*hunt.Space, error) {
	if name := s.fileSystem.String(); name != "all" {
		base.Target.FileSystem = name
	}
	options := s.options()
	options.Programs, options.Upgrades = programs, upgrades
	space, gaps, err := huntspace.Of(ctx, r.Runner, base, options)
	a.announceUntested(r, gaps)
	if file := base.Target.Name; err == nil && scenarios.IsTargetFile(file) {
		fmt.Fprintf(a.unlessSilent(r), "to see what this target file allows: %s target validate %s\n", followup.Invocation(), escape.Shell(file))
	}
	return space, err
}

// options returns what the flags say about the space.
func (s *searching) options() huntspace.Options {
	flags := s.cmd.Flags()
	everyFault := flags.Lookup("nemesis").Value.(*overrideValue).list == "all" // which also names impossible ones
	return huntspace.Options{
		Corpus: *s.corpus, DefaultSettings: s.settings.String() == "default",
		Net: flags.Changed("net"), Nodes: flags.Changed("nodes"), Workloads: flags.Changed("workload"),
		Faults: flags.Changed("nemesis") && !everyFault, NamesPrograms: flags.Changed("programs"),
	}
}
