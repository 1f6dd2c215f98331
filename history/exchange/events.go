package exchange

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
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
	at                             int  // offset in the text
}

// nemesis is the process that breaks things.
const nemesis = "nemesis"

// importer gathers a file's events and makes a history of them.
type importer struct {
	Options
	text    string
	events  []event
	notes   map[string]int
	faults  faults
	records records // of our own
}

func (in *importer) note(format string, args ...any) { in.notes[fmt.Sprintf(format, args...)]++ }

// line is the number of the line that an offset is on.
func (in *importer) line(at int) int { return 1 + strings.Count(in.text[:min(at, len(in.text))], "\n") }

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
	in.events = append(in.events, e)
	return nil
}

// operation is an invocation with its completion.
type operation struct {
	process         string
	f               string
	key             node   // stated beside the value
	asked, returned node   // the values of the invocation and of the completion
	kind            string // of the completion; "" = there is none
	node            string
	reason          string
	refused         bool
	final           bool
	at, answerAt    int // of the invocation and of the completion
	call, ret       time.Duration
}

// history makes the operations, in the order of the events.
func (in *importer) history() (*history.History, error) {
	if h, ok, err := in.own(); ok || err != nil {
		return h, err
	}
	if err := in.order(); err != nil {
		return nil, err
	}
	ops, end, err := in.pair()
	if err != nil {
		return nil, err
	}
	h := &history.History{Meta: history.Meta{Target: "import", Judge: "linearizable"}}
	h.Meta.Untimed = !slices.ContainsFunc(in.events, func(e event) bool { return e.timed })
	t := newTranslator(in, ops)
	t.translate(h)
	h.Faults = in.broken(end)
	h.Sort()
	return h, nil
}

// pair joins each invocation with the next event of its process, and gives the time after the last event. An event is
// later than the one before it, because their order is part of what was recorded. Where only their times are known, events
// of the same time may have happened in either order.
func (in *importer) pair() (ops []operation, end time.Duration, err error) {
	open := map[string]int{}
	var now time.Duration // registers get their initial values at 0
	for i := range in.events {
		e := &in.events[i]
		switch {
		case in.Order == ByTime && i > 0 && e.time == in.events[i-1].time:
		case e.timed:
			now = max(time.Duration(e.time), now+1)
		default:
			now = max(time.Duration(i+1)*time.Millisecond, now+1)
		}
		place, waiting := open[e.process]
		switch {
		case e.process == nemesis:
			in.nemesis(*e, now)
		case e.kind == "invoke" && waiting:
			return nil, 0, in.overlapping(e, &ops[place])
		case e.kind == "invoke":
			open[e.process] = len(ops)
			ops = append(ops, operation{process: e.process, f: e.f, key: e.key, asked: e.value, node: e.node, final: e.final, at: e.at, call: now, ret: -1})
		case !waiting && e.kind == "info": // a tool's remark, as of a process that crashed between operations
			in.note("an :info event of process %s completes no operation and is skipped", e.process)
		case !waiting:
			return nil, 0, in.uninvoked(e)
		default:
			delete(open, e.process)
			op := &ops[place]
			op.returned, op.kind, op.reason, op.refused, op.ret = e.value, e.kind, e.reason, e.refused, now
			op.answerAt, op.final, op.node = e.at, op.final || e.final, cmp.Or(op.node, e.node)
			if op.key.kind == 0 {
				op.key = e.key
			}
		}
	}
	for i := range ops {
		if ops[i].ret < 0 {
			ops[i].ret = now + 1
		}
	}
	return ops, now + 1, nil
}

// processes gives each process of another tool a number: its own if it has one that is free. A process that goes on
// after an unknown outcome goes on as a new one.
type processes struct {
	fresh   int
	numbers map[string]int
}

func newProcesses(ops []operation) *processes {
	p := &processes{numbers: map[string]int{}}
	for i := range ops {
		if n, err := strconv.Atoi(ops[i].process); err == nil && n >= 0 && n < 1<<30 && strconv.Itoa(n) == ops[i].process {
			p.fresh = max(p.fresh, n+1)
			p.numbers[ops[i].process] = n
		}
	}
	return p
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
