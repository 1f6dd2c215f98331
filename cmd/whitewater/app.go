package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/reporting/terminal"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// app is one call of the program: where its result goes, where it says how it is getting on, and its environment.
type app struct {
	out, err io.Writer
	getenv   func(string) string
	// commands is err for GitHub's workflow commands, and data is out for what must not be changed. In a workflow, the others defuse such commands.
	commands, data io.Writer
	environ        []string   // NAME=VALUE of all variables
	args           []string   // what was typed
	flags          []argument // among args
	files          *ciFiles   // that they ask for
	// carryOut takes the place of building a server and running it, in tests; nil = it doesn't.
	carryOut func(context.Context, *running, campaign.Job) (*summary.Summary, error)
}

// printed is stdout for a report in one of reports.Formats. What people read in a terminal must not steer it, whoever
// recorded or stored it; what other programs read goes to them as it is.
func (a *app) printed(format string) io.Writer {
	forPeople := format == "text" || format == "markdown" || format == "counterexample"
	if forPeople || terminal.Detect(a.out, "never", a.getenv).TTY {
		return escape.Lines(a.out)
	}
	return a.out
}

// execute carries out one command line and returns the exit code.
func execute(args []string, a app) (code int) {
	why := ""
	defer func() { a.settleFiles(code, why) }()
	defer func() {
		if p := recover(); p != nil {
			fmt.Fprintf(a.err, "whitewater: internal error: %v\n%s", p, debug.Stack())
			code, why = summary.ExitInternal, fmt.Sprint("internal error: ", p)
		}
	}()
	out, unwritten := watchOutput(a.out)
	a.args, a.commands, a.out, a.data = args, a.err, out, out
	if a.getenv("GITHUB_ACTIONS") == "true" { // a store's words must not become commands for the runner
		a.out, a.err = escape.Workflow(a.out), escape.Workflow(a.err)
	}
	root := newRoot(&a)
	marked := ordinals(root, args)
	if cmd, rest, err := root.Find(marked); err == nil {
		a.flags = typedFlags(cmd, rest)
		a.files = askedFiles(cmd, a.flags, a.getenv)
		a.files.clear()
	}
	root.SetArgs(marked)
	root.SetOut(a.out)
	root.SetErr(a.err)
	err := misuse(root, root.Execute())
	if err == nil {
		err = heard(unwritten())
	}
	if err == nil {
		return summary.ExitPass
	}
	if why = err.Error(); why != "" {
		fmt.Fprintln(escape.Lines(a.err), shown(err)) // it may quote a file
	}
	return codeOf(err)
}

// ordinals marks "-1", "-2", which name runs counted from the newest, so that they are not taken for flags: where a
// command takes runs, and no flag waits for its value. It marks the "--" between the sides of a comparison, too, so that flags can follow it.
func ordinals(root *cobra.Command, args []string) []string {
	marked := slices.Clone(args)
	cmd, _, err := root.Find(args)
	if err != nil || !strings.Contains(cmd.Use, "RUN") && !strings.Contains(cmd.Use, "BASE") {
		return marked
	}
	for i, arg := range marked {
		if arg == "--" && !strings.Contains(cmd.Use, "[--]") {
			break
		}
		if i > 0 && awaitsValue(cmd, args[i-1]) || !strings.HasPrefix(arg, "-") {
			continue
		}
		_, missing := os.Stat(arg)
		if n, err := strconv.Atoi(arg); err == nil && n < 0 || arg == "--" || missing == nil && slices.Contains(args[:i], "--") {
			marked[i] = ordinalMark + arg
		}
	}
	return marked
}

// awaitsValue reports whether an argument is a flag whose value is the next argument.
func awaitsValue(cmd *cobra.Command, arg string) bool {
	var f *pflag.Flag
	switch {
	case strings.Contains(arg, "="):
	case strings.HasPrefix(arg, "--"):
		f = cmd.Flags().Lookup(arg[2:])
	case len(arg) == 2 && arg[0] == '-' && arg[1] < 128:
		f = cmd.Flags().ShorthandLookup(arg[1:])
	}
	return f != nil && f.NoOptDefVal == ""
}

const ordinalMark = "@"

// exit ends a command with a code, the result being written already.
func exit(code int) error {
	if code == summary.ExitPass {
		return nil
	}
	return failure.WithCode(code, errors.New(""))
}

// finish ends a command with its verdict's code. err is what kept the result from being written somewhere: it is said, and
// decides the code only of a call that would have passed.
func finish(code int, err error) error {
	if err == nil || code == summary.ExitPass {
		return errors.Join(err, exit(code))
	}
	return failure.WithCode(code, err)
}

var usage, usagef, environment = failure.Usage, failure.Usagef, failure.Environment

// codeOf is an error's exit code.
func codeOf(err error) int {
	var coded *campaign.Error
	var machine *cluster.EnvironmentError
	var file *scenarios.Error
	var claim *claims.Error
	switch {
	case errors.As(err, &coded):
		return coded.Exit
	case errors.As(err, &machine):
		return summary.ExitEnvironment
	case errors.As(err, &file), errors.As(err, &claim):
		return summary.ExitUsage
	}
	return summary.ExitInternal
}

// longestErrorLine is how much of a line is shown: values of any length may be part of an error.
const longestErrorLine = 2000

// shown is an error as a person reads it. What points at a place in a file begins with the place.
func shown(err error) string {
	lines := strings.Split(err.Error(), "\n")
	for i, line := range lines {
		if len(line) > longestErrorLine {
			lines[i] = verdict.ClipLine(line, longestErrorLine)
		}
	}
	text := strings.Join(lines, "\n")
	for _, place := range []string{"scenario ", "matrix ", "target "} {
		if strings.HasPrefix(text, place) {
			return text
		}
	}
	return "whitewater: " + text
}

// settle wraps what a command runs, so that an error from cobra itself (a flag, an argument, a command that does not
// exist) can be told from one of the work: the first is a wrong call.
func settle(cmd *cobra.Command) {
	for _, sub := range cmd.Commands() {
		settle(sub)
	}
	work := cmd.RunE
	if work == nil {
		return
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		err := work(cmd, args)
		return failure.WithCode(codeOf(err), err)
	}
}

// misuse makes a wrong call of cobra's error, with the nearest command if one was meant.
func misuse(root *cobra.Command, err error) error {
	if _, coded := errors.AsType[*campaign.Error](err); coded || err == nil {
		return err
	}
	text := err.Error()
	if name, ok := strings.CutPrefix(text, "unknown command "); ok {
		word, of, _ := strings.Cut(strings.TrimPrefix(name, `"`), `" for `)
		if of == strconv.Quote(root.Name()) {
			return noCommand(root, word)
		}
		return usagef("unknown argument %q: %s accepts no arguments", word, strings.Trim(of, `"`))
	}
	return usage(err)
}

// noCommand is the error of a command that is not among those of another.
func noCommand(parent *cobra.Command, word string) error {
	var names []string
	for _, c := range parent.Commands() {
		if c.IsAvailableCommand() {
			names = append(names, c.Name())
		}
	}
	return usage(scenarios.Unknown("command", word, names))
}
