package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/internal/reporting/ci"
	"github.com/whitewater-kv/whitewater/internal/reporting/html"
	"github.com/whitewater-kv/whitewater/internal/reporting/terminal"
	"github.com/whitewater-kv/whitewater/reports"
)

// outputs are the flags that say where the result of runs goes.
type outputs struct {
	cmd      *cobra.Command
	format   *word
	copies   map[string]*string // by the format's name: a file for a further copy
	noGitHub *bool
	color    *word
	open     *bool
	verbose  *bool
	allow    *[]string
}

// copyFlags are the formats of which a call may ask a copy, by the flag's name.
var copyFlags = []struct{ flag, format, doc string }{
	{"junit", "junit", "also write JUnit XML to this file"},
	{"bench", "bench", "also write Go benchmark lines, for benchstat, to this file"},
	{"html", "html", "also write the HTML report to this file"},
	{"metrics-file", "metrics", "also write OpenMetrics text to this file"},
	{"json", "json", "also write verdict.json to this file"},
	{"markdown", "markdown", "also write the summary in Markdown to this file"},
}

func addOutputs(cmd *cobra.Command) *outputs {
	o := &outputs{cmd: cmd, copies: map[string]*string{}}
	o.format = wordFlag(cmd, "output", "o", "output format", "text", "json", "markdown")
	for _, c := range copyFlags {
		o.copies[c.format] = cmd.Flags().String(c.flag, "", c.doc)
	}
	o.noGitHub = cmd.Flags().Bool("no-github", false, "in a GitHub workflow, write no step summary, outputs, or annotations")
	o.color = wordFlag(cmd, "color", "", "when to use colors", "auto", "always", "never")
	o.verbose = cmd.Flags().Bool("verbose", false, "print all rows and columns of the result, and further details")
	o.open = cmd.Flags().Bool("open", false, "open the report in a browser")
	o.allow = allowFlag(cmd, "outcomes that also exit 0: unknown, claim (a missed claim)")
	return o
}

func allowFlag(cmd *cobra.Command, doc string) *[]string {
	allow := cmd.Flags().StringSlice("allow", nil, doc)
	must(cmd.RegisterFlagCompletionFunc("allow", cobra.FixedCompletions([]string{"unknown", "claim"}, cobra.ShellCompDirectiveNoFileComp)))
	return allow
}

func (o *outputs) check() error { return checkAllowed(*o.allow) }

// checkAllowed refuses outcomes that cannot be allowed. A violation is expected by a scenario, never allowed by a call.
func checkAllowed(outcomes []string) error {
	for _, name := range outcomes {
		switch name {
		case "unknown", "claim":
		case "violation":
			return usagef("--allow violation: not allowed; a scenario that must find a violation sets expect: violation")
		default:
			return usagef("--allow %s: expected unknown or claim", name)
		}
	}
	return nil
}

// present writes a run's result: to stdout, to the copies, to GitHub, to the browser.
func (a *app) present(o *outputs, s *reports.Summary) error {
	defer a.browse(o, s.Report)
	a.files.present(s.Exit, s)
	export := func(w io.Writer, format, folder string) error { return exportRun(w, s, format, folder) }
	return errors.Join(heard(a.result(o, s)), o.writeCopies(export), a.github(o, s))
}

// heard ignores that stdout is closed, as when a terminal was closed: the result is in the run's folder.
func heard(err error) error {
	if errors.Is(err, syscall.EPIPE) || errors.Is(err, syscall.EIO) {
		return nil
	}
	return err
}

func (a *app) result(o *outputs, s *reports.Summary) error {
	if o.format.value == "text" {
		style := terminal.Detect(a.out, o.color.value, a.getenv)
		style.Verbose = *o.verbose
		return terminal.WriteResult(a.out, s, style)
	}
	f, _ := reports.Find(o.format.value)
	return f.Write(a.printed(f.Name), s)
}

// writeCopies writes the files that the flags ask for. export writes one format, for a file in the given folder.
func (o *outputs) writeCopies(export func(w io.Writer, format, folder string) error) (all error) {
	for _, c := range copyFlags {
		path := *o.copies[c.format]
		all = errors.Join(all, writeAsked(c.flag, path, func(w io.Writer) error { return export(w, c.format, filepath.Dir(path)) }))
	}
	return all
}

// writeAsked writes the file of a flag, if it has one.
func writeAsked(flag, path string, write func(io.Writer) error) error {
	if path == "" {
		return nil
	}
	if err := writeFile(path, flag, write); err != nil {
		return environment(fmt.Errorf("--%s: %w", flag, err))
	}
	return nil
}

// exportRun writes a run's report in one format, for a file in the given folder. The links of the page lead from there to the run's folder,
// if there is one.
func exportRun(w io.Writer, s *reports.Summary, format, folder string) (err error) {
	if format != "html" {
		f, _ := reports.Find(format)
		return f.Write(w, s)
	}
	link := ""
	if s.Report != "" {
		if link, err = between(folder, filepath.Dir(s.Report)); err != nil {
			return err
		}
	}
	var page bytes.Buffer
	if err := html.WriteFrom(&page, s, link); err != nil {
		return err
	}
	_, err = page.WriteTo(w)
	return err
}

// between is the way from one folder to another, either of which may be relative to where the program was called.
func between(from, to string) (string, error) {
	from, err1 := filepath.Abs(from)
	to, err2 := filepath.Abs(to)
	if err := errors.Join(err1, err2); err != nil {
		return "", err
	}
	return filepath.Rel(from, to)
}

// writeFile writes a file that a call has asked for, making its folder. The command has made sure that it isReplaceable.
func writeFile(path, format string, write func(io.Writer) error) error {
	if err := makeFolder(filepath.Dir(path)); err != nil {
		return err
	}
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	err = write(file)
	if format == "markdown" && !isDescriptor(path) {
		_, unsigned := io.WriteString(file, markdownSignature)
		err = errors.Join(err, unsigned)
	}
	return errors.Join(err, file.Close())
}

// makeFolder makes a folder for a file that a call asked for, but none at the root of the file system: there it is a typing
// error.
func makeFolder(path string) error {
	whole, err := filepath.Abs(path)
	if err != nil {
		return err
	}
	top := whole
	for parent := filepath.Dir(top); parent != filepath.Dir(parent); parent = filepath.Dir(top) {
		top = parent
	}
	if _, err := os.Stat(top); err != nil {
		return err
	}
	return os.MkdirAll(path, 0o755)
}

// github tells a GitHub workflow: the step's summary, its outputs, and annotations. With several runs in one step each
// adds its part.
func (a *app) github(o *outputs, s *reports.Summary) error {
	if a.getenv("GITHUB_ACTIONS") != "true" || *o.noGitHub {
		return nil
	}
	return a.tellGitHub(s)
}

func (a *app) tellGitHub(s *reports.Summary) error {
	all := a.appendTo("GITHUB_STEP_SUMMARY", func(w io.Writer) error { return ci.WriteMarkdown(w, s) })
	all = errors.Join(all, a.appendTo("GITHUB_OUTPUT", func(w io.Writer) error { return ci.WriteOutputs(w, s) }))
	// Workflow commands are read from both streams; stdout is the result's.
	all = errors.Join(all, ci.WriteAnnotations(a.commands, s))
	if all != nil {
		return environment(fmt.Errorf("report to GitHub: %w", all))
	}
	return nil
}

// appendTo adds to the file that an environment variable names, if it is set.
func (a *app) appendTo(variable string, write func(io.Writer) error) error {
	path := a.getenv(variable)
	if path == "" {
		return nil
	}
	f, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	return errors.Join(write(f), f.Close())
}

// browse opens a report, if asked to.
func (a *app) browse(o *outputs, path string) {
	if !*o.open || path == "" {
		return
	}
	opener := cmp.Or(map[string]string{"darwin": "open", "windows": "explorer"}[runtime.GOOS], "xdg-open")
	if err := exec.Command(opener, path).Start(); err != nil {
		fmt.Fprintf(a.err, "whitewater: --open: %v\n", err)
	}
}
