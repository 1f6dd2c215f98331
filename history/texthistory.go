package history

import (
	"context"
	"fmt"
	"strings"
	"time"
)

// lineForms read the lines of the text form that only add to a history's outline, by their first word.
var lineForms = map[string]func(*scanner, *History){
	"meta":      func(s *scanner, h *History) { readOptions(s, &h.Meta, metaFields) },
	"fault":     (*scanner).fault,
	"status":    (*scanner).status,
	"evidence":  (*scanner).evidence,
	"lead":      (*scanner).lead,
	"restored":  (*scanner).restored,
	"crash":     (*scanner).crash,
	"exit":      (*scanner).exit,
	"assertion": (*scanner).assertion,
	"snapshot":  (*scanner).snapshot,
	"sent":      (*scanner).sent,
	"sent-lead": (*scanner).sentLead,
	"vote":      (*scanner).vote,
	"away":      (*scanner).away,
	"commit":    (*scanner).commit,
	"wal":       (*scanner).wal,
	"state":     (*scanner).state,
	"disk":      (*scanner).diskLine,
	"saved-log": (*scanner).savedLog,
	"saved-db":  (*scanner).savedDatabase,
	"damage":    (*scanner).damage,
	"started":   (*scanner).started,
}

// String is the history in the text form that ParseHistory reads.
func (h *History) String() string {
	var b strings.Builder
	_ = h.Stream().Text(context.Background(), true, func(line []byte) error { // it is all in memory
		b.Write(line)
		return nil
	})
	return b.String()
}

// fault writes: fault 0 [8s 8.1s 10s 10.3s] kill leader nodes=(n2) took-effect evidence=("pid 41 is gone").
func (t *text) fault(f Fault) {
	t.bare(fmt.Sprintf("fault %d", f.ID))
	t.times(f.Start, f.Active, f.Heal, f.End)
	t.word(f.Name)
	t.word(f.Target)
	writeOptions(t, &f, faultFields)
}

func (s *scanner) fault(h *History) {
	f := Fault{ID: int(s.number("the fault's number"))}
	s.expect("[")
	f.Start = s.duration("the start")
	f.Active = s.duration("when it was active")
	f.Heal = s.duration("when healing began")
	f.End = s.duration("the end")
	s.expect("]")
	f.Name = s.word("the fault's name")
	f.Target = s.word("the fault's target")
	h.Faults = append(h.Faults, withOptions(s, f, faultFields))
}

// status writes: status n1 [3s] up running leader=n2 term=3 rev=8.
func (t *text) status(st Status) {
	t.bare("status")
	t.word(string(st.Node))
	t.times(st.At)
	if st.Up {
		t.bare("up")
	} else {
		t.bare("down")
	}
	t.word(st.State)
	writeOptions(t, &st, statusFields)
}

func (s *scanner) status(h *History) {
	st := Status{Node: NodeID(s.word("a node"))}
	st.At = s.moment()
	st.Up = s.keyword("up")
	if !st.Up && !s.keyword("down") {
		s.fail("expected up or down, found %s", s.rest())
	}
	st.State = s.word("the process's state")
	h.Statuses = append(h.Statuses, withOptions(s, st, statusFields))
}

// moment reads one time in brackets.
func (s *scanner) moment() time.Duration {
	s.expect("[")
	at := s.duration("a time")
	s.expect("]")
	return at
}
