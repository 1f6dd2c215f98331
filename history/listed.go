package history

import (
	"strconv"
	"time"
)

// ListedRequests is the workload of runs whose scenario lists every request.
const ListedRequests = "requests"

// ProgramSteps is the workload of runs whose load is a program. Each step is an operation of the kind Call.
const ProgramSteps = "program"

// Programmed reports whether the load was a program.
func (m *Meta) Programmed() bool { return m.Workload == ProgramSteps }

// Listed reports whether the load was a list of requests, or a program. Such a load may be tiny, and needn't keep the conventions of any workload.
func (m *Meta) Listed() bool { return m.Workload == ListedRequests || m.Programmed() }

// Line is one line of a list of requests: what a client sends to a member, or a watch that it opens there.
type Line struct {
	Client  Process
	Node    NodeID
	At      time.Duration // the earliest time to send it, from the start of the load
	Request Request
	Watch   *Watch // in place of Request; only the fields that ask for something are set
}

// String returns the line in the form of an operation without its answer: "p1 n2 [30ms] put x 1", or "p1 n2 watch key=x start=3".
func (l Line) String() string {
	t := &text{}
	t.bare("p" + strconv.Itoa(int(l.Client)))
	t.word(string(l.Node))
	if l.At > 0 {
		t.times(l.At)
	}
	t.bare(l.Asks())
	return string(t.b)
}

// Asks returns the request or the watch as text.
func (l Line) Asks() string {
	if l.Watch == nil {
		return l.Request.String()
	}
	t := &text{}
	t.bare("watch")
	writeOptions(t, l.Watch.Asked(), watchFields)
	return string(t.b)
}

// Asked returns what a watch asks for, without its place in a run and without what became of it.
func (w *Watch) Asked() *Watch {
	return &Watch{
		Key: w.Key, End: w.End, User: w.User, Start: w.Start, PrevKV: w.PrevKV, Progress: w.Progress, Fragment: w.Fragment,
		NoPut: w.NoPut, NoDelete: w.NoDelete, NeedsLeader: w.NeedsLeader, Stream: w.Stream, Resumes: -1,
	}
}

// ParseLine reads a line in the form that Line.String writes.
func ParseLine(line string) (Line, error) {
	s := &scanner{line: line}
	l := Line{Client: s.process(), Node: NodeID(s.word("a member"))}
	if s.ahead("[") {
		l.At = s.moment()
	}
	if s.keyword("watch") {
		l.Watch = &Watch{Resumes: -1}
		readOptions(s, l.Watch, watchFields)
	} else {
		s.request(&l.Request)
	}
	if err := s.finish(); err != nil {
		return l, err
	}
	if s.vet(&l); s.err != nil {
		return l, s.err
	}
	return l, nil
}

// vet refuses what the text form can say, but no client can send.
func (s *scanner) vet(l *Line) {
	s.at = 0
	switch w := l.Watch; {
	case l.Client < 0:
		s.fail("the number of client p%d is negative", l.Client)
	case l.At < 0 || l.Request.Wait < 0:
		s.fail("times can't be negative")
	case l.Request.Kind == Apply:
		s.fail("apply only occurs in histories of other tools, and can't be sent")
	case w != nil && w.Key == "" && w.End == "":
		s.fail("a watch needs a key, as in watch key=x")
	case w != nil && (w.Resumes != -1 || w.Compacted != 0 || w.Error != ""):
		s.fail("resumes, compacted, and error describe a watch's outcome, and aren't allowed in a request")
	}
}

// ParseLines reads a list of requests. The error names the line.
func ParseLines(texts []string) (lines []Line, err error) {
	for i, text := range texts {
		l, err := ParseLine(text)
		if problem, ok := err.(*parseError); ok {
			problem.Line = i + 1
			return nil, problem
		}
		lines = append(lines, l)
	}
	return lines, nil
}
