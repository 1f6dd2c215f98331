//go:build !whitewater_portable

package environments

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

const moduleRoot = "../../.."

func TestMain(m *testing.M) {
	if len(os.Args) > 3 && os.Args[1] == restrictArgument {
		fmt.Fprintln(os.Stderr, execRestricted(os.Args[2], os.Args[3:]))
		os.Exit(99)
	}
	tier.MostlyWaiting()
	m.Run()
}

// The default run passes in every environment. Each then has the tests of what is special about it.
func TestMatrix(t *testing.T) {
	tier.Slow(t, "it builds the program twice, and runs real clusters")
	native, store := build(t, "./cmd/whitewater", ""), build(t, "./examples/stores/raft", "")
	user := cmp.Or(os.Geteuid(), ordinaryUser)
	findingsRunAsRecorded := (&tracerCache{dir: sharedDir(t, user), owner: user}).findingsRunAsRecorded
	for _, cell := range []struct {
		name, tags string
		restrictions
		tests []func(workspace)
	}{
		{"portable build", "whitewater_portable", restrictions{Unprivileged: true}, []func(workspace){
			throughputClaim, faultExperiment, targetFile, namedFaultsAreRefused, matrixNamesItsGaps, findingsFallBack,
		}},
		{"container", "", restrictions{Container: true}, []func(workspace){
			namedFaultsAreRefused, stormAdapts, huntAdapts, findingsFallBack, simulationNeedsNoPrivileges, findingFallsBackToSimulation,
		}},
		{"unprivileged", "", restrictions{Unprivileged: true}, []func(workspace){networkAndDiskFaults, findingsRunAsRecorded}},
		{"256 descriptors", "", restrictions{Unprivileged: true, Files: 256}, []func(workspace){faultExperiment, tooManyClients, findingsRunAsRecorded}},
		{"1024 descriptors", "", restrictions{Unprivileged: true, Files: 1024}, []func(workspace){clientsPileUp, findingsRunAsRecorded}},
	} {
		t.Run(cell.name, func(t *testing.T) {
			t.Parallel()
			owner := os.Geteuid()
			if cell.Unprivileged {
				owner = user
			}
			w := workspace{restrictions: cell.restrictions, t: t, program: native, dir: sharedDir(t, owner)}
			if cell.tags != "" {
				w.program = build(t, "./cmd/whitewater", cell.tags)
			}
			w.write("linked.yaml", fmt.Sprintf(targetTemplate, store, "link"))
			w.write("direct.yaml", fmt.Sprintf(targetTemplate, store, "address"))
			w.writeFindings(store)
			w.run(0, "run --junit junit.xml")
			w.expect(`failures="0" errors="0"`, "junit.xml")
			for _, test := range cell.tests {
				test(w)
			}
		})
	}
}

// targetTemplate describes the example Raft store. It takes the server's path, and how members reach their peers.
const targetTemplate = `version: 1
command: [%q, "{number}", "{address}", "{address.raft}", "{data}", "{peers}"]
ports: [client, raft]
peers: { each: "{peer.number}={peer.%s.raft}", self: true }
election-timeout: 1s
api: http
read: GET /{key}
write: PUT /{key} {value}
not-leader: 503
status: { send: GET /.status, leader: Leader, term: Term, applied: Applied }
`

// shortRun ends as soon as its faults have taken effect and enough has happened, however slow the machine is.
const shortRun = "run calm --rate 50/s --duration 6s --timeout 1s --overtime 2m"

func throughputClaim(w workspace) {
	w.run(0, "bench bench-reads --rate 200/s --duration 10s --no-claims --claim", "read.rate >= 10/s")
	w.expect("1 claim met", "stdout")
}

func faultExperiment(w workspace) {
	w.run(0, shortRun+" --failover --fault partition:leader@1s+3s")
	w.expect(`recovery failover .* partition n\d \(leader\)`, "stdout")
}

func targetFile(w workspace) {
	w.run(0, shortRun+" --target linked.yaml --fault partition:n1@1s+1s --fault pause:n2@3s+1s --fault kill:n3@5s+1s")
	w.expect(`"partition".*"pause".*"kill"`, "runs/latest/faults.jsonl")
}

// clientsPileUp has more requests wait for paused members than there are descriptors for.
func clientsPileUp(w workspace) {
	w.run(0, shortRun+" --target linked.yaml --rate 300/s --timeout 5s --clients 24..4000 --fault pause:all@1s+4s")
	w.expect(`clients \(limit \d{2,3}\)`, "stdout")
}

func tooManyClients(w workspace) {
	w.run(5, "run --clients 500")
	w.expect(`needs about \d+ open files, but ulimit -n is 256`, "stderr")
}

func namedFaultsAreRefused(w workspace) {
	cause := "Linux is required"
	if w.Container {
		cause = "a container or a seccomp filter forbids namespaces"
	}
	w.run(0, "doctor")
	w.expect("disks not possible: "+cause, "stdout")
	for args, what := range map[string]string{
		"run calm --fault power-loss@1s+1s":                      "power-loss",
		"run power-cuts":                                         "the power-cuts check",
		"run --target direct.yaml --nemesis kill,partition":      "partition",
		"hunt --target direct.yaml --nemesis kill,disk --runs 1": "disk",
	} {
		w.run(5, args+" --store refused")
		w.expect("this machine can't test "+what+": "+cause, "stderr")
	}
	if _, err := os.Stat(filepath.Join(w.dir, "refused")); err == nil {
		w.t.Error("a refused command has begun a run")
	}
}

const bothGaps = `partition[^:]*(: |",reason=")a container.*power-loss[^:]*(: |",reason=")a container`

func stormAdapts(w workspace) {
	w.run(0, "run storm --target direct.yaml --duration 20s --seed 608191")
	w.expect(bothGaps, "stdout")
	w.run(0, "check latest") // it writes the reports again, from the stored run alone
	for _, report := range strings.Fields("summary.txt verdict.json summary.md report.html junit.xml metrics.prom bench.txt") {
		w.expect(bothGaps, "runs/latest/"+report)
	}
}

func matrixNamesItsGaps(w workspace) {
	w.write("short.yaml", "version: 1\nload: { rate: 100/s, duration: 1s, warmup: 0s }\nfaults: { overtime: 1m }\n")
	w.write("matrix.yaml", "version: 1\nscenarios: [short.yaml, power-chaos]\n")
	w.run(4, "matrix run matrix.yaml --markdown matrix.md --junit matrix.xml --json matrix.json --html matrix.html")
	w.expect("power-loss: Linux is required", "stdout", "matrix.md", "matrix.xml", "matrix.json", "matrix.html")
}

func huntAdapts(w workspace) {
	w.run(0, "hunt --target direct.yaml --runs 1 --seed 1 --markdown hunt.md --junit hunt.xml --json hunt.json --html hunt.html")
	w.expect(`untested \d+ gaps`, "stdout")
	for _, fault := range []string{"partition", "power-loss"} {
		w.expect(fault+"[^:]*: a container", "hunt.md", "hunt.xml", "hunt.json", "hunt.html", "runs/hunts/*/hunt.json")
	}
}

func simulationNeedsNoPrivileges(w workspace) {
	if runtime.GOARCH != "amd64" {
		tier.Lacks(w.t, "amd64 for its simulation")
	}
	file, err := filepath.Abs(moduleRoot + "/examples/stores/raft/target.yaml")
	if err != nil {
		w.t.Fatal(err)
	}
	w.run(0, shortRun+" --simulate --seed 1 --fault partition:n1@1s+1s --fault power-loss:n2@3s+1s --target", file)
	w.expect("2 faults, all took effect", "stdout")
}

func networkAndDiskFaults(w workspace) {
	lacking := regexp.MustCompile(`(--net|disks) +not possible`).MatchString(w.run(0, "doctor"))
	if lacking && !procs.Privileged() { // a privileged test provides the devices itself
		tier.Lacks(w.t, "user namespaces and FUSE")
	}
	w.run(0, shortRun+" --target direct.yaml --fault partition:n1@1s+1s --fault power-loss:n2@3s+1s")
	w.run(0, "hunt --target direct.yaml --simulate=false --nemesis partition,power-loss --nodes 3 --runs 2 --seed 1 --json hunt.json")
	w.expect(`"space": "[^"]* partition power-loss".*"runs": 2, "passed": 2`, "hunt.json")
}
