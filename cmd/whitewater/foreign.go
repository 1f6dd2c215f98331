package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/txn"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/history/exchange"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/store"
)

// foreignFlags say what a history of another tool can't say about itself.
type foreignFlags struct {
	cas, order *word
	initial    *string
	cmd        *cobra.Command
}

var foreignFlagNames = []string{"failed-cas", "initial", "order"}

func addForeignFlags(cmd *cobra.Command) *foreignFlags {
	return &foreignFlags{
		cmd: cmd,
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
func (f *foreignFlags) violates(h *history.History) bool {
	results := checker.Judge(f.cmd.Context(), h, []string{"linearizable", "transactions"}, limitsOf(f.cmd))
	return slices.ContainsFunc(results, func(r checker.Result) bool { return r.Verdict == checker.Fail })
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

// foreignBytes bounds another tool's history, which is read whole.
const foreignBytes = 512 << 20

// foreign reads a history that another tool recorded: a file, also a packed one, the folder of a Jepsen test, or that of
// a report of etcd's robustness tests. It is false if the command has no argument, or one that is none of these.
func (a *app) foreign(args []string, flags *foreignFlags) (*history.History, bool, error) {
	unused := flags.unused()
	defer func() { a.notes(unused) }()
	if len(args) == 0 {
		return nil, false, nil
	}
	name := args[0]
	info, err := os.Stat(name)
	if err != nil {
		return nil, false, nil // perhaps a run's ID
	}
	if info.IsDir() {
		report := os.DirFS(name)
		if exchange.Robustness(report) {
			h, notes, err := exchange.ReadRobustness(report)
			return a.noted(name, h, notes, err)
		}
		file, err := jepsenFolder(name)
		if file == "" {
			return nil, err != nil, err
		}
		name = file
	}
	data, ours, err := readForeign(name)
	if ours && strings.HasSuffix(name, ".gz") {
		h, err := unzipped(name)
		return h, true, err
	}
	if ours || err != nil {
		return nil, err != nil, err
	}
	unused = nil
	h, notes, err := exchange.Load(data, flags.options())
	return a.noted(name, h, notes, err)
}

func (a *app) noted(name string, h *history.History, notes []string, err error) (*history.History, bool, error) {
	if err != nil {
		return nil, true, usagef("read %s: %w", name, err)
	}
	a.notes(notes)
	return h, true, nil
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

// readForeign reads a file unpacked, unless its beginning shows that it is a history of Whitewater's, which package store reads.
func readForeign(name string) (data []byte, ours bool, err error) {
	f, err := store.Unpacked(name)
	if err != nil {
		return nil, false, environment(err)
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	start := make([]byte, 64<<10)
	n, err := io.ReadFull(f, start)
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
		return nil, n == 0, nil // a damaged journal is reported when it is read
	}
	text, err := history.PlainText(start[:n&^1])
	if err == nil && (isJournal(text) || textStart.Match(text)) {
		return nil, true, nil
	}
	rest, err := io.ReadAll(io.LimitReader(f, foreignBytes-int64(n)+1))
	switch {
	case errors.Is(err, io.ErrUnexpectedEOF):
		return nil, false, usagef("%s is cut off, as when a test is killed; to check the rest, unpack it and remove its unfinished last line", name)
	case err != nil:
		return nil, false, environment(fmt.Errorf("read %s: %w", name, err))
	case n+len(rest) > foreignBytes:
		return nil, false, usagef("%s is larger than %d MiB, the limit for other tools' histories; split it by key and check each file", name, foreignBytes>>20)
	}
	return append(start[:n], rest...), false, nil
}

// unzipped is a history of Whitewater's that was packed with gzip.
func unzipped(name string) (*history.History, error) {
	f, err := store.Unpacked(name)
	if err != nil {
		return nil, environment(err)
	}
	defer f.Close()
	in := bufio.NewReader(f)
	var h *history.History
	if start, _ := in.Peek(in.Size()); bytes.HasPrefix(history.AfterComments(start), []byte("{")) { // an error comes again with the first line
		h, err = history.ReadJSONL(in)
	} else {
		var text []byte
		if text, err = io.ReadAll(in); err == nil {
			text, err = history.PlainText(text)
		}
		if err == nil {
			h, err = history.ParseHistory(string(text))
		}
	}
	if err != nil {
		return nil, usagef("read %s: %w", name, err)
	}
	return h, nil
}

// foreignChecks are the checks of a history that another tool recorded. Whether enough happened is that tool's business;
// and nothing can be said of what is still there at the end, if it wasn't read.
func (a *app) foreignChecks(h *history.History) (names []string) {
	looked := slices.ContainsFunc(h.Ops, func(op history.Op) bool { return op.Stage == history.Final })
	for _, c := range checker.All {
		switch {
		case h.Meta.HasTrait(traits.Imported) && c.Name == "activity":
		case h.Meta.HasTrait(traits.Imported) && c.Name == "durable" && !looked:
			a.notes([]string{"durable is not checked: the history has no final reads"})
		case h.Meta.HasTrait(traits.Imported) && c.Name == "transactions" && rewritesInitial(h):
			a.notes([]string{"transactions is not checked: it needs unique values, and an initial value is written again; linearizable covers them"})
		case h.Meta.HasTrait(traits.Imported) && (c.Name == "transactions" || c.Name == "set"):
			names = slices.Insert(names, 0, c.Name) // their findings have the words of the other tool, so they make the headline
		default:
			names = append(names, c.Name)
		}
	}
	return names
}

// rewritesInitial reports whether an operation may have written the value that a register of transactions began with.
func rewritesInitial(h *history.History) (again bool) {
	initial := map[string]string{}
	for i := range h.Ops {
		op := &h.Ops[i]
		verdict.EachPut(&op.Request, func(p verdict.Pair) {
			if op.Stage == history.Warmup && strings.HasPrefix(p.Key, txn.Registers) {
				initial[p.Key] = p.Value
			} else if value, ok := initial[p.Key]; ok && value == p.Value && op.Result.Outcome != history.Fail {
				again = true
			}
		})
	}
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
