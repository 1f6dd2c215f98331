package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/records/exchange"
	"github.com/whitewater-kv/whitewater/internal/records/spool"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/plaintext"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/store"
)

// foreignFlags say what a history of another tool can't say about itself.
type foreignFlags struct {
	cas, order *word
	initial    *string
	cmd        *cobra.Command
	close      func() // releases the history that was imported with them
}

var foreignFlagNames = []string{"failed-cas", "initial", "order"}

func addForeignFlags(cmd *cobra.Command) *foreignFlags {
	return &foreignFlags{
		cmd:   cmd,
		close: func() {},
		cas: wordFlag(cmd, "failed-cas", "", "how to treat failed compare-and-swaps in an imported history: dropped = ignore them; differed = the key had a different value",
			"dropped", "differed"),
		order:   wordFlag(cmd, "order", "", "how to order the events of an imported history: lines = by line; time = by timestamp; checked = by :index if present, or else by line, provided that the timestamps agree with the line order", "checked", "lines", "time"),
		initial: cmd.Flags().String("initial", "", "initial value of registers and counters in an imported history, such as 0, or {x 0, y 1} per key; nil = no value; '\"\"' = the empty string"),
	}
}

func (f *foreignFlags) options() exchange.Options {
	o := exchange.Options{Initial: *f.initial, Violates: f.violates}
	if f.cas.value == "differed" {
		o.FailedCAS = exchange.Differed
	}
	switch f.order.value {
	case "lines":
		o.Order = exchange.ByLine
	case "time":
		o.Order = exchange.ByTime
	}
	return o
}

// violates reports whether the values that a history's reads show are a violation, within the command's limits.
func (f *foreignFlags) violates(h *history.Stream) (bool, error) {
	limits, end := fit.Checks(h, limitsOf(f.cmd))
	defer end()
	results, err := checker.JudgeFrom(f.cmd.Context(), h, []string{"linearizable", "transactions"}, limits, nil)
	return slices.ContainsFunc(results, func(r checker.Result) bool { return r.Verdict == checker.Fail }), err
}

// unused says which of the flags were given for a history that doesn't need them.
func (f *foreignFlags) unused() (notes []string) {
	for _, name := range foreignFlagNames {
		if f.cmd.Flags().Changed(name) {
			notes = append(notes, "--"+name+" has no effect: it only applies to Jepsen, Elle, and Porcupine histories")
		}
	}
	return notes
}

// importGarbagePercent bounds the garbage of an import. Most of what it keeps has no pointers, so collections are cheap.
const importGarbagePercent = 33

// importBallastBytes are allocated and never touched, so they take no memory. An import that keeps next to nothing would otherwise
// collect after every megabyte that it reads.
const importBallastBytes = 32 << 20

// foreign reads a history that another tool recorded: a file, also a packed one, the folder of a Jepsen test, or that of
// a report of etcd's robustness tests. It is nil if the command has no argument, or one that is none of these.
func (a *app) foreign(args []string, flags *foreignFlags) (*history.Stream, error) {
	unused := flags.unused()
	defer func() { a.notes(unused) }()
	if len(args) == 0 {
		return nil, nil
	}
	name := args[0]
	info, err := os.Stat(name)
	if err != nil {
		return nil, nil // perhaps a run's ID
	}
	if info.IsDir() {
		if report := os.DirFS(name); exchange.Robustness(report) {
			h, notes, err := exchange.ReadRobustness(report)
			if err != nil {
				return nil, usagef("read %s: %w", name, err)
			}
			a.notes(notes)
			return h.Stream(), nil
		}
		if name, err = jepsenFolder(name); name == "" {
			return nil, err
		}
	}
	f, err := store.Unpacked(name)
	if err != nil {
		return nil, environment(err)
	}
	defer f.Close()
	file := &watchedReader{Reader: f}
	in := bufio.NewReaderSize(file, 64<<10)
	start, _ := in.Peek(in.Size())
	if ours := isOurs(start) || file.damaged(); ours && needsDecoding(name, start) {
		return decoded(flags.cmd.Context(), name)
	} else if ours {
		return nil, nil // package store reads it, or reports the damage
	}
	unused = nil
	defer verdict.Collect(importGarbagePercent)()
	defer runtime.KeepAlive(make([]byte, importBallastBytes))
	imported, err := exchange.Open(flags.cmd.Context(), in, flags.options())
	_, machine := errors.AsType[*fs.PathError](err)
	switch {
	case err == nil:
		flags.close = imported.Close
		a.notes(imported.Notes)
		if !imported.Stream.Outline.Meta.HasTrait(traits.Imported) { // our own export, which has the exact history
			unused = flags.unused()
		}
		return imported.Stream, nil
	case errors.Is(file.err, io.ErrUnexpectedEOF):
		return nil, usagef("%s is cut off, as when a test is killed; to check the rest, unpack it and remove its unfinished last line", name)
	case machine || file.damaged():
		return nil, environment(fmt.Errorf("read %s: %w", name, err))
	}
	return nil, usagef("read %s: %w", name, err)
}

// watchedReader keeps its first error, and returns that from then on.
type watchedReader struct {
	io.Reader
	err error
}

func (r *watchedReader) Read(p []byte) (n int, _ error) {
	if r.err == nil {
		n, r.err = r.Reader.Read(p)
	}
	return n, r.err
}

// damaged reports whether the error is anything but an end.
func (r *watchedReader) damaged() bool {
	return r.err != nil && !errors.Is(r.err, io.EOF) && !errors.Is(r.err, io.ErrUnexpectedEOF)
}

// jepsenFolder is the history's file in a folder of Jepsen's store; "" if the folder is no such.
func jepsenFolder(folder string) (file string, err error) {
	for _, name := range []string{"history.edn", "history.txt", "jepsen.log"} {
		if _, err := os.Stat(filepath.Join(folder, name)); err == nil {
			return filepath.Join(folder, name), nil
		}
	}
	for _, name := range []string{"test.jepsen", "test.fressian"} {
		if _, err := os.Stat(filepath.Join(folder, name)); err == nil {
			return "", usagef("%s has only Jepsen's binary file %s; export the history as history.edn, and check that", folder, name)
		}
	}
	return "", nil
}

// textStart is how the text form of our own histories begins, also if its first line has a mistake.
var textStart = regexp.MustCompile(`^\s*(#[^\n]*\n\s*)*(p\d+\s+\S+\s+\[|(meta|watch|response|fault|status|evidence)\s+\S)`)

// isJournal reports whether a text begins with a line of our own journal, also one that a script wrote again, with other
// spaces or its fields in another order. Of a mistaken line, what stands before the mistake shows whose it is.
func isJournal(text []byte) bool {
	line := json.NewDecoder(bytes.NewReader(history.AfterComments(text)))
	if start, err := line.Token(); err != nil || start != json.Delim('{') {
		return false
	}
	fields := map[string]string{}
	for line.More() {
		name, err := line.Token()
		var value json.RawMessage
		if err != nil || line.Decode(&value) != nil {
			break
		}
		fields[fmt.Sprint(name)] = string(value)
	}
	switch fields["type"] {
	case `"meta"`, `"watch"`, `"response"`, `"status"`, `"evidence"`:
		return true
	}
	if fields["process"] == `"nemesis"` {
		return strings.HasPrefix(fields["fault"], "{")
	}
	_, err := strconv.Atoi(fields["process"])
	return err == nil && fields["index"] != "" && fields["f"] != "" && fields["node"] != ""
}

// isOurs reports whether the beginning of a file shows that it is a history of Whitewater's.
func isOurs(start []byte) bool {
	text := plaintext.Decode(start)
	return isJournal(text) || textStart.Match(text)
}

// needsDecoding reports whether a history of Whitewater's has a form that package store doesn't read: any with gzip, text with zstd, or
// JSON lines with a byte order mark. start is the beginning of the unpacked file.
func needsDecoding(name string, start []byte) bool {
	text := plaintext.Decode(start)
	switch {
	case strings.HasSuffix(name, ".gz"):
		return true
	case isJournal(text):
		return !bytes.Equal(start, text)
	}
	return strings.HasSuffix(name, ".zst") && textStart.Match(text)
}

// decoded reads a history for which needsDecoding is true.
func decoded(ctx context.Context, name string) (*history.Stream, error) {
	f, err := store.Unpacked(name)
	if err != nil {
		return nil, environment(err)
	}
	defer f.Close()
	s, err := spool.Open(ctx, f, spool.ShortBytes)
	if _, machine := errors.AsType[*fs.PathError](err); machine {
		return nil, environment(fmt.Errorf("read %s: %w", name, err))
	} else if err != nil {
		return nil, usagef("read %s: %w", name, err)
	}
	return s, nil
}

// foreignChecks are the checks of a history that another tool recorded. Whether enough happened is that tool's business;
// and nothing can be said of what is still there at the end, if it wasn't read.
func (a *app) foreignChecks(ctx context.Context, h *history.Stream) (names []string, err error) {
	if !h.Outline.Meta.HasTrait(traits.Imported) {
		return nil, nil
	}
	looked, rewritten, initial := false, false, map[string]string{}
	err = h.EachOp(ctx, func(op *history.Op) {
		looked = looked || op.Stage == history.Final
		rewritten = rewritten || rewritesInitial(op, initial)
	})
	for _, c := range checker.All {
		switch {
		case c.Name == "activity":
		case c.Name == "durable" && !looked:
			a.notes([]string{"durable is not checked: the history has no final reads"})
		case c.Name == "transactions" && rewritten:
			a.notes([]string{"transactions is not checked: it needs unique values, and an initial value is written again; linearizable covers them"})
		case c.Name == "transactions" || c.Name == "set":
			names = slices.Insert(names, 0, c.Name) // their findings have the words of the other tool, so they make the headline
		default:
			names = append(names, c.Name)
		}
	}
	return names, err
}

// rewritesInitial reports whether an operation may have written the value that a register of transactions began with.
// It adds such values to initial as it meets them.
func rewritesInitial(op *history.Op, initial map[string]string) (again bool) {
	verdict.EachPut(&op.Request, func(p verdict.Pair) {
		if op.Stage == history.Warmup && strings.HasPrefix(p.Key, checker.RegisterPrefix) {
			initial[p.Key] = p.Value
		} else if value, ok := initial[p.Key]; ok && value == p.Value && op.Result.Outcome != history.Fail {
			again = true
		}
	})
	return again
}

// given are the flags that were given, each with its value.
func (f *foreignFlags) given() (flags []string) {
	for _, name := range foreignFlagNames {
		if flag := f.cmd.Flags().Lookup(name); flag.Changed {
			flags = append(flags, "--"+name+" "+escape.Shell(flag.Value.String()))
		}
	}
	return flags
}

// notes says what of another tool's history could not be taken over, a few lines of it.
func (a *app) notes(notes []string) {
	const most = 10
	for _, note := range spelling.FirstFew(notes, most, "… and %d more notes") {
		fmt.Fprintln(a.err, "whitewater:", escape.Terminal(note))
	}
}
