package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// trials has a value for each flag, by its name or by "COMMAND --NAME". After " with " come the flags that it needs: without them, it must
// be refused. After " beside " come flags that only make its effect visible. $OUT is an empty directory, and $IN has files and stored runs.
var trials = map[string]string{
	// The cluster
	"target": "memkv", "binary": "/bin/server", "etcd": "3.5.21", "nodes": "5", "tls": "true", "auth-token": "jwt", "heartbeat-interval": "50ms",
	"election-timeout": "2s", "snapshot-count": "50", "vary": "true", "unsafe-no-fsync": "true", "assertions": "true", "node-arg": "a=1",
	"client": "clientv3", "front": "gateway", "direct": "true", "bench --direct": "false", "claims --heartbeat-interval": "70ms", "net": "true", "level": "fast",
	"upgrades": "3.6.8", "upgrade-from": "3.6.8", "from": "$IN/none.db", "reveal": "true",
	"hosts": "hosts.yaml", "kube": "staging", "namespace": "tests", "image": "busybox", "pods": "2", "generators": "2", "simulate": "true",
	// The load
	"workload": "kv", "mix": "read=1,write=1", "rate": "77/s", "stage": "1s:10/s", "arrival": "constant", "bench --arrival": "poisson",
	"clients": "7", "conns": "2", "duration": "40s", "warmup": "7s", "total": "100", "timeout": "7s",
	"consistency": "s", "judge": "serializable", "live-keys": "7", "ops-per-key": "7", "key-size": "70", "val-size": "70", "target-leader": "true",
	"key-space-size": "7 with --workload=puts", "sequential-keys": "true with --workload=puts", "ttl": "7s with --workload=lease",
	"hold": "7s with --workload=lock", "limit": "7 with --workload=ranges", "rw-ratio": "7 with --workload=txn-mixed", "txn-ops": "7 with --workload=stm",
	"failover": "true", "max-rate": "20/s with --no-claims", "bisect --max-rate": "20/s", "hunt --rate": "10/s", "porcupine": "only",
	"watchers": "7 with --workload=watch-latency",
	"streams":  "2 with --workload=watch-latency --watchers=4", "events": "3 with --workload=watch-get",
	"distribution": "zipf with --workload=puts", "txn-wr-percent": "50 with --workload=stm",
	"maelstrom":    "$IN/none",
	"compressible": "true", "first-page": "true with --workload=ranges",
	"count-only": "true with --workload=ranges", "keys-only": "true with --workload=pages", "locks": "1 with --workload=lock",
	"fill": "1MB", "fill-sizes": "512 with --fill=1MB", "fill-versions": "2 with --fill=1MB", "load": "s", "find-max": "true",
	// Faults
	"file-system": "xfs with --nemesis=power-loss", "nemesis": "kill", "overtime": "7s", "fault": "kill@1s+1s", "nemesis-interval": "7s with --nemesis=kill", "nemesis-hold": "1s with --nemesis=kill",
	// An existing cluster, which nothing connects to here
	"endpoints": "127.0.0.1:1 with " + writing, "allow-writes": "true with --workload=puts --endpoints=127.0.0.1:1",
	"prefix": "app/ with --workload=reads", "bench --prefix": "app/ with --workload=reads --endpoints=127.0.0.1:1",
	"quota": "1GiB with " + onExisting, "insecure-skip-tls-verify": "true with " + onExisting, "user": "me:secret with " + onExisting,
	"cacert": "$IN/none.pem", "cert": "$IN/none.pem", "key": "$IN/none.pem", "password": "secret", "password-file": "$IN/none",
	// Checks
	"seed": "7777777", "expect": "violation", "checks": "durable", "checker-timeout": "7s", "checker-memory": "7GiB", "evidence": "false", "strict": "true",
	"accepted": "known", "lifetimes": "true", "power-cuts": "true", "claim": "leader_changes<7", "no-claims": "true", "allow": "unknown", "stream": "true",
	"stop-on-violation": "true", "stop-grace": "7s with --stop-on-violation", "stop-on-missed-claim": "true",
	"failed-cas": "differed", "initial": "0", "order": "time",
	// Several runs
	"bench --base": "3.6.4", "bench --tolerance": "7% with --base=3.6.4",
	"repeat": "2", "until-fail": "true", "budget": "1ns", "runs": "2", "shard": "1/2", "interleave": "true", "list": "true",
	"axis": "load.timeout=3s,7s", "seeds": "3", "parallel": "1",
	"good": "3.5.20", "bad": "3.5.11", "check": "watch", "finding": "lost", "max-runs": "1",
	"schedule": "false", "attempts": "7", "shrink --output": "json",
	"hunt --settings": "default", "hunt --file-system": "xfs", "hunt --programs": "only",
	"hunt --accepted": "$IN/none.yaml", "hunt --target": "none", "check --allow": "unknown beside --checks=bank",
	"controls": "false", "bugs": "false", "mutations": "false", "selftest --parallel": "1 beside --bugs=false", "stop-at": "1s", "member": "n1", "debug": "true",
	// Output
	"store": "$OUT/other", "keep": "always", "progress": "json", "quiet": "true", "output": "json", "color": "always", "verbose": "true", "open": "true", "no-github": "true",
	"junit": "$OUT/file", "bench": "$OUT/file", "html": "$OUT/file", "json": "$OUT/file", "markdown": "$OUT/file", "metrics-file": "$OUT/file",
	"metrics-addr": "127.0.0.1:0", "file": "$OUT/file", "format": "csv", "write-baseline": "$OUT/file", "tolerance": "7%",
	"compare --claim": "read.p99<+5%", "resolved": "true", "scenario init --from": "calm", "go": "true", "available": "true",
	"prune --keep": "0 beside --keep-failed=false", "keep-failed": "false beside --keep=0", "younger": "36500d beside --keep=0 --keep-failed=false",
	"dry-run": "false beside --keep=0 --keep-failed=false", "addr": "127.0.0.1:0", "host": "proxy", "remote": "true",
}

const (
	withRuns   = "--store=$IN/runs"
	writing    = "--workload=puts --allow-writes"
	onExisting = writing + " --endpoints=127.0.0.1:1"
)

// plainCalls has a call of each command that has flags. "-" is for commands that don't end by themselves, or that need the machine.
var plainCalls = map[string]string{
	"run": "$IN/plain.yaml", "bench": "$IN/direct.yaml", "bisect": "$IN/plain.yaml --good=3.5.21 --bad=3.5.12", "claims": "stable-leader",
	"hunt": "--target=memkv --simulate=false --runs=1 --seed=1", "matrix run": "$IN/matrix.yaml", "matrix list": "$IN/matrix.yaml",
	"replay": withRuns, "check": withRuns, "shrink": withRuns, "export": withRuns, "report": withRuns, "show": withRuns, "ls": withRuns,
	"compare": withRuns + " latest latest", "prune": withRuns + " --dry-run",
	"selftest": "serializable-stale", "specimens run": "20418 --budget=1ns", "specimens list": "", "specimens table": "", "list": "faults", "version": "",
	"scenario init": "$OUT/new.yaml", "scenario show": "calm", "scenario list": "", "target init": "$OUT/new", "etcd list": "", "cleanup": "",
	"cluster up": "-", "serve": "-", "doctor": "-",
}

// shownElsewhere lists the flags whose effect a plain call can't show, with the file of the test that does.
var shownElsewhere = map[string]string{
	"serve --addr": here, "serve --host": here, "serve --remote": here, "serve --store": here, "cleanup --cacert": here, "cleanup --cert": here,
	"cleanup --key": here, "cleanup --insecure-skip-tls-verify": here, "cleanup --user": here, "cleanup --password": here, "cleanup --password-file": here,
	"bisect --fresh": here, "bisect --error": here, "bisect --no-claims": here, "specimens run --budget": here,
	"bench --watchers-per-stream": "testdata/script/bench-loads.txtar",
	"bench --watched-key-total":   "testdata/script/etcd-loads.txtar",
	"doctor --output":             "testdata/script/flags.txtar", "doctor --store": "testdata/script/flags.txtar",
	"cluster up --output": "testdata/script/etcd-benchmark.txtar", "cluster up --store": "testdata/script/etcd-benchmark.txtar",
	"selftest --bugs": "testdata/script/selftest.txtar", "selftest --mutations": "testdata/script/selftest.txtar",
	"hunt --allow": "testdata/script/hunt.txtar", "hunt --verbose": "testdata/script/hunt.txtar",
	"hunt --corpus": "testdata/script/hunt.txtar", "hunt --base": "../../docs/guides/pull-request.md",
	"hunt --same-answers": "../../docs/guides/pull-request.md",
	"selftest --duration": "testdata/script/selftest.txtar", "hunt --parallel": "testdata/script/hunt-side-by-side.txtar",
	"hunt --until-fail": "testdata/script/target-go.txtar", "prune --images": "testdata/script/target-compose.txtar",
}

const here = "flags_other_test.go"

// Every flag of every command takes effect, or is refused with a reason. A new flag fails until trials has a value that shows that.
func TestEveryFlagTakesEffectOrIsRefused(t *testing.T) {
	original := inputs(t)
	t.Setenv("PATH", "") // nothing is built, fetched, or opened
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	runner.SkipProbes = true
	t.Cleanup(func() { runner.SkipProbes = false })
	visit(newRoot(&app{}), func(cmd *cobra.Command) {
		name := commandName(cmd)
		if !cmd.HasLocalFlags() {
			return
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			plain, ok := plainCalls[name]
			if !ok {
				t.Fatal("add a call to plainCalls")
			}
			cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
				if _, _, known := trialOf(cmd, f); !known {
					t.Errorf("%s --%s: add a value to trials", name, f.Name)
				}
			})
			if name != "run" { // it has nearly all flags that set a field of the scenario
				tier.Slow(t, "it calls the command for each of its flags")
			}
			in := t.TempDir()
			if err := os.CopyFS(in, os.DirFS(original)); err != nil {
				t.Fatal(err)
			}
			d := &dryCalls{t: t, in: in, line: name + " " + plain, seen: map[string]observation{}}
			if plain != "-" && d.observe("") != d.observe(" ") {
				t.Fatalf("the same call has two effects:\n%v\n%v", d.observe(""), d.observe(" "))
			}
			var flags []*pflag.Flag
			cmd.LocalFlags().VisitAll(func(f *pflag.Flag) { flags = append(flags, f) })
			if at := slices.IndexFunc(flags, func(f *pflag.Flag) bool { return f.Name == "dry-run" }); at >= 0 { // without it, the stored run is gone
				flags[at], flags[len(flags)-1] = flags[len(flags)-1], flags[at]
			}
			for _, f := range flags {
				d.try(cmd, f, plain != "-")
			}
		})
	})
}

// trialOf returns a flag's entry in trials, or else in shownElsewhere. A flag that the command doesn't offer needs neither.
func trialOf(cmd *cobra.Command, f *pflag.Flag) (trial, file string, known bool) {
	id := commandName(cmd) + " --" + f.Name
	if f.Name == "help" || available(cmd, []argument{{flag: f.Name}}) != nil {
		return "", "", true
	}
	if file, ok := shownElsewhere[id]; ok {
		return "", file, true
	}
	trial = cmp.Or(trials[id], trials[f.Name])
	return trial, "", trial != ""
}

// try checks one flag of a command.
func (d *dryCalls) try(cmd *cobra.Command, f *pflag.Flag, callable bool) {
	t, id := d.t, commandName(cmd)+" --"+f.Name
	if err := complete(cmd, typedFlags(cmd, []string{"--" + f.Name + "="}), nil); err == nil {
		t.Errorf("%s accepts an empty value", id)
	}
	trial, file, _ := trialOf(cmd, f)
	if file != "" {
		if text, err := os.ReadFile(file); err != nil || !strings.Contains(string(text), "--"+f.Name) {
			t.Errorf("%s isn't in %s", id, file)
		}
	}
	if trial == "" {
		return
	}
	value, needs, needed := strings.Cut(trial, " with ")
	if !needed {
		value, needs, _ = strings.Cut(trial, " beside ")
	}
	flag := "--" + f.Name + "=" + value
	if !callable {
		if !changesCluster(f, value) {
			t.Errorf("%s has no effect", id)
		}
		return
	}
	if needed {
		if alone := d.observe(flag); alone.code != reports.ExitUsage {
			t.Errorf("%s is accepted without %s", id, needs)
		}
		if first, _, _ := strings.Cut(needs[2:], "="); cmd.Flags().Lookup(strings.Fields(first)[0]) == nil {
			return // the command can't give it what it needs
		}
	}
	switch without, with := d.observe(needs), d.observe(needs+" "+flag); {
	case with == without:
		t.Errorf("%s has no effect: exit code %d\n%s", id, with.code, with.said)
	case with.code == reports.ExitUsage && (needed || !isAbout(with.said, f, value)):
		t.Errorf("%s is refused for another reason:\n%s", id, with.said)
	}
}

// isAbout reports whether an error is about a flag, the field that it sets, or the file that it names.
func isAbout(text string, f *pflag.Flag, value string) bool {
	v, sets := f.Value.(*overrideValue)
	words := strings.ReplaceAll(f.Name, "-", " ")
	return strings.Contains(text, "--"+f.Name) || sets && (strings.Contains(text, v.path) || strings.HasPrefix(text, "whitewater: "+words)) ||
		f.Shorthand != "" && strings.Contains(text, " -"+f.Shorthand+" ") || strings.HasPrefix(value, "$OUT") && strings.Contains(text, value)
}

// changesCluster reports whether a flag of a command that only starts a cluster changes that cluster, or is refused.
func changesCluster(f *pflag.Flag, value string) bool {
	v, ok := f.Value.(*overrideValue)
	if !ok {
		return false
	}
	o := newOverrides(names())
	if err := (&overrideValue{o: o, path: v.path}).Set(value); err != nil {
		return true
	}
	checked, err := newRunner().Check(context.Background(), o.request("", false))
	if err != nil {
		return true
	}
	s, usual := checked.Scenario, scenarios.Default()
	s.Seed, usual.Seed = 1, 1
	return s.Target.Name != usual.Target.Name || fmt.Sprint(harness.SpecOf(s)) != fmt.Sprint(harness.SpecOf(usual))
}

// inputs returns a directory with the files that the calls need, and a stored run with a violation.
func inputs(t *testing.T) string {
	dir := t.TempDir()
	const plain = "version: 1\nseed: 1\nclaims: [leader_changes < 9]\n"
	for name, text := range map[string]string{
		"plain.yaml": plain, "direct.yaml": plain + "target: { direct: true }\nload: { arrival: constant }\n",
		"matrix.yaml": "version: 1\nseeds: 2\nscenarios: [" + filepath.Join(dir, "plain.yaml") + "]\naxes:\n  target.nodes: [1, 3]\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	synctest.Test(t, func(t *testing.T) {
		s, err := load(filepath.Join(dir, "plain.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		s.Target.Name, s.Load.Rate, s.Load.Duration, s.Load.Warmup = "memkv", 40, 2*time.Second, 0
		s.Faults.At = []scenarios.Step{{T: time.Second, For: 100 * time.Millisecond, Do: "pause", Target: "n1"}}
		r, err := harness.Run(t.Context(), harness.Config{Scenario: s, Driver: cluster.Driver{Name: "memkv", Launch: launchInventing}, Store: filepath.Join(dir, "runs")})
		if err != nil {
			t.Fatal(err)
		}
		if sum, err := harness.Judge(t.Context(), r, s, harness.KeepNever, reports.Options{}); err != nil || sum.Exit != reports.ExitViolation {
			t.Fatal("the stored run has no violation:", err)
		}
	})
	return dir
}

// inventing is a client that reads values that were never written.
type inventing struct{ cluster.Client }

func (c inventing) Do(ctx context.Context, r history.Request) history.Result {
	res := c.Client.Do(ctx, r)
	if r.Kind == history.Get && len(res.KVs) > 0 {
		res.KVs = []history.KV{res.KVs[0]}
		res.KVs[0].Value = "invented"
	}
	return res
}

func launchInventing(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
	c, err := memkv.Driver.Launch(ctx, spec)
	if err != nil {
		return nil, err
	}
	dial := c.Dial
	c.Dial = func(ctx context.Context, node history.NodeID) (cluster.Client, error) {
		client, err := dial(ctx, node)
		return inventing{client}, err
	}
	return c, nil
}

// dryCalls calls a command without carrying out its runs.
type dryCalls struct {
	t        *testing.T
	in, line string
	seen     map[string]observation // by the further flags
}

// observation is all that a call has done.
type observation struct {
	code              int
	said, runs, files string
}

// varying matches what differs between two calls: times, IDs, and the short seeds that are drawn.
var varying = regexp.MustCompile(`\d{8}T\d{6}Z[-\w]*|seed[:= ]+\d{1,6}\b|[\d.]+ (µs|ms|ns|s)\b`)

func (d *dryCalls) observe(more string) observation {
	if o, ok := d.seen[more]; ok {
		return o
	}
	out := d.t.TempDir()
	var said, runs strings.Builder
	var running sync.Mutex
	a := app{out: &said, err: &said, getenv: func(name string) string {
		return map[string]string{"WHITEWATER_STORE": filepath.Join(out, "runs"), "GITHUB_ACTIONS": "true", "GITHUB_OUTPUT": filepath.Join(out, "outputs")}[name]
	}}
	a.carryOut = pretend(&running, &runs)
	line := strings.NewReplacer("$IN", d.in, "$OUT", out).Replace(d.line + " " + more)
	code := execute(strings.Fields(line), a)
	files, _ := filepath.Glob(filepath.Join(out, "*"))
	newFiles, _ := filepath.Glob(filepath.Join(out, "new*", "*"))
	start, _ := os.ReadFile(filepath.Join(out, "new.yaml"))
	tidy := func(text string) string {
		text = strings.ReplaceAll(text, followup.CallWith(strings.Fields(line)), "") // repeating the command line is not an effect
		return varying.ReplaceAllString(strings.ReplaceAll(text, out, "$OUT"), "…")
	}
	d.seen[more] = observation{code, tidy(said.String()), tidy(runs.String()), tidy(fmt.Sprint(slices.Concat(files, newFiles), string(start)))}
	return d.seen[more]
}

// pretend writes down all that a run would be carried out with. Its verdict is unknown.
func pretend(mu *sync.Mutex, runs *strings.Builder) func(context.Context, *running, campaign.Job) (*reports.Summary, error) {
	return func(_ context.Context, r *running, job campaign.Job) (*reports.Summary, error) {
		mu.Lock()
		defer mu.Unlock()
		fmt.Fprintln(runs, string(job.Scenario.Brief()), job.Schedule, r.Root, r.keep.value, r.progress.value, *r.quiet, r.out.color.value, *r.out.allow,
			r.live != nil, r.place, r.Generators, r.Simulated, r.existing.Flags, r.existing.Quota)
		checks := []checker.Result{{Checker: "activity", Why: "nothing was sent"}}
		return reports.Summarise(&history.History{}, checks, reports.Options{Report: "report.html"}), nil
	}
}
