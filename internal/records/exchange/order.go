package exchange

import (
	"fmt"
	"slices"
	"time"
)

// order sorts the events by their indexes or times, or refuses a file whose lines are clearly not in the order of time. Times that
// can't be true are taken away: no latency may come of them.
func (in *importer) order() error {
	indexed := in.Order == Checked && in.byIndex()
	if in.Order == Checked && !indexed {
		if err := in.numberedApart(); err != nil {
			return err
		}
	}
	if in.Order == ByTime {
		for _, e := range in.events.heads() {
			if !e.timed {
				return fmt.Errorf("line %d: an event without a time can't be ordered by time", e.line)
			}
		}
		in.events.sortBy(func(e event) int64 { return e.time })
	} else if err := in.contradiction(indexed); err != nil {
		if in.Order == Checked && (!indexed || in.joined()) { // joined logs may have been numbered afterwards
			return err
		}
		in.untime("the times contradict the order of the lines, so latency isn't computed")
		return nil
	}
	if missing := in.missing(); missing > 0 {
		in.untime("%d events have no time, so latency isn't computed", missing)
	} else if typical := in.typical(); typical >= 0 && typical < int64(time.Microsecond) {
		in.untime("the timestamps imply that operations took %d ns (:time is in nanoseconds), so they are only used to order events", typical)
	}
	return nil
}

// byIndex sorts the events by their indexes, if each event of a client has one of its own: in Jepsen's histories, that is the order.
func (in *importer) byIndex() bool {
	var last int64
	index := func(e event) int64 {
		if e.indexed { // otherwise it is a line of the nemesis, which stays behind the line before it
			last = e.index
		}
		return last
	}
	taken, sorted := make([]int64, 0, len(in.events.places)), true
	for _, e := range in.events.heads() {
		before := last
		sorted = index(e) >= before && sorted
		switch {
		case e.process == nemesis:
		case !e.indexed:
			return false
		default:
			taken = append(taken, e.index)
		}
	}
	slices.Sort(taken)
	if len(slices.Compact(taken)) < len(taken) {
		return false
	}
	if last = 0; !sorted {
		in.events.sortBy(index)
	}
	return true
}

// numberedApart refuses the joined logs of clients that have no times and whose indexes go back: nothing shows the order.
func (in *importer) numberedApart() error {
	if !in.joined() || in.events.contains(isTimed) {
		return nil
	}
	var last event
	for _, e := range in.events.heads() {
		if !e.indexed || e.kind != "invoke" || e.process == nemesis {
			continue
		}
		if last.indexed && e.index < last.index {
			return fmt.Errorf("line %d: :index %d follows %d, and some indexes are missing or repeated, so the order of events isn't known: "+
				"give each line an :index of its own, or a :time; if the lines are in the right order, say so (--order lines)", e.line, e.index, last.index)
		}
		last = e
	}
	return nil
}

// contradiction is the first line whose time can't be true if the lines are in the order of events. Times that step back
// a little are normal: tools stamp an event before they write it. In the joined logs of clients no two processes take
// turns, and then any step back counts. With indexes, the times of invocations don't: Jepsen stamps one before it connects again.
func (in *importer) contradiction(indexed bool) error {
	joined := in.joined()
	open := map[string]int64{} // when each process's operation was invoked
	var first, last, whole int64
	var by string // the process of the operation that was invoked last, of those that are complete; of joined logs, that of the last event
	for _, e := range in.events.heads() {
		if !e.timed || e.process == nemesis {
			continue
		}
		if last == 0 {
			first, whole = e.time, e.time
		}
		first, last = min(first, e.time), max(last, e.time)
		back := whole - e.time
		if indexed && e.kind == "invoke" {
			back = 0
		}
		if back > int64(time.Second) || back > (last-first)/4 || joined && back > 0 {
			return fmt.Errorf("line %d: time %d is before %d, the time of an operation of process %s that completed on an earlier line: "+
				"if the file joins the logs of several clients, order it by time (--order time); if its lines are in the right order, say so (--order lines)",
				e.line, e.time, whole, by)
		}
		if joined && e.time > whole {
			whole, by = e.time, e.process
		}
		if began, ok := open[e.process]; ok && e.kind != "invoke" {
			delete(open, e.process)
			if began > whole {
				whole, by = began, e.process
			}
		} else if e.kind == "invoke" {
			open[e.process] = e.time
		}
	}
	return nil
}

// joined reports whether all lines of each process stand together.
func (in *importer) joined() bool {
	seen, before := map[string]bool{}, nemesis
	for _, e := range in.events.heads() {
		process := e.process
		if process == nemesis || process == before {
			continue
		}
		if seen[process] {
			return false
		}
		seen[process], before = true, process
	}
	return len(seen) > 1
}

// missing is how many of the clients' events have no time, where others have one: half of a latency is none.
func (in *importer) missing() (n int) {
	timed := false
	for _, e := range in.events.heads() {
		switch {
		case e.process == nemesis:
		case e.timed:
			timed = true
		default:
			n++
		}
	}
	if !timed {
		return 0
	}
	return n
}

// typical is the median time that an answer took, in nanoseconds, as the events say; -1 if none has a time.
func (in *importer) typical() int64 {
	open := map[string]int64{}
	var took []int64
	for _, e := range in.events.heads() {
		switch began, ok := open[e.process]; {
		case !e.timed || e.process == nemesis:
		case e.kind == "invoke":
			open[e.process] = e.time
		case ok && e.kind == "ok":
			took = append(took, e.time-began)
		}
	}
	if len(took) == 0 {
		return -1
	}
	slices.Sort(took)
	return max(0, took[len(took)/2])
}

// untime leaves the order of the events, and nothing else of their times.
func (in *importer) untime(why string, args ...any) {
	in.note(why, args...)
	in.untimed = true
}
