package main

import (
	"regexp"
	"strconv"
	"strings"
)

// row is a line of the table. A number in braces, in any of its texts, is ten times as large for the larger input.
type row struct {
	name, input string
	needs       *input
	args        string // of the command. A pattern is expanded, and the directory "scratch" is empty at its start
	page        string // is fetched from the command, which is serve. See expandPage
	exits       []int  // that are expected, if not just 0

	keepsRunning bool // the command is interrupted when it has printed a line, and sent its page if it has one
}

const (
	ofRun      = "{15000} operations"
	ofRuns     = "{100} runs"
	ofHunt     = "{4} simulated runs"
	ofMatrix   = "{4} cells"
	runArgs    = "run --target memkv --nemesis kill --rate 1500/s --duration {10}s --warmup 0s --seed 1 -q"
	huntArgs   = "hunt --target $REPOSITORY/examples/stores/raft/target.yaml --simulate --runs {4} --seed 1 -q"
	matrixArgs = "matrix run cell/cell.yaml --axis target.nodes=3,5 --seeds {2} -q"
	memkvArgs  = " --target memkv --warmup 0s --seed 1 -q --store scratch"
)

// undecided are the exit codes of a command whose verdict depends on how busy the machine is.
var undecided = []int{0, 4}

var rows = []row{
	{name: "`--help`", args: "--help"},
	{name: "`version`", args: "version"},
	{name: "`list faults`", args: "list faults"},
	{name: "`scenario validate`", args: "scenario validate register-chaos"},
	{name: "`target validate`", needs: raftStore, args: "target validate raft/new.yaml"},
	{name: "`completion`", args: "completion bash"},
	{name: "`doctor`", args: "doctor", exits: []int{0, 4, 5}},
	{name: "`etcd list`", args: "etcd list"},
	{name: "`specimens list`", args: "specimens list"},

	{name: "`run`, default", input: "etcd", args: "run --seed 1 -q --store scratch", exits: undecided},
	{name: "`bench`, default", input: "etcd", args: "bench --seed 1 -q --store scratch", exits: []int{0, 3, 4}},
	{name: "`claims`", input: "one claim", args: "claims survives-all -q --store scratch", exits: undecided},
	{name: "`selftest`", input: "planted errors in histories", args: "selftest --bugs=false --controls=false -q --store scratch"},
	{name: "`cluster up`", input: "etcd", args: "cluster up --store scratch", keepsRunning: true},
	{name: "`run`", input: ofRun, args: runArgs + " --store scratch", exits: undecided},
	{name: "`bench`", input: "{10000} keys", args: "bench bench-reads --key-space-size {10000} --rate 200/s --duration 2s" + memkvArgs, exits: undecided},
	{name: "`bench`, mixed load", input: "{2} s", exits: undecided,
		args: "bench --workload reads,watch-latency --rate reads=1000/s,watch-latency=50/s --duration {2}s" + memkvArgs},
	{name: "`run --upgrade-from`", input: "{1000} operations", needs: raftStore, exits: undecided,
		args: "run calm --target raft/new.yaml --upgrade-from raft/old.yaml --rate {50}/s --duration 20s --seed 1 -q --store scratch"},
	{name: "`run --simulate`", input: "{10} s", needs: simulator, exits: undecided,
		args: "run --target $REPOSITORY/examples/stores/raft/target.yaml --simulate --nemesis kill,partition --rate 100/s --duration {10}s --seed 1 -q --store scratch"},
	{name: "`hunt`", input: ofHunt, needs: simulator, args: huntArgs + " --store scratch", exits: undecided},
	{name: "`matrix run`", input: ofMatrix, needs: cell, args: matrixArgs + " --store scratch", exits: undecided},
	{name: "`replay`", input: "{2400} operations", needs: violation, args: "replay violation/latest -q --store scratch", exits: []int{0, 1, 4}},
	{name: "`shrink --schedule=false`", input: "{2400} operations", needs: violation, args: "shrink violation/latest --schedule=false"},

	{name: "`check`", input: ofRun, needs: storedRun, args: "check run/latest", exits: undecided},
	{name: "`report`", input: ofRun, needs: storedRun, args: "report run/latest"},
	{name: "`show`", input: ofRun, needs: storedRun, args: "show run/latest"},
	exportRow("csv"), exportRow("jsonl"), exportRow("text"), exportRow("edn"), exportRow("elle"), exportRow("jepsen"),
	importRow("jsonl"), importRow("text"), importRow("edn"), importRow("elle"), importRow("jepsen"),
	{name: "`check`, Jepsen's EDN", input: "{10000} operations", needs: jepsenHistory, args: "check jepsen-test/history.edn"},
	{name: "`check`, with all reports", input: "{1000} faults", needs: soakTest, exits: undecided,
		args: "check soak/history.txt --html scratch/report.html --json scratch/verdict.json --junit scratch/junit.xml"},
	{name: "`check`, several", input: "{10} histories", needs: jepsenSuite, args: "check suite/*.edn --junit scratch/junit.xml"},

	{name: "`ls`", input: ofRuns, needs: manyRuns, args: "ls --store many"},
	{name: "`prune --dry-run`", input: ofRuns, needs: manyRuns, args: "prune --dry-run --store many"},
	{name: "`cleanup`", input: ofRuns, needs: manyRuns, args: "cleanup --store many"},
	{name: "`compare`", input: "{12} runs", needs: twoSides, args: "compare sides/base sides/new --html scratch/compare.html", exits: undecided},

	pageRow("/", ofRuns, manyRuns, "/"),
	pageRow("/?q=", ofRuns, manyRuns, "/?q=calm"),
	pageRow("/api/runs", ofRuns, manyRuns, "/api/runs"),
	pageRow("/api/live", ofRuns, manyRuns, "/api/live"),
	pageRow("/runs/RUN/", ofRun, storedRun, "/runs/[*/2*]/"),
	pageRow("/runs/RUN/files", ofRun, storedRun, "/runs/[*/2*]/files"),
	pageRow("/runs/RUN/zip", ofRun, storedRun, "/runs/[*/2*]/zip"),
	pageRow("/api/runs/RUN/live", ofRun, storedRun, "/api/runs/[*/2*]/live"),
	pageRow("/compare/page", "{12} runs", bothSides, "/compare/page?[base=*/*-a*]&[new=*/*-b*]"),
	pageRow("/campaigns", ofMatrix, storedMatrix, "/campaigns"),
	pageRow("/matrices/NAME/page", ofMatrix, storedMatrix, "/matrices/[matrix-*]/page"),
	pageRow("/findings/page", ofHunt, storedHunt, "/findings/page"),
}

func exportRow(format string) row {
	return row{name: "`export -f " + format + "`", input: ofRun, needs: storedRun, args: "export run/latest -f " + format}
}

func importRow(format string) row {
	export := exported(format)
	return row{name: "`check`, exported as " + format, input: ofRun, needs: export, args: "check " + export.dir + "/history"}
}

func pageRow(name, size string, store *input, page string) row {
	return row{name: "`serve " + name + "`", input: size, needs: store, args: "serve --addr 127.0.0.1:0 --store " + store.dir, page: page, keepsRunning: true}
}

const largerScale = 10

var scalable = regexp.MustCompile(`\{\d+\}`)

// scaled replaces each number in braces by that many times its value.
func scaled(text string, scale int) string {
	return scalable.ReplaceAllStringFunc(text, func(braced string) string {
		n, _ := strconv.Atoi(strings.Trim(braced, "{}")) // it has only digits
		return strconv.Itoa(n * scale)
	})
}

func (r row) scales() bool { return scalable.MatchString(r.input) }

// label returns the first two columns.
func (r row) label() string {
	both := func(braced string) string { return scaled(braced, 1) + " and " + scaled(braced, largerScale) }
	return r.name + " | " + scalable.ReplaceAllStringFunc(r.input, both)
}
