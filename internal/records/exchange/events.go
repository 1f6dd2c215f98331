package exchange

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/spool"
)

// event is one line of another tool's history.
type event struct {
	process, kind, f, node, reason string
	key, value                     node
	time, index                    int64
	timed, indexed                 bool
	final                          bool // a read after all faults have ended
	refused                        bool // a :fail that did not happen, whatever others mean by it
	effects                        node // of a fault, as WriteEDN and WriteJSON write them
	line                           int
}

// nemesis is the process that breaks things.
const nemesis = "nemesis"

// importer gathers a file's events and makes a history of them.
type importer struct {
	Options
	head       []byte // the beginning of the file
	limitBytes int    // of each spool's memory
	events     eventLog
	untimed    bool // the times of the events only gave their order
	pairs      []pair
	end        time.Duration   // just after the last event
	functions  map[string]bool // of the operations
	processes  processes
	journal    *spool.Journal
	notes      map[string]int
	faults     faults
	records    records // of our own
}

func (in *importer) forgetEvents() {
	in.events.Close()
	in.events, in.pairs = eventLog{File: spool.File{LimitBytes: in.limitBytes, Err: in.events.Err}}, nil
}

func (in *importer) forgetOperations() {
	if in.journal != nil {
		in.journal.Close()
	}
	in.journal = spool.NewJournal(in.limitBytes)
	in.records.text = history.TextReader{Sink: in.journal}
}

func (in *importer) note(format string, args ...any) { in.notes[fmt.Sprintf(format, args...)]++ }

func (in *importer) add(e event) error {
	e.kind, e.f = strings.ToLower(strings.TrimSpace(e.kind)), strings.ToLower(strings.TrimSpace(e.f))
	if strings.EqualFold(e.process, nemesis) {
		e.process = nemesis
	}
	switch e.kind {
	case "invoke", "ok", "fail", "info":
	default:
		return fmt.Errorf("unknown type %q; allowed: invoke, ok, fail, info", e.kind)
	}
	in.events.add(&e)
	return in.events.Err
}

// operation is an invocation with its completion.
type operation struct {
	number           int // among the invocations
	process          string
	f                string
	key              node   // stated beside the value
	asked, returned  node   // the values of the invocation and of the completion
	kind             string // of the completion; "" = there is none
	node             string
	reason           string
	refused          bool
	final            bool
	line, answerLine int // of the invocation and of the completion
	call, ret        time.Duration
}

// history makes the operations, in the order of the events.
func (in *importer) history(ctx context.Context) (*history.Stream, error) {
	if h, err := in.own(); err != nil {
		return nil, err
	} else if h != nil {
		return in.journal.Stream(ctx, *h)
	}
	in.forgetOperations()
	if err := in.order(); err != nil {
		return nil, err
	}
	h := history.History{Meta: history.Meta{Target: "import", Judge: "linearizable"}}
	h.Meta.Untimed = in.untimed || !in.events.contains(isTimed)
	if err := in.pair(); err != nil {
		return nil, err
	}
	if err := newTranslator(in).translate(ctx, &h); err != nil {
		return nil, err
	}
	h.Faults = in.broken(in.end)
	return in.journal.Stream(ctx, h)
}

func isTimed(e event) bool { return e.timed }

// pair is an operation as the places of its events.
type pair struct {
	invocation, completion place
	call, ret              time.Duration // ret is 0 if there is no completion
}

// pair joins each invocation with the next event of its process. An event is
// later than the one before it, because their order is part of what was recorded. Where only their times are known, events
// of the same time may have happened in either order.
func (in *importer) pair() error {
	in.pairs, in.functions = make([]pair, 0, len(in.events.places)/2), map[string]bool{}
	in.processes.numbers = map[string]int{}
	open := map[string]int{}
	var now time.Duration // registers get their initial values at 0
	var count, before int64
	for at, e := range in.events.heads() {
		count++
		switch {
		case in.Order == ByTime && count > 1 && e.time == before:
		case e.timed && !in.untimed:
			now = max(time.Duration(e.time), now+1)
		default:
			now = max(time.Duration(count)*time.Millisecond, now+1)
		}
		before = e.time
		i, waiting := open[e.process]
		switch {
		case e.process == nemesis:
			in.nemesis(in.events.at(at), now)
		case e.kind == "invoke" && waiting:
			return overlapping(in.events.at(at), in.events.at(in.pairs[i].invocation))
		case e.kind == "invoke":
			open[e.process], in.functions[e.f] = len(in.pairs), true
			in.processes.reserve(e.process)
			in.pairs = append(in.pairs, pair{invocation: at, call: now})
		case !waiting && e.kind == "info": // a tool's remark, as of a process that crashed between operations
			in.note("an :info event of process %s completes no operation and is skipped", e.process)
		case !waiting:
			return in.uninvoked(in.events.at(at))
		default:
			delete(open, e.process)
			in.pairs[i].completion, in.pairs[i].ret = at, now
		}
	}
	in.end, in.events.places = now+1, nil
	return nil
}

// operations reads the operations, in the order of their calls.
func (in *importer) operations() iter.Seq[*operation] {
	return func(yield func(*operation) bool) {
		for i, p := range in.pairs {
			e := in.events.at(p.invocation)
			op := &operation{number: i, process: e.process, f: e.f, key: e.key, asked: e.value, node: e.node, final: e.final,
				line: e.line, call: p.call, ret: in.end}
			if p.ret != 0 {
				e = in.events.at(p.completion)
				op.returned, op.kind, op.reason, op.refused, op.ret = e.value, e.kind, e.reason, e.refused, p.ret
				op.answerLine, op.final, op.node = e.line, op.final || e.final, cmp.Or(op.node, e.node)
				if op.key.kind == 0 {
					op.key = e.key
				}
			}
			if in.events.Err != nil || !yield(op) {
				return
			}
		}
	}
}

// processes gives each process of another tool a number: its own if it has one that is free. A process that goes on
// after an unknown outcome goes on as a new one.
type processes struct {
	fresh   int
	numbers map[string]int
}

// reserve gives a process its own number, if its name is one.
func (p *processes) reserve(name string) {
	if n, err := strconv.Atoi(name); err == nil && n >= 0 && n < 1<<30 && strconv.Itoa(n) == name {
		p.fresh = max(p.fresh, n+1)
		p.numbers[name] = n
	}
}

func (p *processes) number(name string) history.Process {
	if _, ok := p.numbers[name]; !ok {
		p.retire(name)
	}
	return history.Process(p.numbers[name])
}

func (p *processes) retire(name string) {
	p.numbers[name] = p.fresh
	p.fresh++
}
