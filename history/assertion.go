package history

import (
	"fmt"
	"path"
	"time"
)

// Assertion is what a member reported about an assertion in its own code. It is recorded once, and again for each process in which it failed.
type Assertion struct {
	// At is when the report was read. The member made it between From and then.
	At      time.Duration `json:"at" text:"-"`
	Kind    string        `json:"kind" text:"-"`
	Message string        `json:"message" text:"-"`
	From    time.Duration `json:"from,omitempty"`
	// Held says that it was reached with a true condition. Failed says that it broke its rule, which a goal can't.
	Held   bool `json:"held,omitempty"`
	Failed bool `json:"failed,omitempty"`
	// MustRun says that an "always" has to be reached, unlike the SDK's AlwaysOrUnreachable.
	MustRun  bool   `json:"must_run,omitempty"`
	File     string `json:"file,omitempty"`
	Line     int    `json:"line,omitempty"`
	Function string `json:"function,omitempty"`
	Details  string `json:"details,omitempty"` // of a failure, as JSON; it may be cut short
}

// The kinds of assertions. AssertUnread is not an assertion: it stands for reports that couldn't be read, and its message says why.
const (
	AssertAlways      = "always"
	AssertUnreachable = "unreachable"
	AssertSometimes   = "sometimes"
	AssertReachable   = "reachable"
	AssertUnread      = "unread"
)

// Goal reports whether the assertion names something that a good test makes happen at least once.
func (a *Assertion) Goal() bool { return a.Kind == AssertSometimes || a.Kind == AssertReachable }

// Place returns where the assertion is in the source: "raft.go:4707".
func (a *Assertion) Place() string { return fmt.Sprintf("%s:%d", path.Base(a.File), a.Line) }

var assertionFields = tagged[Assertion]()

// assertionLines writes a line for each:
//
//	assertion n1 [4s] unreachable "lost commits" from=3s failed file=raft.go line=12
func assertionLines(all []Assertion, of func(word string, rest func(*text))) {
	for _, a := range all {
		of("assertion", func(t *text) { t.times(a.At); t.word(a.Kind); t.word(a.Message); writeOptions(t, &a, assertionFields) })
	}
}

func (s *scanner) assertion(h *History) {
	e := s.member(h)
	a := Assertion{At: s.moment(), Kind: s.word("the assertion's kind"), Message: s.word("the assertion's message")}
	e.Assertions = append(e.Assertions, withOptions(s, a, assertionFields))
}
