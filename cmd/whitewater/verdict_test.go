package main

import (
	"encoding/json"
	"errors"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/store"
)

// This file has the commands with which stories look at the files of the latest run.

func latestFile(ts *testscript.TestScript, name string, into any) {
	ts.Check(json.Unmarshal([]byte(ts.ReadFile(filepath.Join("runs", "latest", name))), into))
}

// passed wants some checks to have passed: passed linearizable durable.
func passed(ts *testscript.TestScript, neg bool, names []string) {
	var d summary.Document
	latestFile(ts, store.VerdictFile, &d)
	for _, name := range names {
		if slices.ContainsFunc(d.Checks, func(c summary.CheckLine) bool { return c.Name == name && c.Result == "pass" }) == neg {
			ts.Fatalf("%s: the checks are %v", name, d.Checks)
		}
	}
}

// figure wants a metric to lie in a range, and the last command to have shown it: figure recovery.max 0 5.
func figure(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: figure NAME LEAST MOST")
	}
	var d summary.Document
	latestFile(ts, summary.FiguresFile, &d.Figures)
	least, err1 := strconv.ParseFloat(args[1], 64)
	most, err2 := strconv.ParseFloat(args[2], 64)
	ts.Check(errors.Join(err1, err2))
	got, known := d.Measure(args[0])
	if !known || got.Value < least || got.Value > most {
		ts.Fatalf("%s is %v; measured: %t", args[0], got.Value, known)
	}
	if !strings.Contains(ts.ReadFile("stdout"), got.String()) {
		ts.Fatalf("the output doesn't show that %s is %s", args[0], got)
	}
}
