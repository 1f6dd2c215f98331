// Package cause holds what experiments have shown about the cause of a violation, and puts it into words.
//
// Package explain carries out the experiments. Their result is stored with the run that shows the violation.
package cause

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/internal/text/jsonfile"
)

// File is the file of a run that has its Cause.
const File = "cause.json"

// Cause is the result of all experiments with one violation. Times count from the start of the measured load, as those in results do.
type Cause struct {
	// Symptom is the title of the run's symptom that is explained. A run can have several.
	Symptom string `json:"symptom,omitempty"`
	// Claims has at least one item. If nothing was found, that item says so.
	Claims []Claim `json:"claims"`
	// Curve says how often the violation showed when the run was repeated exactly up to a moment, and went on with other choices.
	Curve []Point `json:"curve,omitempty"`
	// Decided is the point of no return: the curve jumps within it. nil = it has no such jump.
	Decided *Span `json:"decided,omitempty"`

	Runs    int     `json:"runs"`    // of all experiments
	Seconds float64 `json:"seconds"` // that they took together, each on one CPU
}

// Kind says what a claim is about.
type Kind string

// The kinds of claims.
const (
	Pause      Kind = "pause"       // a goroutine stops at a place
	Late       Kind = "late"        // messages are late
	SlowSync   Kind = "slow-sync"   // syncs are slow
	Crash      Kind = "crash"       // what a member was doing when it died
	Window     Kind = "window"      // a crash causes the violation after a certain step, and not before it
	Harmless   Kind = "harmless"    // a crash no longer causes it after a certain step
	Unsynced   Kind = "unsynced"    // a power loss only causes it if it drops a certain change
	Code       Kind = "code"        // the runs with the violation reach some code, and most others don't
	Race       Kind = "race"        // the violation is a data race, whose report names its two places
	Fault      Kind = "fault"       // the violation needs a fault
	NoTiming   Kind = "no-timing"   // it shows without any disturbance of timing
	NoReturn   Kind = "no-return"   // the moment from which it is hard to avoid
	NotLocated Kind = "not-located" // the experiments found nothing
)

// Claim is one statement about the cause, with the experiment that supports it.
type Claim struct {
	Kind Kind   `json:"kind"`
	Says string `json:"says"` // one sentence
	// Trigger says that the claim is about something that brings the bug out, and says nothing about where the bug is.
	Trigger bool `json:"trigger,omitempty"`
	// Trials are the arms of the experiment. A claim without any only reports what was seen in the run.
	Trials []Trial `json:"trials,omitempty"`
	Stacks []Stack `json:"stacks,omitempty"`
	// Unsynced lists what a member had written but not synced when it died.
	Unsynced []string `json:"unsynced,omitempty"`
}

// Label says in one word what the claim is about: a "cause", a "trigger", or the "timing".
func (c Claim) Label() string {
	switch {
	case c.Trigger || c.Kind == Fault:
		return "trigger"
	case c.Kind == NoTiming || c.Kind == NoReturn || c.Kind == NotLocated:
		return "timing"
	}
	return "cause"
}

// AboutCrash reports whether the claim's stacks are those of a member that is about to die.
func (c Claim) AboutCrash() bool { return c.Kind == Crash || c.Kind == Window || c.Kind == Unsynced }

// Trial is one arm of an experiment: Shown of Runs runs had the violation.
type Trial struct {
	Shown int    `json:"shown"`
	Runs  int    `json:"runs"`
	Of    string `json:"of"` // follows the numbers: "seeds with this pause"
}

// Stack is the part of a goroutine's stack that is the store's own code. The innermost call comes first. A stack without a member is only a
// place in the code.
type Stack struct {
	Member string        `json:"member"`
	At     time.Duration `json:"at"`
	Doing  string        `json:"doing"` // "pausing", "syncing a file"
	Frames []Frame       `json:"frames"`
	// Direct says that the second frame has called the first one itself, and not through a library.
	Direct bool   `json:"direct,omitempty"`
	Source []Line `json:"source,omitempty"` // around the first frame; nil = the source code wasn't found
}

// Frame is a place in the source code.
type Frame struct {
	Function string `json:"function"` // with the import path of its package
	File     string `json:"file"`
	Line     int    `json:"line"`
}

// Line is a line of source code.
type Line struct {
	Number int    `json:"number"`
	Text   string `json:"text"`
}

// A pause comes before its line, so the lines above show what has just been done.
const linesAbove, linesBelow = 6, 3

// Around returns the lines of a file around one of them.
func Around(file []string, line int) (lines []Line) {
	for number := max(1, line-linesAbove); number <= min(len(file), line+linesBelow); number++ {
		lines = append(lines, Line{Number: number, Text: file[number-1]})
	}
	return lines
}

// Point is one point of the curve: Shown of Runs runs that branched off at a moment had the violation.
type Point struct {
	At    time.Duration `json:"at"`
	Shown int           `json:"shown"`
	Runs  int           `json:"runs"`
}

// Span is the time between two moments.
type Span struct {
	From time.Duration `json:"from"`
	To   time.Duration `json:"to"`
}

// Decisive returns the moment to look at, and the member to look at if one stands out. That is the point of no return, or else the moment
// just before a crash. c may be nil.
func (c *Cause) Decisive() (at time.Duration, member string, found bool) {
	if c == nil {
		return 0, "", false
	}
	if i := slices.IndexFunc(c.Claims, func(claim Claim) bool { return len(claim.Stacks) > 0 && claim.Kind != Code }); i >= 0 {
		first := c.Claims[i].Stacks[0]
		at, member, found = first.At-time.Millisecond, first.Member, c.Claims[i].AboutCrash()
	}
	if c.Decided != nil {
		at, found = c.Decided.To, true
	}
	return at, member, found
}

// Read returns the cause that is stored in the directory of a run, or nil if there is none.
func Read(dir string) (*Cause, error) { return read[Cause](dir, File) }

func read[T any](dir, name string) (*T, error) {
	path := filepath.Join(dir, name)
	c := new(T)
	err := jsonfile.Read(path, c)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return c, nil
}
