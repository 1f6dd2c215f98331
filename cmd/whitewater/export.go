package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/exchange"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// histories are the forms in which a history can be exported.
var histories = []struct {
	name, doc string
	write     func(context.Context, io.Writer, *history.Stream) error
}{
	{"jsonl", "one JSON record per line, which whitewater reads back without loss", writeJSONL},
	{"text", "one operation per line, for reading", writeText},
	{"edn", "Jepsen's history.edn, for Jepsen, Knossos, and elle-cli; whitewater reads it back without loss", exchange.WriteEDN},
	{"elle", "JSON for elle-cli, without Whitewater's extra fields", exchange.WriteJSON},
	{"jepsen", "Jepsen's history.txt", exchange.WriteText},
	{"csv", "one row per operation", exchange.WriteCSV},
}

func writeJSONL(ctx context.Context, w io.Writer, s *history.Stream) error {
	return s.WriteJSONL(ctx, w)
}

func writeText(ctx context.Context, w io.Writer, s *history.Stream) error {
	if _, err := fmt.Fprintln(w, history.ExportStart); err != nil {
		return err
	}
	err := s.Text(ctx, true, func(line []byte) error {
		_, err := w.Write(line)
		return err
	})
	if err == nil {
		_, err = fmt.Fprintln(w, history.ExportEnd)
	}
	return err
}

func exportCommand(a *app) *cobra.Command {
	var forms []string
	long := "Export the history of a run, or of a history file, in one of these formats:\n"
	for _, f := range histories {
		forms = append(forms, f.name)
		long += fmt.Sprintf("  %-7s %s\n", f.name, f.doc)
	}
	cmd := &cobra.Command{
		Use:               "export [RUN|HISTORY]",
		Short:             "Export a history as edn, elle, jepsen, csv, jsonl, or text",
		Long:              strings.TrimSuffix(long, "\n"),
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: completeRuns,
	}
	root := storeFlag(cmd)
	format := wordFlag(cmd, "format", "f", "format to write", forms...)
	file := cmd.Flags().String("file", "", "write to this file instead of stdout")
	foreign := addForeignFlags(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		if len(args) > 0 && isSameFile(args[0], *file) {
			return usagef("--file %s: that is the history to export; choose another path", *file)
		}
		if err := checkReplaceable("file", *file, format.value); err != nil {
			return err
		}
		defer func() { foreign.close() }() // the import sets it
		s, err := a.history(cmd.Context(), *root, args, foreign)
		if err != nil {
			return err
		}
		if meta := &s.Outline.Meta; meta.Incomplete != "" {
			if meta.HasTrait(traits.Imported) && (format.value == "elle" || format.value == "jepsen") {
				return usagef("only a part of this history could be imported, and an export as %s would look like the whole; "+
					"edn, jsonl, and text record the gap: %s", format.value, meta.Incomplete)
			}
			a.notes([]string{"the export is incomplete: " + meta.Incomplete})
		}
		out := a.data
		if *file != "" {
			f, err := os.Create(*file)
			if err != nil {
				return environment(err)
			}
			defer func() { err = errors.Join(err, f.Close()) }()
			out = f
		}
		chosen := histories[slices.Index(forms, format.value)]
		buffered := bufio.NewWriter(out)
		if err := chosen.write(cmd.Context(), buffered, s); err != nil {
			return environment(err)
		}
		return buffered.Flush()
	}
	return cmd
}

func isSameFile(a, b string) bool {
	first, err1 := os.Stat(a)
	second, err2 := os.Stat(b)
	return err1 == nil && err2 == nil && os.SameFile(first, second)
}

// history is a run's, or that of a file of Whitewater's or another tool's.
func (a *app) history(ctx context.Context, root string, args []string, foreign *foreignFlags) (*history.Stream, error) {
	if h, err := a.foreign(args, foreign); h != nil || err != nil {
		return h, err
	}
	run, err := a.open(root, args)
	if err != nil {
		return nil, err
	}
	stored, err := harness.Open(ctx, run)
	if err != nil {
		return nil, unreadable(run, err)
	}
	if stored.History.Meta.Cut() {
		var last time.Duration
		if err := stored.Stream.EachOp(ctx, func(op *history.Op) { last = max(last, op.Return) }); err != nil {
			return nil, unreadable(run, err)
		}
		a.notes([]string{summary.CutOff(stored.History, last)})
	}
	return stored.Stream, nil
}
