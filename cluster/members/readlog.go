package members

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/history/lastwords"
)

// Reading says how a driver reads a member's log.
type Reading struct {
	Name  string    // of the file in the member's directory on this machine
	Epoch time.Time // the start of the run
	// Skew is how far the clock of the member's machine is ahead of this machine's.
	Skew time.Duration
	// Ignore reports whether a line only looks like a crash; nil = none does.
	Ignore func(history.LogLine) bool
	// Each is called for every line, with the time of the last timestamp so far. It may be nil.
	Each func(at time.Duration, line string)
}

const (
	// maxCrashes limits the number of crash lines kept of a member's log, and lineBytes the length of each line.
	maxCrashes = 200
	lineBytes  = 2000
	// maxRepeats limits how often one exception is kept, so that it leaves room for other crashes.
	maxRepeats = 10
)

// ReadLog adds the crashes in the member's log to the evidence, and a note if the log can't be read. It corrects the timestamps from
// times in which a fault had changed the member's date.
func (m *Member) ReadLog(r Reading, e *history.Evidence) {
	file, err := os.Open(filepath.Join(m.Dir, r.Name))
	if err != nil {
		e.LogUnread, e.Notes = true, append(e.Notes, fmt.Sprintf("log: %v", err))
		return
	}
	defer file.Close()
	var (
		lines   = bufio.NewReader(file)
		dates   = m.date.corrector(r.Epoch)
		crashes = crashList{repeats: map[string]int{}}
		at      time.Duration
	)
	for no := 1; err == nil; no++ {
		var line string
		if line, err = lines.ReadString('\n'); err != nil && !errors.Is(err, io.EOF) {
			e.LogUnread, e.Notes = true, append(e.Notes, fmt.Sprintf("log: line %d: %v", no, err))
		}
		line = strings.TrimRight(line, "\r\n")
		stamp, dated := timestamp(line)
		if dated {
			at = dates.correct(stamp, stamp.Sub(r.Epoch)-r.Skew)
		}
		if r.Each != nil {
			r.Each(at, line)
		}
		c := history.LogLine{At: at, Class: lastwords.Class(line), Line: line[:min(len(line), lineBytes)], No: no, Undated: !dated}
		if c.Class != "" && (r.Ignore == nil || !r.Ignore(c)) {
			crashes.begin(c)
		} else {
			crashes.follow(c)
		}
	}
	crashes.finish()
	e.Crashes = append(e.Crashes, crashes.kept...)
	if crashes.dropped > 0 {
		e.Notes = append(e.Notes, fmt.Sprintf("log: %d more crash lines are left out", crashes.dropped))
	}
}

// crashList collects the crash lines of a log with their stack traces.
type crashList struct {
	kept    []history.LogLine
	dropped int
	trace   []string       // the last crash line and those after it; nil = its stack has been read
	repeats map[string]int // of exceptions, by their signatures
}

func (l *crashList) begin(c history.LogLine) {
	l.finish()
	if len(l.kept) == maxCrashes {
		l.dropped++
		return
	}
	l.kept, l.trace = append(l.kept, c), []string{c.Line}
}

// follow takes a line that doesn't begin a crash.
func (l *crashList) follow(c history.LogLine) {
	switch {
	case c.Class != "", len(l.trace) > lastwords.ReportLines, c.Line == lastwords.RaceFrame: // the member goes on logging after a data race
		l.finish()
	case l.trace != nil && c.Line != "":
		l.trace = append(l.trace, c.Line)
	}
}

// finish gives the last crash its stack, if it has one.
func (l *crashList) finish() {
	if l.trace == nil {
		return
	}
	last, report := &l.kept[len(l.kept)-1], lastwords.Report(l.trace)
	l.trace = nil
	alone, whole := lastwords.Of(report[:1]), lastwords.Of(report)
	if whole.Message != alone.Message || !slices.Equal(whole.Frames, alone.Frames) {
		last.Stack = strings.Join(report[1:], "\n")
	}
	if last.Class != lastwords.Exception {
		return
	}
	l.repeats[whole.Signature()]++
	if l.repeats[whole.Signature()] > maxRepeats {
		l.kept = l.kept[:len(l.kept)-1]
		l.dropped++
	}
}
