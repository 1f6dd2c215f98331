package main

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/reporting/terminal"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/search/series"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/reports"
)

// checkSeveral checks histories and runs one after the other, and presents their results as a series. One that can't be checked is listed
// with the reason. check gets a call of the program with just one of them.
func (a *app) checkSeveral(out *outputs, args []string, check func(alone *app, arg string) (*reports.Summary, error)) error {
	const onlyForOne = "is only available for one history or run; check that one alone"
	if err := refuse(out.cmd, onlyForOne, "open"); err != nil {
		return err
	}
	if *out.copies["html"] != "" { // even if a variable has set it, because a script would expect the file
		return usagef("--html %s", onlyForOne)
	}
	s := &series.Series{What: "check", Allow: *out.allow, Width: terminal.Detect(a.out, out.color.value, a.getenv).Width}
	args = withoutRepeats(args)
	var unprinted error
	for i, arg := range args {
		name, began := strings.TrimPrefix(arg, ordinalMark), time.Now()
		fmt.Fprintf(a.err, "checking %s (%d of %d)\n", escape.Terminal(name), i+1, len(args)) // any notes that follow are about it
		sum, err := check(a.alone(name), arg)
		scenario := "history"
		if err != nil {
			sum, err = nil, failure.WithCode(codeOf(err), err)
		} else {
			sum.Meta.Scenario = cmp.Or(sum.Meta.Scenario, scenario)
			scenario = sum.Meta.Scenario
		}
		s.Add(campaign.Result{Job: campaign.Job{Name: scenario + " " + name}, Summary: sum, Err: err, Took: time.Since(began)})
		if sum != nil && *out.verbose && out.format.value == "text" {
			unprinted = errors.Join(unprinted, heard(a.result(out, sum)))
			fmt.Fprintln(a.out)
		}
	}
	o, err := s.Conclude(0)
	if err != nil {
		return err
	}
	return finish(o.Exit, errors.Join(unprinted, a.presentSeveral(out, o, s)))
}

// withoutRepeats keeps the first of the arguments that lead to the same file. A pattern for Jepsen's store also matches its links to the
// latest test.
func withoutRepeats(args []string) (distinct []string) {
	seen := map[string]bool{}
	for _, arg := range args {
		path, err := filepath.EvalSymlinks(arg)
		if err != nil { // perhaps a run's ID
			path = arg
		}
		if !seen[path] {
			seen[path], distinct = true, append(distinct, arg)
		}
	}
	return distinct
}

// alone returns the call that checks only one history or run, with the same flags. Results name it as the way to repeat their check.
func (a *app) alone(name string) *app {
	call := *a
	call.args = []string{"check", name}
	for _, f := range a.flags {
		if !isCopyFlag(f.flag) { // those files are about all of them
			call.args = append(call.args, "--"+f.flag+"="+f.value)
		}
	}
	return &call
}

func isCopyFlag(name string) bool {
	for _, c := range copyFlags {
		if c.flag == name {
			return true
		}
	}
	return false
}
