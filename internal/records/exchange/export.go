package exchange

import (
	"bufio"
	"cmp"
	"context"
	"io"
	"maps"
	"slices"
	"sort"
	"strconv"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// ownRecord is the key of the operation maps that carries our own text form: everything that Jepsen has no words for.
const ownRecord = "whitewater"

// effectsKey is the key of a nemesis's line that carries what the fault does, which Jepsen leaves to its name.
const effectsKey = "effects"

// WriteEDN writes the history as Jepsen's history.edn: an operation map a line, values of keys as [key value], as
// jepsen.independent has them, transactions as Elle has them, faults as the nemesis's lines. Our members, revisions and
// times due are additional keys. So is :whitewater, our own form of the operation, or of what is no operation at all: by
// it ReadEDN reads the same history again.
func WriteEDN(ctx context.Context, w io.Writer, s *history.Stream) error {
	out := bufio.NewWriter(w)
	var b []byte
	var visible checksum
	index := 0
	write := func(n node, isRecord bool) error {
		n.items = append([]node{keyword("index"), number(int64(index))}, n.items...)
		index++
		if !isRecord {
			visible.add(n)
		}
		b = append(n.edn(b[:0]), '\n')
		_, err := out.Write(b)
		return err
	}
	var now time.Duration
	record := func(line string, value node) error {
		n := nemesisLine("record", now, value)
		n.items = append(n.items, keyword(ownRecord), quoted(line))
		return write(n, true)
	}
	if err := record(history.ExportStart, nothing); err != nil {
		return err
	}
	if err := s.Text(ctx, false, func(line []byte) error { return record(string(line[:len(line)-1]), nothing) }); err != nil {
		return err
	}
	err := exported(ctx, s, func(e *half) error {
		n := e.node()
		now = e.at
		if e.op != nil && e.kind == "invoke" {
			n.items = append(n.items, keyword(ownRecord), vector(number(int64(e.op.ID)), quoted(e.op.String())))
		}
		return write(n, false)
	})
	if err == nil {
		err = record(history.ExportEnd, visible.node())
	}
	return cmp.Or(err, out.Flush())
}

// WriteJSON writes the history as elle-cli's JSON: the operation maps of history.edn in one list, without our own form.
func WriteJSON(ctx context.Context, w io.Writer, s *history.Stream) error {
	out := bufio.NewWriter(w)
	var b []byte
	index, separator := 0, "\n"
	out.WriteByte('[') // an error sticks
	err := exported(ctx, s, func(e *half) error {
		n := e.node()
		n.items = append([]node{keyword("index"), number(int64(index))}, n.items...)
		b = n.json(append(b[:0], separator...))
		index, separator = index+1, ",\n"
		_, err := out.Write(b)
		return err
	})
	if err != nil {
		return err
	}
	out.WriteString("]\n")
	return out.Flush()
}

// WriteText writes the history as Jepsen's history.txt: process, type, function and value with tabs between them.
func WriteText(ctx context.Context, w io.Writer, s *history.Stream) error {
	out := bufio.NewWriter(w)
	err := exported(ctx, s, func(e *half) error {
		process := ":" + nemesis
		if e.op != nil {
			process = strconv.Itoa(int(e.op.Process))
		}
		out.WriteString(process + "\t:" + e.kind + "\t" + string(keyword(e.f).edn(nil)) + "\t" + string(e.value.edn(nil)))
		if e.op != nil && e.kind != "invoke" {
			if reason := e.reason(); reason != "" {
				out.WriteString("\t" + string(literal(reason).edn(nil)))
			}
		}
		return out.WriteByte('\n') // an error sticks
	})
	return cmp.Or(err, out.Flush())
}

// half is an operation's invocation or completion, or, without an operation, a line of the nemesis.
type half struct {
	op      *history.Op
	f, kind string
	value   node
	at      time.Duration
	rank    int  // among the halves of one moment
	effects node // of the fault that begins
}

// node is the half's operation map, but for its index.
func (e *half) node() node {
	if e.op == nil {
		n := nemesisLine(e.f, e.at, e.value)
		if len(e.effects.items) > 0 {
			n.items = append(n.items, keyword(effectsKey), e.effects)
		}
		return n
	}
	n := node{kind: 'm', items: []node{keyword("type"), keyword(e.kind), keyword("process"), number(int64(e.op.Process)),
		keyword("f"), keyword(e.f), keyword("value"), e.value, keyword("time"), number(int64(e.at))}}
	add := func(key string, value node) { n.items = append(n.items, keyword(key), value) }
	if member := e.op.Answerer(); member != "" {
		add("node", quoted(string(member)))
	}
	if e.kind == "invoke" {
		if e.op.Due != e.op.Call {
			add("due", number(int64(e.op.Due)))
		}
		return n
	}
	if rev := e.op.Result.Header.Revision; rev != 0 {
		add("rev", number(rev))
	}
	if reason := e.reason(); reason != "" {
		add("error", literal(reason))
	}
	if e.op.Request.Kind == history.CAS && (e.op.Result.Outcome == history.Fail || e.op.Result.Aborted) {
		add("refused", node{kind: 'b', text: "true"})
	}
	return n
}

// reason is the error of a completion. A compare-and-swap that found another value has one, so that it can be told from a rejected one.
func (e *half) reason() string {
	if res := &e.op.Result; e.op.Request.Kind == history.CAS && e.kind == "fail" && res.Outcome == history.OK && !res.Aborted {
		return "precondition-failed"
	}
	return e.op.Result.Error
}

func nemesisLine(f string, at time.Duration, value node) node {
	return node{kind: 'm', items: []node{keyword("type"), keyword("info"), keyword("process"), keyword(nemesis),
		keyword("f"), keyword(f), keyword("value"), value, keyword("time"), number(int64(at))}}
}

// exported gives the halves of all operations, and the faults, to each in the order of time. What happened in the same moment counts
// as concurrent, so that invocations come first; but a process's own stay in their order.
func exported(ctx context.Context, s *history.Stream, each func(*half) error) error {
	x, err := newNatives(ctx, s)
	if err != nil {
		return err
	}
	var faults, halves []*half
	for i := range s.Outline.Faults {
		for _, line := range faultLines(&s.Outline.Faults[i]) {
			faults = append(faults, &line)
		}
	}
	slices.SortStableFunc(faults, compareHalves)
	last := map[history.Process]*half{}
	return s.Read(ctx, func(p *history.Piece) error {
		for _, op := range p.Ops {
			call, end := x.halves(op, last[op.Process])
			halves, last[op.Process] = append(halves, call, end), end
		}
		maps.DeleteFunc(last, func(_ history.Process, end *half) bool { return end.at < p.Until })
		due := before(faults, p.Until)
		halves, faults = slices.Insert(halves, 0, faults[:due]...), faults[due:]
		slices.SortStableFunc(halves, compareHalves)
		due = before(halves, p.Until)
		for _, e := range halves[:due] {
			if err := each(e); err != nil {
				return err
			}
		}
		halves = slices.Delete(halves, 0, due)
		return nil
	})
}

func compareHalves(a, b *half) int {
	return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.rank, b.rank))
}

// before is how many of the sorted halves come before a moment.
func before(halves []*half, until time.Duration) int {
	return sort.Search(len(halves), func(i int) bool { return halves[i].at >= until && until != history.Forever })
}

// halves returns an operation's invocation and completion. last is the completion before them in the same process, or nil.
func (x *natives) halves(op *history.Op, last *half) (call, end *half) {
	n := x.of(op)
	call = &half{op: op, f: n.f, kind: "invoke", value: n.asked, at: op.Call}
	if last != nil && last.at == call.at {
		call.rank = last.rank + 1
	}
	end = &half{op: op, f: n.f, kind: completion(op, &n), value: n.asked, at: op.Return, rank: 1}
	if end.kind == "ok" {
		end.value = n.seen
	}
	if end.at == call.at {
		end.rank = call.rank + 1
	}
	return call, end
}

// completion is Jepsen's type of the answer. A compare that did not hold is a :fail, as Jepsen's etcd clients have it.
func completion(op *history.Op, n *native) string {
	switch {
	case op.Result.Outcome == history.Fail, op.Result.Outcome == history.OK && n.lost:
		return "fail"
	case op.Result.Outcome == history.OK:
		return "ok"
	}
	return "info"
}

// faultLines are what Jepsen's nemesis would have logged: that it begins, that it has done it, and the same of healing.
func faultLines(f *history.Fault) []half {
	members := vector()
	for _, n := range f.Nodes {
		members.items = append(members.items, quoted(string(n)))
	}
	line := func(what string, at time.Duration, value node) half {
		return half{f: what + "-" + f.Name, kind: "info", value: value, at: at, rank: 2}
	}
	begin := line("start", f.Start, quoted(f.Target))
	for _, effect := range f.Effects {
		begin.effects = vector(append(begin.effects.items, keyword(string(effect)))...)
	}
	lines := []half{begin}
	if f.TookEffect {
		lines = append(lines, line("start", f.Active, members))
	}
	if f.Heal > 0 {
		lines = append(lines, line("stop", f.Heal, nothing), line("stop", max(f.Heal, f.End), nothing))
	}
	return lines
}
