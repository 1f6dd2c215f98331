package exchange

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
)

// begin gives registers and counters their initial values, by operations before the first. If nothing says which these are, and the
// history needs some, it is incomplete: it is judged with the values that its first reads show.
func (t *translator) begin(ctx context.Context, h *history.History) (err error) {
	values, processes := t.stated(), &t.in.processes
	if t.in.Initial == "" {
		values, err = t.guessed(ctx, h)
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		req := history.Request{Kind: history.Put, Key: name, Value: values[name]}
		if t.initial[name].counter {
			req.Kind, req.Value = history.Apply, "add "+req.Value
		}
		h.Ops = append(h.Ops, history.Op{ID: len(h.Ops), Process: history.Process(processes.fresh), Stage: history.Warmup,
			Request: req, Result: history.Result{Outcome: history.OK}})
		processes.fresh++
	}
	return err
}

// initialForm is Options.Initial as a value. What isn't one form of EDN is a text.
func (o Options) initialForm() node {
	if o.Initial == "" {
		return nothing
	}
	r := &ednReader{text: o.Initial}
	form, ok := r.next()
	if _, more := r.next(); !ok || more || r.err != nil {
		return quoted(o.Initial)
	}
	return form
}

// stated are the initial values that the options give: one for all, or a map with one for each key.
func (t *translator) stated() map[string]string {
	form, values := t.in.initialForm(), map[string]string{}
	switch {
	case form.isNil():
	case len(t.initial) == 0:
		t.in.note("--initial has no effect: the history has no registers or counters")
	case t.byKey(form):
		for i := 0; i < len(form.items); i += 2 {
			if name, value := t.holder(form.items[i].String()), form.items[i+1]; t.initial[name] == nil {
				t.in.note("--initial names %s, which is not a register or counter of the history", form.items[i])
			} else if !value.isNil() {
				values[name] = value.String()
			}
		}
	default:
		for name := range t.initial {
			values[name] = form.String()
		}
	}
	return values
}

// byKey reports whether an initial value is a map from the history's keys to their values.
func (t *translator) byKey(form node) bool {
	for i := 0; form.kind == 'm' && i < len(form.items); i += 2 {
		if f := t.facts[form.items[i].String()]; f != nil && !f.wrote.maps {
			return true
		}
	}
	return false
}

// holder is the name of the register or counter that has a key of the history.
func (t *translator) holder(key string) string {
	if t.subjects[key] == counter {
		return counterPrefix + key
	}
	return t.named(key)
}

// guessed are the initial values that the first reads show, if the history is a violation without them.
func (t *translator) guessed(ctx context.Context, h *history.History) (map[string]string, error) {
	values, needed, empty := map[string]string{}, map[string]string{}, false
	for name, b := range t.initial {
		value, how := b.guess()
		if how >= possibly {
			values[name] = value
		}
		if how == certainly {
			needed[name] = value
		}
		empty = empty || how == wasEmpty
		b.writers, b.first = nil, nil // a check may follow, which needs the memory
	}
	for _, f := range t.facts {
		f.wrote.values = nil
	}
	if len(needed) == 0 {
		if len(values) == 0 {
			return nil, nil
		}
		if violates, err := t.in.violates(ctx, h); !violates || err != nil {
			return nil, err
		}
		needed = values
	}
	names := slices.Sorted(maps.Keys(needed))
	value, counters := needed[names[0]], t.initial[names[0]].counter
	what := "registers"
	if counters {
		what = "counters"
	}
	if empty || slices.ContainsFunc(names, func(name string) bool { return needed[name] != value }) {
		h.Meta.Incomplete = fmt.Sprintf("the first reads return values that no write explains: "+
			"if %s start with them, add --initial %s; if they start empty, add --initial nil", what, escape.Shell(t.mapOf(needed)))
		return values, nil
	}
	h.Meta.Incomplete = fmt.Sprintf("the first reads return %s, which no write explains: "+
		"if %s start with it, add --initial %s; if they start empty, add --initial nil", value, what, escape.Shell(spelled(value)))
	for name, b := range t.initial {
		if b.counter == counters && !b.appended {
			values[name] = value
		}
	}
	return values, nil
}

// violates asks the options whether the history is a violation as it stands.
func (in *importer) violates(ctx context.Context, h *history.History) (bool, error) {
	if in.Violates == nil {
		return false, nil
	}
	s, err := in.journal.Stream(ctx, *h)
	if err != nil {
		return false, err
	}
	return in.Violates(s)
}

// keysInMessage bounds the keys whose initial values a message shows.
const keysInMessage = 8

// mapOf writes initial values as Options.Initial takes them.
func (t *translator) mapOf(values map[string]string) string {
	var pairs []string
	for _, key := range slices.Sorted(maps.Keys(t.facts)) {
		if value, ok := values[t.holder(key)]; ok {
			pairs = append(pairs, spelled(key)+" "+spelled(value))
		}
	}
	if len(pairs) > keysInMessage {
		pairs = append(pairs[:keysInMessage], "…")
	}
	return "{" + strings.Join(pairs, ", ") + "}"
}

// spelled is a value in a form that is read as that value again.
func spelled(value string) string {
	r := &ednReader{text: value}
	if form, ok := r.next(); ok && !form.isNil() && form.String() == value {
		return value
	}
	return strconv.Quote(value)
}

// initial is what operations show of the first values of registers and counters, by name.
type initial map[string]*beginning

func (i initial) of(name string) *beginning {
	if i[name] == nil {
		i[name] = &beginning{writers: map[string][]attempt{}}
	}
	return i[name]
}

// beginning is what operations show of one first value. They are added in the order of their calls.
type beginning struct {
	counter  bool
	appended bool                 // it is a text that grows: reads show more than was written at once
	writers  map[string][]attempt // those that tried to write a value, as far as they matter to the first reads
	deleter  *operation           // the first that may have deleted it
	replaced *operation           // the write that returned first; of a counter, the addition that was called first
	first    []sighting           // reads that may have come before every write
	until    time.Duration        // when the last of them returned
}

// attempt is what has to be kept of an operation. A history may have many keys, each with several first reads and writes.
type attempt struct {
	number      int
	call, ret   time.Duration
	cas, failed bool
}

func attemptOf(op *operation) attempt {
	return attempt{op.number, op.call, op.ret, op.f == "cas", op.kind == "fail"}
}

// sighting is a value that an operation saw.
type sighting struct {
	by    attempt
	value node
}

func (b *beginning) see(op *operation, value node) {
	if r := b.replaced; r != nil && (r == op || !b.counter && op.call > r.ret) {
		return
	}
	if len(b.first) > 0 {
		last := b.first[len(b.first)-1]
		if last.by.ret < op.call && last.value.kind == value.kind && last.value.String() == value.String() {
			return // whatever explains the earlier read explains this one
		}
	}
	b.first, b.until = append(b.first, sighting{attemptOf(op), value}), max(b.until, op.ret)
}

func (b *beginning) write(op *operation, value node) {
	late := b.replaced != nil && op.call > max(b.replaced.ret, b.until) // then it only matters that it isn't the value's only writer
	if text := value.String(); !value.isNil() && (!late || len(b.writers[text]) == 1) {
		b.writers[text] = append(b.writers[text], attemptOf(op))
	} else if value.isNil() && op.kind != "fail" {
		b.deleter = cmp.Or(b.deleter, op)
	}
	if op.kind == "ok" && (b.replaced == nil || op.ret < b.replaced.ret) {
		b.replaced = op
	}
}

// evidence is how well the first reads show an initial value.
type evidence uint8

const (
	none      evidence = iota
	wasEmpty           // they show that there was none
	possibly           // a write may explain them too
	certainly          // no write can
)

// guess is the value that the first reads show best.
func (b *beginning) guess() (value string, best evidence) {
	for _, s := range b.first {
		switch how := b.weigh(s); {
		case how == wasEmpty:
			return "", wasEmpty
		case how > best, how == best && how != none && s.value.String() == usualInitial:
			value, best = s.value.String(), how
		}
	}
	return value, best
}

// usualInitial is what most tests put into their registers before they begin.
const usualInitial = "0"

// weigh says what a first read shows. A value that just one write has, which began before the read ended, is taken to come from
// there: that is how tests with unique values find reads of aborted and unfinished transactions.
func (b *beginning) weigh(s sighting) evidence {
	value := s.value.String()
	switch {
	case b.appended, b.counter && b.replaced != nil && b.replaced.call <= s.by.ret:
		return none
	case s.value.isNil() && b.deleter != nil && b.deleter.call <= s.by.ret:
		return none
	case s.value.isNil(), b.counter && value == "0":
		return wasEmpty
	}
	how, writers := certainly, b.writers[value]
	for _, w := range writers {
		switch {
		case w.call > s.by.ret:
			return how
		case len(writers) == 1 && !w.cas && value != usualInitial:
			return none
		case w.number != s.by.number && !w.failed:
			how = possibly
		}
	}
	return how
}
