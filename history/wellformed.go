package history

import (
	"fmt"
	"time"
)

// mostComplaints bounds the list that Wellformed gives; what is left out is counted in the last line.
const mostComplaints = 50

// complaints is a bounded list of sentences.
type complaints struct {
	lines []string
	more  int
}

func (c *complaints) add(format string, args ...any) {
	if len(c.lines) == mostComplaints {
		c.more++
		return
	}
	c.lines = append(c.lines, fmt.Sprintf(format, args...))
}

func (c *complaints) list() []string {
	if c.more > 0 {
		return append(c.lines, fmt.Sprintf("and %d more", c.more))
	}
	return c.lines
}

// Wellformed says what makes the history not a history, a sentence for each: no checker can judge one with such a fault.
func Wellformed(h *History) []string {
	f := NewForm()
	repeatedIDs(&f.complaints, h.Ops)
	for i := range h.Ops {
		f.op(&h.Ops[i])
	}
	return f.Complaints(h)
}

// Form is Wellformed for a history that comes in pieces.
type Form struct {
	complaints complaints
	previous   *Op
	last       map[Process]*lastOp
	heard      map[*Watch]heardUntil
}

// lastOp is what has to be known of a process's last operation.
type lastOp struct {
	id       int
	returned time.Duration
	unknown  bool
}

// heardUntil is the number of a watch's responses so far, and the time of the last one.
type heardUntil struct {
	responses int
	at        time.Duration
}

// NewForm returns a form that has seen nothing.
func NewForm() *Form { return &Form{last: map[Process]*lastOp{}, heard: map[*Watch]heardUntil{}} }

// Add takes the next piece, and reports whether all is well so far.
func (f *Form) Add(p *Piece) bool {
	for _, op := range p.Ops {
		f.op(op)
	}
	for _, d := range p.Responses {
		f.heard[d.Watch] = f.heard[d.Watch].next(&f.complaints, d.Watch, d.At)
	}
	return len(f.complaints.lines) == 0
}

// Complaints returns what is wrong with the pieces, and with their outline.
func (f *Form) Complaints(outline *History) []string {
	wellformedWatches(&f.complaints, outline.Watches)
	wellformedFaults(&f.complaints, outline.Faults)
	return f.complaints.list()
}

func (f *Form) op(op *Op) {
	c := &f.complaints
	if op.Return < op.Call {
		c.add("operation %d returns before its call: %v; if it got no response, set its return to when the client stopped waiting", op.ID, *op)
	}
	if op.Call < 0 {
		c.add("operation %d is called before the run's epoch: %v; measure all times from before the first call", op.ID, *op)
	}
	if f.previous != nil && op.Call < f.previous.Call {
		c.add("operation %d is out of order: called before operation %d, which is listed before it: %v", op.ID, f.previous.ID, *op)
	}
	if op.Request.Kind >= kinds || op.Request.Kind == Pause {
		c.add("operation %d has no valid request (kind %d); use a kind such as Get or Put", op.ID, op.Request.Kind)
	}
	if op.Result.Outcome > Fail {
		c.add("operation %d has an invalid outcome (%d); use OK, Fail, or Unknown", op.ID, op.Result.Outcome)
	}
	prev := f.last[op.Process]
	switch {
	case prev == nil:
		prev = &lastOp{}
		f.last[op.Process] = prev
	case prev.unknown:
		c.add("operation %d is by process %d, which ended with the unknown outcome of operation %d; "+
			"record that outcome, or continue with a new process number", op.ID, op.Process, prev.id)
	case op.Call < prev.returned:
		c.add("operation %d overlaps operation %d of the same process %d: called at %v, before the other returned at %v; "+
			"give each concurrent client its own process number", op.ID, prev.id, op.Process, op.Call, prev.returned)
	}
	ended := op.Result.Outcome == Unknown && !op.Result.Ambiguous() // the client may have taken the response at face value
	f.previous, *prev = op, lastOp{op.ID, op.Return, ended}
}

// next takes the time of a watch's next response.
func (h heardUntil) next(c *complaints, w *Watch, at time.Duration) heardUntil {
	if h.responses == 0 {
		h.at = w.Opened
	}
	if at < h.at {
		c.add("watch %d: response %d at %v is earlier than the preceding record, at %v", w.ID, h.responses, at, h.at)
	}
	return heardUntil{h.responses + 1, at}
}

// repeatedIDs finds operations with the same number. Numbers that only go up need no list.
func repeatedIDs(c *complaints, ops []Op) {
	rising := true
	for i := 1; i < len(ops) && rising; i++ {
		rising = ops[i].ID > ops[i-1].ID
	}
	if rising {
		return
	}
	ids := make(map[int]*Op, len(ops))
	for i := range ops {
		op := &ops[i]
		if first := ids[op.ID]; first != nil {
			c.add("operation %d appears twice: %v; %v", op.ID, *first, *op)
		}
		ids[op.ID] = op
	}
}

func wellformedWatches(c *complaints, watches []Watch) {
	ids := map[int]bool{}
	for _, w := range watches {
		if ids[w.ID] {
			c.add("watch %d appears twice; give each watch its own ID", w.ID)
		}
		ids[w.ID] = true
		if w.Closed < w.Opened {
			c.add("watch %d closes at %v, before it opens at %v", w.ID, w.Closed, w.Opened)
		}
		var heard heardUntil
		for i := range w.Responses {
			heard = heard.next(c, &w, w.Responses[i].At)
		}
		if w.Resumes >= w.ID {
			c.add("watch %d resumes watch %d, which does not come before it", w.ID, w.Resumes)
		}
	}
}

func wellformedFaults(c *complaints, faults []Fault) {
	ids := map[int]bool{}
	for i, f := range faults {
		if ids[f.ID] {
			c.add("fault %d appears twice; give each fault its own ID", f.ID)
		}
		ids[f.ID] = true
		if i > 0 && f.Start < faults[i-1].Start {
			c.add("fault %d is out of order: starts at %v, before fault %d, which is listed before it", f.ID, f.Start, faults[i-1].ID)
		}
		at := f.Start
		for _, mark := range []struct {
			name string
			at   time.Duration
		}{{"active", f.Active}, {"heal", f.Heal}, {"end", f.End}} {
			if mark.at == 0 {
				continue // not reached
			}
			if mark.at < at {
				c.add("fault %d (%s %s): %s at %v comes before %v", f.ID, f.Name, f.Target, mark.name, mark.at, at)
			}
			at = mark.at
		}
	}
}
