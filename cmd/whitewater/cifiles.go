package main

import (
	"cmp"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/reporting/ci"
	"github.com/whitewater-kv/whitewater/reports"
)

// ciFiles keeps the files that a command line asks for in agreement with the exit code, however early the command ends. CI systems judge by
// these files, and a workspace may still have those of the last job.
type ciFiles struct {
	command string
	paths   map[string]string // by the name of the format
	github  bool              // the command reports to a GitHub workflow, if it runs in one

	presented bool             // the command has written its result
	exit      int              // in that result
	run       *reports.Summary // that result, if it is one run
}

// askedFiles finds the files of a command line, which needn't be valid.
func askedFiles(cmd *cobra.Command, flags []argument, getenv func(string) string) *ciFiles {
	value := func(name string) string {
		last := getenv(variable(name))
		for _, a := range flags {
			if a.flag == name {
				last = a.value
			}
		}
		return last
	}
	c := &ciFiles{command: commandName(cmd), paths: map[string]string{}}
	if slices.Contains(flags, argument{"help", "true"}) {
		return c
	}
	for _, f := range copyFlags {
		flag := cmd.Flags().Lookup(f.flag)
		if path := value(f.flag); flag != nil && flag.Annotations[unavailable] == nil && strings.TrimSpace(path) != "" && path[0] != '-' {
			c.paths[f.format] = path
		}
	}
	c.github = cmd.Flags().Lookup("no-github") != nil && slices.Contains([]string{"", "false", "0"}, value("no-github"))
	return c
}

// clear removes the files of an earlier call, so that none is left if this one is killed.
func (c *ciFiles) clear() {
	for format, path := range c.paths {
		if info, err := os.Lstat(path); err == nil && info.Mode().IsRegular() && isReplaceable(path, format) {
			_ = os.Remove(path) // writing it reports any problem
		}
	}
}

// present notes that the command has written a result with an exit code. run is nil unless that is the result of one run.
func (c *ciFiles) present(exit int, run *reports.Summary) {
	if c != nil {
		c.presented, c.exit, c.run = true, exit, run
	}
}

// settleFiles writes the files of a command that has ended without a result, or with another exit code than its result has. It reports no errors,
// because the command has failed already, or has nothing to say.
func (a *app) settleFiles(code int, why string) {
	c := a.files
	if c == nil || c.presented && c.exit == code {
		return
	}
	c.clear()
	sum := verdictAlone(c.command, code, why)
	if c.run != nil {
		run := *c.run
		run.Exit, run.Verdict, run.Reason, run.Details = sum.Exit, sum.Verdict, sum.Reason, sum.Details
		sum = &run
	}
	for format, path := range c.paths {
		if isReplaceable(path, format) && (c.run != nil || slices.Contains([]string{"junit", "json", "markdown"}, format)) {
			_ = writeFile(path, format, func(w io.Writer) error { return exportRun(w, sum, format, filepath.Dir(path)) })
		}
	}
	if c.github && a.getenv("GITHUB_ACTIONS") == "true" {
		_ = a.tellGitHub(sum)
	}
}

// verdictAlone is the result of a command that has no run to show.
func verdictAlone(command string, code int, why string) *reports.Summary {
	sum := reports.Summarise(&history.History{Meta: history.Meta{Scenario: command}}, nil, reports.Options{Program: program()})
	lines := strings.Split(strings.TrimSpace(why), "\n")
	for i := range lines {
		lines[i] = verdict.ClipLine(lines[i], 300)
	}
	sum.Exit, sum.Verdict, sum.Details = code, reports.Word(code), lines[1:min(len(lines), 20)]
	sum.Reason = cmp.Or(lines[0], command+" ended with the verdict "+sum.Verdict)
	return sum
}

// searchResult is the outcome of a search, such as that of --find-max, for reports that are made for runs.
type searchResult struct {
	campaign.Outcome
	command  string
	untested []history.Coverage
}

// ofOneRun are the flags that a searchResult has nothing for.
var ofOneRun = []string{"open", "html", "bench", "metrics-file", "verbose"}

const eachHasItsOwn = "each run has its own reports in its directory"

// Runs implements several.
func (s searchResult) Runs() []*reports.Summary {
	sum := verdictAlone(s.command, s.Exit, strings.TrimSpace(s.Text))
	sum.Gaps = s.untested
	return []*reports.Summary{sum}
}

// Export implements several.
func (s searchResult) Export(w io.Writer, format, _ string) error {
	if format == "json" && s.Document != nil {
		return s.Write(w, format)
	}
	if format == "markdown" && s.Text != "" {
		if err := s.Write(w, format); err != nil {
			return err
		}
		_, err := io.WriteString(w, "\n"+ci.Untested(capability.Lines(s.untested)))
		return err
	}
	f, _ := reports.Find(format)
	return f.Write(w, s.Runs()[0])
}
