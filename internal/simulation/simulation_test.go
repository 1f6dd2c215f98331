package simulation

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/platform"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

func TestCheck(t *testing.T) {
	tier.Needs(t, "simulations", checkPlatform(platform.Name, runtime.GOARCH))
	goStore := target.Store{Name: "mine", Command: []string{"{here}/server"}, Simulate: target.Packages{Server: ".", Client: "./client"}}
	withSetup, withOwnSetup := goStore, goStore
	withSetup.Setup, withOwnSetup.Setup = []string{"curl"}, []string{"{here}/server", "init"}
	for _, c := range []struct {
		scenario string
		store    *target.Store
		want     string // "" = it is possible
	}{
		{scenario: "faults: {random: [kill, power-loss, disk, clock, lose, upgrade, replace]}"},
		{scenario: "faults: {random: [kill, packets]}", want: "the packets fault can't be simulated: only the kernel"},
		{scenario: "faults: {at: [{t: 1s, for: 1s, do: limit}]}", want: "the limit fault can't be simulated"},
		{scenario: "claims: ['leader_gap.max < 3s', checks]"},
		{scenario: "claims: ['read.p99.9 < 25ms']", want: `the claim "read.p99.9 < 25ms" can't be simulated`},
		{scenario: "claims: ['all.rate > 100/s']", want: "speed can't be measured"},
		{scenario: "target: {binary: simulation.go}"},
		{scenario: "target: {binary: simulation.go}\nchecker: {leaks: true}", want: "the leaks check can't be simulated: it needs a server that is built from Go"},
		{scenario: "target: {binary: .}"},
		{scenario: "target: {client: clientv3}", want: "client clientv3 can't be simulated"},
		{store: &goStore},
		{store: &withOwnSetup},
		{store: &withSetup},
		{store: &target.Store{Name: "redis"}, want: "redis can't be simulated: its target file has no command"},
		{store: &target.Store{Name: "redis", Command: []string{"redis-server"}}},
		{scenario: "target: {name: t.yaml, net: true}", store: &goStore},
	} {
		s, err := scenarios.Parse("s.yaml", []byte("version: 1\n"+c.scenario), scenarios.Names{})
		if err != nil {
			t.Fatal(err)
		}
		err = Check(s, c.store)
		if errors.Is(err, ErrImpossible) != (c.want != "") || !strings.Contains(fmt.Sprint(err), c.want) || c.want == "" && err != nil {
			t.Errorf("%q: got %v, want %q", c.scenario, err, c.want)
		}
	}
}

func TestOtherPlatform(t *testing.T) {
	if err := checkPlatform("darwin", "arm64"); err == nil || !strings.Contains(err.Error(), "it needs linux/amd64, and this is darwin/arm64") {
		t.Errorf("got %v", err)
	}
}

// Neither the place of a checkout nor what is only said about a run gets into the simulation.
func TestEssence(t *testing.T) {
	one, other := scenarios.Default(), scenarios.Default()
	other.Doc, other.Expect, other.Target.Binary = "words", scenarios.Violation, "/home/me/etcd"
	other.Claims = []scenarios.Claim{{Expr: "checks"}}
	if a, b := essence(one).YAML(), essence(other).YAML(); string(a) != string(b) {
		t.Errorf("they differ:\n%s\n%s", a, b)
	}
	if other.Load.Rate++; string(essence(one).YAML()) == string(essence(other).YAML()) {
		t.Error("the rate got lost")
	}
}

func TestSources(t *testing.T) {
	s := scenarios.Default()
	s.Target.Etcd, s.Target.Upgrades = "3.4.25", []string{"3.5.1"}
	all, err := sourcesOf(Config{Scenario: s, EtcdBuilds: []scenarios.Target{{Etcd: "3.5.1"}}}, nemesis.Schedule{{Fault: "restore"}})
	var got []string
	for _, from := range all {
		got = append(got, from.as+": "+from.title)
	}
	want := []string{"server: etcd 3.4.25", "harness: Whitewater's harness", "etcd-3.5.1: etcd 3.5.1", "etcdctl: etcdctl 3.4.25"}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestChanges(t *testing.T) {
	made := func(goVersion, job, harness, server string) record {
		return record{Go: goVersion, Job: job, Programs: map[string]program{harnessName: {Sum: harness}, "server": {Title: "etcd in .", Sum: server}}}
	}
	was := made("go1.26.1", "j", "h", "s")
	for want, is := range map[string]record{
		"": was,
		"the run was built with go1.26.1, and this is go1.26.2 (set GOTOOLCHAIN=go1.26.1)": made("go1.26.2", "j", "H", "S"),
		"the scenario, its seed, or the target file has changed":                           made("go1.26.1", "J", "h", "s"),
		"the run was recorded by a different Whitewater build; etcd in . has changed":      made("go1.26.1", "j", "H", "S"),
	} {
		if got := strings.Join(was.changes(is), "; "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestFirstDifference(t *testing.T) {
	stored := func(lines ...string) *store.Run {
		run, err := store.Create(t.TempDir(), "s", history.Meta{})
		if err != nil {
			t.Fatal(err)
		}
		defer run.Finish()
		file, err := run.Pack(store.HistoryFile + ".new")
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintln(file, strings.Join(lines, "\n"))
		if err := errors.Join(file.Close(), os.Rename(run.File(store.HistoryFile+".new"), run.File(store.HistoryFile))); err != nil {
			t.Fatal(err)
		}
		return run
	}
	was := stored("a", "b")
	for want, is := range map[string]*store.Run{
		"<nil>": stored("a", "b"), "&{2 b\n c\n}": stored("a", "c"), "&{2 b\n }": stored("a"), "&{3  c\n}": stored("a", "b", "c"),
	} {
		if d, err := FirstDifference(was, is); err != nil || fmt.Sprint(d) != want {
			t.Errorf("got %q, %v; want %q", fmt.Sprint(d), err, want)
		}
	}
}
