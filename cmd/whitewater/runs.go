package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/internal/machine/cache"
	"github.com/whitewater-kv/whitewater/internal/reporting/listing"
	"github.com/whitewater-kv/whitewater/internal/stores/compose"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/store"
)

// listed is a run in a list, for programs.
type listed struct {
	ID       string    `json:"id"`
	Scenario string    `json:"scenario"`
	Path     string    `json:"path"`
	Time     time.Time `json:"time"`
	Verdict  string    `json:"verdict"`
	ExitCode int       `json:"exit_code"`
	Finished bool      `json:"finished"`
	// Settings are those in which the runs of this scenario differ.
	Settings map[string]string `json:"settings,omitempty"`
}

func lsCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{Use: "ls [SCENARIO]", Short: "List the stored runs, newest first", Args: cobra.MaximumNArgs(1)}
	root := storeFlag(cmd)
	format := wordFlag(cmd, "output", "o", "output format", "text", "json")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		a.noteMissingStore(*root)
		runs, err := directoryAt(*root).Runs()
		if err != nil {
			return environment(err)
		}
		all := []listed{}
		for _, r := range runs {
			if len(args) == 0 || r.Scenario == args[0] {
				all = append(all, listed{ID: r.ID, Scenario: r.Scenario, Path: r.Path,
					Time: r.Time, Verdict: listing.VerdictOf(r.Entry), ExitCode: r.ExitCode, Finished: r.Finished, Settings: r.Settings})
			}
		}
		if format.value == "json" {
			return layout.JSON(a.out, all)
		}
		var rows [][]string
		for _, e := range all {
			rows = append(rows, []string{e.ID, e.Scenario, e.Verdict, e.Time.Local().Format(time.DateTime), brieflySet(e.Settings)})
		}
		fmt.Fprint(escape.Lines(a.out), layout.Columns(rows))
		return nil
	}
	return cmd
}

// brieflySet writes a few short settings in the form of a selector, and counts the others.
func brieflySet(settings map[string]string) string {
	brief, others := listing.Terms(settings, 3)
	text := strings.Join(brief, ",")
	if len(others) > 0 {
		text += fmt.Sprintf(" (%d more in -o json)", len(others))
	}
	return strings.TrimSpace(text)
}

func directoryAt(root string) *listing.Directory {
	return &listing.Directory{Root: root, Program: followup.Invocation(), Option: followup.StoreOption(root)}
}

// stored are the runs of a store.
func (a *app) stored(root string) ([]store.Entry, error) {
	a.noteMissingStore(root)
	entries, err := store.List(root)
	if err != nil {
		return nil, environment(err)
	}
	return entries, nil
}

// noteMissingStore says so if there is no such folder, because that may be a typing error.
func (a *app) noteMissingStore(root string) {
	if _, err := os.Stat(root); errors.Is(err, fs.ErrNotExist) {
		fmt.Fprintf(a.err, "whitewater: directory %s not found, so it has no runs; --store sets another\n", escape.Shell(root))
	}
}

// open finds the run that the arguments name, the latest if they name none. It says so if a newer version wrote the run: then
// an unknown field is not damage.
func (a *app) open(root string, args []string) (*store.Run, error) {
	ref := "latest"
	if len(args) > 0 {
		ref = strings.TrimPrefix(args[0], ordinalMark)
	}
	run, err := store.Open(root, ref)
	if err != nil {
		return nil, usage(err)
	}
	if wrote := followup.Read(run).Build.Whitewater; later(wrote, release) {
		fmt.Fprintf(a.err, "whitewater: run %s was written by whitewater %s, which is newer than this binary (%s): use that version if the run can't be read\n",
			run.ID(), wrote, release)
	}
	return run, nil
}

func pruneCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{Use: "prune", Short: "Remove old runs (keeps the newest 20 and those that did not pass)", Args: cobra.NoArgs}
	root := storeFlag(cmd)
	newest := cmd.Flags().Int("keep", 20, "number of newest runs to keep")
	younger := durationFlag(cmd, "younger", 0, "keep runs that are younger than this")
	failed := cmd.Flags().Bool("keep-failed", true, "keep runs that did not pass")
	dry := cmd.Flags().Bool("dry-run", false, "show what would be removed, and remove nothing")
	images := cmd.Flags().Bool("images", false, "instead of runs, remove the cached images of Compose files, except those that --younger keeps")
	cmd.RunE = func(*cobra.Command, []string) error {
		if *images {
			return a.pruneImages(cmd, *younger, *dry)
		}
		keep := store.Keep{Newest: *newest, Younger: *younger, Failed: *failed}
		entries, err := a.stored(*root)
		if err != nil {
			return err
		}
		surplus := store.Surplus(entries, keep, time.Now())
		verb := "would remove"
		if !*dry {
			verb = "removed"
			if surplus, err = directoryAt(*root).Prune(keep, time.Now()); err != nil {
				return environment(err)
			}
		}
		for _, e := range surplus {
			fmt.Fprintf(a.out, "%s %s/%s  %s\n", verb, e.Scenario, e.ID, listing.VerdictOf(e))
		}
		return nil
	}
	return cmd
}

func (a *app) pruneImages(cmd *cobra.Command, younger time.Duration, dry bool) error {
	for _, flag := range []string{"keep", "keep-failed", "store"} {
		if cmd.Flags().Changed(flag) {
			return usage(fmt.Errorf("--%s is about runs, and can't be combined with --images", flag))
		}
	}
	dir, err := cache.Dir(compose.CacheName)
	if err != nil {
		return environment(err)
	}
	for _, path := range cache.Older(dir, younger) {
		if dry {
			fmt.Fprintln(a.out, "would remove", escape.Terminal(path))
			continue
		}
		switch err := cache.Remove(path); {
		case errors.Is(err, cache.ErrHeld):
			fmt.Fprintln(a.err, escape.Terminal(path), "is in use: left alone")
		case err != nil:
			return environment(err)
		default:
			fmt.Fprintln(a.out, "removed", escape.Terminal(path))
		}
	}
	return nil
}

// completeRuns offers the ids of stored runs, the newest first.
func completeRuns(cmd *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
	root, err := cmd.Flags().GetString("store")
	if err != nil {
		return nil, cobra.ShellCompDirectiveError
	}
	entries, err := store.List(root)
	if err != nil {
		return nil, cobra.ShellCompDirectiveError
	}
	names := []string{"latest"}
	for _, e := range entries {
		names = append(names, cobra.CompletionWithDesc(e.ID, strings.TrimSpace(e.Scenario+" "+listing.VerdictOf(e))))
	}
	return names, cobra.ShellCompDirectiveDefault | cobra.ShellCompDirectiveKeepOrder
}
