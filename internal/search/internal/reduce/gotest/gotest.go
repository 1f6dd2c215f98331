package gotest

import (
	"bytes"
	"embed"
	"errors"
	"fmt"
	"go/format"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"text/template"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// LeastTTL is the time to live, in seconds, from which a lease is sure to outlast a test.
const LeastTTL = 600

// Plain returns a target with only those settings that a test can make.
func Plain(t scenarios.Target) scenarios.Target {
	return scenarios.Target{
		Name: t.Name, Binary: t.Binary, Etcd: t.Etcd, Version: t.Version, Nodes: t.Nodes, Args: t.Args, Net: t.Net, Direct: t.Direct,
	}
}

//go:embed *.tmpl
var templates embed.FS

// Write returns a test for a scenario with a list of requests, which one client sends without faults. h is a run of it with a violation, and
// title names that. The error says why there is no test. There is none unless the run has broken one of the test's expectations.
func Write(title string, s *scenarios.Scenario, h *history.History) ([]byte, error) {
	lines, err := history.ParseLines(s.Load.Requests)
	switch {
	case err != nil:
		return nil, err
	case !reflect.DeepEqual(s.Target, Plain(s.Target)) || s.Seeded():
		return nil, errors.New("the bug needs settings or data that only Whitewater gives the members")
	case s.Load.Judge != "":
		return nil, errors.New("load.judge differs from the consistency that the store guarantees")
	}
	t := &test{Title: oneLine(title), System: oneLine(h.Meta.System()), Members: h.Meta.Nodes, Level: s.Load.Level, run: runOf(h)}
	for name, value := range s.Target.Args {
		t.Flags = append(t.Flags, "--"+name+"="+value)
	}
	slices.Sort(t.Flags)
	write, file := t.writeProtocol, "protocol.go.tmpl"
	if h.Meta.IsEtcd() || h.Meta.ImitatesEtcd() {
		write, file = t.writeEtcd, "etcd.go.tmpl"
	}
	if err := write(lines); err != nil {
		return nil, err
	}
	if !t.broken {
		return nil, errors.New("the violation isn't in the responses, the events, or the final contents that a test would compare")
	}
	var source bytes.Buffer
	if err := template.Must(template.ParseFS(templates, file)).Execute(&source, t); err != nil {
		return nil, err
	}
	return format.Source(source.Bytes())
}

// test is a test that is being written. The templates use its exported fields.
type test struct {
	Title, System, Level string
	Members              []history.NodeID
	Flags                []string
	Body                 string
	Leases, Watches      bool // it needs the functions for these

	run    run
	broken bool // the run has something else than the test expects
}

func (t *test) printf(format string, args ...any) { t.Body += fmt.Sprintf(format, args...) + "\n" }

// run is what happened when Whitewater sent the list.
type run struct {
	listed, final    []*history.Op
	watches, replays []*history.Watch
	crashed          bool
}

func runOf(h *history.History) (r run) {
	for i := range h.Ops {
		switch op := &h.Ops[i]; op.Stage {
		case history.Load:
			r.listed = append(r.listed, op)
		case history.Final:
			r.final = append(r.final, op)
		}
	}
	for i := range h.Watches {
		if w := &h.Watches[i]; w.Replays() {
			r.replays = append(r.replays, w)
		} else if w.Purpose == "load" && w.Resumes < 0 {
			r.watches = append(r.watches, w)
		}
	}
	r.crashed = slices.ContainsFunc(h.Evidence, func(e history.Evidence) bool { return len(e.Exits) > 0 })
	return r
}

// take removes the first of some things of the run, which must exist.
func take[T any](from *[]*T) (*T, error) {
	if len(*from) == 0 {
		return nil, errors.New("the run didn't send all requests")
	}
	first := (*from)[0]
	*from = (*from)[1:]
	return first, nil
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// literal returns a string in Go's syntax, without escapes if that is possible.
func literal(text string) string {
	if strings.Contains(text, `"`) && strconv.CanBackquote(text) {
		return "`" + text + "`"
	}
	return strconv.Quote(text)
}
