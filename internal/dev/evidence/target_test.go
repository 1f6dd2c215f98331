package evidence

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// targetChannel is a way in which evidence gets from the store of a target file to the checks.
type targetChannel struct {
	name   string
	fields string   // of target files, whose evidence it carries
	bug    string   // that only this channel shows
	lines  string   // of the target file, which open the channel
	faults string   // "" = a partition of n3
	load   string   // "" = reads and writes of registers
	passes []string // the losses with which a correct store must still pass
	losses []string // nil = the usual four
	cause  string   // matches the reason of a result that is no violation
}

const (
	settlingLine = "in the target file, and otherwise `"
	registers    = "workload: register, mix: { read: 1, write: 1 }"
	fullStatus   = "status: { send: GET /status, leader: leader, term: term, applied: applied, hash: hash }"
	partition    = "{ t: 4s, for: 4s, do: partition, target: n3 }"
	storm        = "{ t: 200ms, for: 1s, do: pause, target: n2 }, { t: 4s, for: 4s, do: partition, target: n3, storm: true }"
)

var fieldLosses = []string{missing, unfamiliar, misspelled}

var targetChannels = []targetChannel{
	{name: "writes", fields: "api client write ok not-leader doubtful", bug: "lost-write", passes: losses, cause: settlingLine},
	{
		name: "writes", fields: "delete", bug: "lost-write", lines: "delete: PUT /kv?key={key}", faults: storm, // which deletes some keys
		losses: []string{unfamiliar}, passes: losses, cause: settlingLine,
	},
	{
		name: "writes", fields: "cas conflict", bug: "lost-write", lines: "cas: PUT /kv?key={key}&if={expected} {value}",
		load: "workload: register, mix: { read: 2, write: 1, cas: 1 }", losses: []string{truncated, unfamiliar}, passes: losses, cause: settlingLine,
	},
	{
		name: "writes", fields: "append read-list", bug: "lost-write", load: "workload: list-append",
		lines:  "append: PUT /kv?key={key}&append {value}\nread-list: { send: 'GET /kv?key={key}', value: value }",
		losses: []string{missing, unfamiliar}, passes: losses, cause: settlingLine,
	},
	{name: "reads", fields: "read value encoding absent", bug: "foreign-value", passes: []string{missing, slow}, cause: settlingLine},
	{
		name: "reads", fields: "levels", bug: "foreign-value", lines: "levels: { usual: { reads: stale } }",
		passes: []string{missing, slow}, cause: settlingLine,
	},
	{
		name: "local-reads", fields: "local-read", bug: "replica-skips-writes", cause: "replica of n3|local-read",
		lines: `local-read: { send: "GET /local?key={key}", value: value }`,
	},
	{name: "status", fields: "status", bug: "replica-skips-writes", lines: fullStatus, cause: "status of n3"},
	{name: "status.hash", fields: "hash", bug: "replica-skips-writes", lines: fullStatus, losses: fieldLosses, cause: `status\.hash`},
	{name: "status.term", fields: "term", bug: "term-goes-back", lines: fullStatus, losses: fieldLosses, cause: `status\.term`},
	{name: "status.leader", fields: "leader id", bug: "stuck-follower", lines: fullStatus, losses: fieldLosses, cause: `status\.leader|leads`},
	{
		name: "status.leads", fields: "leads", bug: "stuck-follower", losses: []string{missing}, cause: `status\.leads`,
		lines: "status: { send: GET /status, leads: { field: leads }, term: term, applied: applied }",
	},
	{
		name: "status.applied", fields: "applied", bug: "stuck-follower", losses: append([]string{omitted}, fieldLosses...), cause: `status\.applied`,
		lines: "status: { send: GET /status, leader: leader, applied: applied }", passes: []string{omitted},
	},
	{
		name: "status.rev", fields: "rev", bug: "stuck-follower", losses: fieldLosses, cause: `status\.rev`,
		lines: "status: { send: GET /status, leader: leader, applied: applied, rev: rev }",
	},
	{name: "logs", bug: "crash", passes: losses, cause: "log"},
	{name: "faults", fields: "peers.each", bug: "stale-read", lines: fullStatus, cause: "partition|operations succeeded"},
	{
		name: "faults", fields: "snapshot transfer-leadership remove-member add-member add-learner members votes", // see TestIgnoredRequests
		bug: "stale-read", lines: fullStatus, faults: storm, losses: []string{slow}, cause: "storm|partition",
	},
}

func TestTargetFiles(t *testing.T) {
	t.Parallel()
	simulate := simulator(t)
	for _, c := range targetChannels {
		t.Run(c.name+"/intact", func(t *testing.T) {
			expectExit(t, simulate(t, c, "", ""), reports.ExitPass)
			expectExit(t, simulate(t, c, c.bug, ""), reports.ExitViolation)
		})
		if c.losses == nil {
			c.losses = losses
		}
		for _, loss := range c.losses {
			t.Run(c.name+"/"+loss, func(t *testing.T) {
				expectNoSilentPass(t, simulate(t, c, c.bug, loss), c.cause)
				correct := simulate(t, c, "", loss)
				expectNoFalseAlarm(t, correct)
				if slices.Contains(c.passes, loss) {
					expectExit(t, correct, reports.ExitPass)
				}
			})
		}
	}
}

// Waiting and retrying come before UNKNOWN.
func TestSlowEvidenceIsAwaited(t *testing.T) {
	t.Parallel()
	simulate := simulator(t)
	for _, c := range targetChannels {
		if c.name == "local-reads" || c.name == "faults" && c.faults == storm {
			expectExit(t, simulate(t, c, "", slow), reports.ExitPass)
			expectExit(t, simulate(t, c, c.bug, slow), reports.ExitViolation)
		}
	}
}

// A fault that the store acknowledges and ignores has tested nothing.
func TestIgnoredRequests(t *testing.T) {
	t.Parallel()
	simulate := simulator(t)
	for fault, request := range map[string]string{"move-leader": "transfer-leadership", "remove": "remove-member"} {
		c := targetChannel{
			lines:  "status: { send: GET /status, leader: leader, members: members, votes: { field: votes } }\n" + request + ": POST /ignored",
			faults: "{ t: 2s, for: 2s, target: follower, do: " + fault + " }",
		}
		expectNoSilentPass(t, simulate(t, c, "", ""), fault)
	}
}

const targetTemplate = `version: 1
name: store
nodes: 3
command: ["{here}/store", "-name={id}", "-address={address}", "-peers={peers}", "-bug=%s", "-channel=%s", "-loss=%s"]
peers: { each: "{peer.id}={peer.link}={peer.address}" }
election-timeout: 1s
simulate: { server: . }
api: http
read: { send: "GET /kv?key={key}", value: value }
write: PUT /kv?key={key} {value}
not-leader: not ready
%s
`

const scenarioTemplate = `version: 1
load: { %s, rate: 40/s, clients: 12, duration: 10s, warmup: 0s, timeout: 1s }
faults: { at: [%s] }
`

// simulator returns a function that runs the store in the folder store, with a bug and a loss on a channel. Both may be "".
func simulator(t *testing.T) func(t *testing.T, c targetChannel, bug, loss string) *reports.Summary {
	tier.Slow(t, "it builds a simulation")
	server, err := filepath.Abs("store")
	must(t, err)
	runners := map[bool]*runner.Runner{}
	for _, simulated := range []bool{false, true} {
		r := &runner.Runner{Root: t.TempDir(), Keep: harness.KeepNever, Generators: 1, Simulated: simulated}
		r.Simulator.Source = whitewater.Source()
		r.Amend = func(s *target.Store) { s.Folder = server }
		runners[simulated] = r
	}
	dir, files := t.TempDir(), 0
	write := func(t *testing.T, text string) string {
		files++
		path := filepath.Join(dir, fmt.Sprint(files, ".yaml"))
		must(t, os.WriteFile(path, []byte(text), 0o644))
		return path
	}
	return func(t *testing.T, c targetChannel, bug, loss string) *reports.Summary {
		t.Helper()
		field := regexp.MustCompile(`, ` + strings.TrimPrefix(c.name, "status.") + `: \w+`)
		switch loss {
		case misspelled:
			c.lines = field.ReplaceAllString(c.lines, "${0}x")
		case omitted:
			c.lines = field.ReplaceAllString(c.lines, "")
		}
		if !slices.Contains(losses, loss) {
			c.name = ""
		}
		leaks := c.name == "faults" && loss != slow // only in real time, because nothing can bypass a simulated network
		r := runners[!leaks]
		checked, err := r.Check(t.Context(), runner.Request{
			Name:    write(t, fmt.Sprintf(scenarioTemplate, cmp.Or(c.load, registers), cmp.Or(c.faults, partition))),
			Changes: []runner.Change{{Path: "target.name", Value: write(t, fmt.Sprintf(targetTemplate, bug, c.name, loss, c.lines))}},
			Adapt:   func(s *scenarios.Scenario) { s.Seed = 1 },
		})
		if _, ofMachine := errors.AsType[*cluster.EnvironmentError](err); ofMachine {
			tier.Needs(t, "simulations", err)
		}
		must(t, err)
		ready, err := r.Prepare(t.Context(), campaign.Job{Scenario: checked.Scenario})
		must(t, err)
		sum, err := ready.Run(t.Context(), runner.Watching{Recorded: func(*harness.Recorded, []history.Coverage) reports.Options { return reports.Options{} }})
		must(t, err)
		return sum
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
