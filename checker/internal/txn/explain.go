package txn

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// contradiction records a cycle of transactions.
func (c *check) contradiction(steps []step) {
	a := Anomaly{Name: name(steps)}
	if c.report.Counts[a.Name] < PerName {
		c.explain(&a, steps)
	}
	c.found(a)
}

// name is what Adya and Elle call a cycle.
func name(steps []step) string {
	count, timed, apart := map[kind]int{}, false, true
	for i, s := range steps {
		count[s.kind]++
		timed = timed || s.timed || s.kind == real
		apart = apart && (s.kind != rw || steps[(i+1)%len(steps)].kind != rw)
	}
	name := broken.G2Item
	switch {
	case count[rw] == 1:
		name = broken.GSingle
	case count[rw] > 1 && apart:
		name = broken.GNonadjacent
	case count[rw] == 0 && count[wr] > 0:
		name = broken.G1c
	case count[rw] == 0:
		name = broken.G0
	}
	switch {
	case timed:
		name += "-realtime"
	case count[process] > 0:
		name += "-process"
	}
	return name
}

// explain says why a cycle is a contradiction. T1 is where it begins.
func (c *check) explain(a *Anomaly, steps []step) {
	var txns, seen []int32
	var boxes []box
	for i, s := range steps {
		txns = append(txns, s.from)
		op := &c.txns[s.from]
		a.Steps = append(a.Steps, fmt.Sprintf("T%d is op %d", i+1, op.id))
		b := box{title: fmt.Sprintf("T%d: op %d, client %d on %s, %s to %s", i+1, op.id, op.process, op.node, c.h.When(op.call), c.h.When(op.back)), arrow: s.kind}
		for _, m := range c.of(s.from) {
			b.lines = append(b.lines, m.verb()+" "+c.show(m.version))
		}
		boxes = append(boxes, b)
	}
	for i, s := range steps {
		from, to := i+1, (i+1)%len(steps)+1
		because, times, witnesses := c.because(s, fmt.Sprintf("T%d", from), fmt.Sprintf("T%d", to))
		seen = append(seen, witnesses...)
		switch to {
		case 1:
			a.Why += "yet " + because
			a.Steps = append(a.Steps, fmt.Sprintf("%d. yet T%d < T1, because %s%s: a contradiction", from, from, because, times))
		case 2:
			a.Why = fmt.Sprintf("no order of %s is possible: %s, ", names(len(steps)), because)
			fallthrough
		default:
			a.Steps = append(a.Steps, fmt.Sprintf("%d. T%d < T%d, because %s%s", from, from, to, because, times))
		}
	}
	a.Ops = places(append(txns, seen...)...)
	a.SVG = draw(a.Name, boxes)
}

func names(n int) string {
	if n > 3 {
		return fmt.Sprintf("T1 to T%d", n)
	}
	all := []string{"T1", "T2", "T3"}[:n]
	return strings.Join(all[:n-1], ", ") + " and " + all[n-1]
}

// because is the reason for a step from transaction a to b, as half a sentence. If it rests on the times of other operations, it also returns
// these, in words and by their numbers.
func (c *check) because(s step, a, b string) (why, times string, witnesses []int32) {
	x, y := &c.txns[s.from], &c.txns[s.to]
	switch s.kind {
	case process:
		return fmt.Sprintf("client %d ran %s before %s", x.process, a, b), "", nil
	case real:
		return fmt.Sprintf("%s returned at %s, before %s was called at %s", a, c.h.When(x.back), b, c.h.When(y.call)), "", nil
	case wr:
		return fmt.Sprintf("%s wrote %s, which %s read", a, c.show(s.version), b), "", nil
	}
	did := (&micro{write: s.kind == ww}).verb()
	mine := c.of(s.from)
	old := mine[slices.IndexFunc(mine, func(m micro) bool {
		return c.versions[m.version].key == c.versions[s.version].key && m.write == (s.kind == ww)
	})].version
	if !s.timed {
		return fmt.Sprintf("%s %s %s, which %s replaced by %s", a, did, c.show(old), b, c.show(s.version)), "", nil
	}
	why = fmt.Sprintf("%s %s %s, which is older than %s that %s wrote", a, did, c.show(old), c.show(s.version), b)
	if there, asked := c.zone(old), c.zone(s.version); there.first != none && c.versions[old].value != "" {
		times = fmt.Sprintf(" (op %d saw the older value and returned at %s, op %d was called at %s and saw the newer one)",
			c.txns[there.first].id, c.h.When(there.there), c.txns[asked.last].id, c.h.When(asked.asked))
		witnesses = []int32{there.first, asked.last}
	}
	return why, times, witnesses
}
