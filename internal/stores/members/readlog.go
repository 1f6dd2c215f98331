package members

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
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

// lineBytes limits the length of each line that is kept.
const lineBytes = 2000

// ReadLog adds the crashes in the member's log to the evidence, and a note if the log can't be read. It corrects the timestamps from
// times in which a fault had changed the member's date.
func (m *Member) ReadLog(r Reading, e *history.Evidence) {
	file, err := os.Open(filepath.Join(m.Dir, r.Name))
	if err != nil {
		e.Notes = append(e.Notes, fmt.Sprintf("log: %v", err))
		if _, err := m.Process(); err == nil { // a member that was never started has no log
			e.LogIncomplete = true
		}
		return
	}
	defer file.Close()
	var (
		lines   = bufio.NewReader(file)
		dates   = m.date.corrector(r.Epoch)
		crashes = crashList{repeats: map[repeat]int{}}
		at      time.Duration
	)
	for no := 1; err == nil; no++ {
		var line string
		if line, err = lines.ReadString('\n'); err != nil && !errors.Is(err, io.EOF) {
			e.Notes = append(e.Notes, fmt.Sprintf("log: line %d: %v", no, err))
			e.LogIncomplete = true
		}
		line = m.redacted([]string{strings.TrimRight(line, "\r\n")})[0]
		if line == procs.LostOutput && !e.LogIncomplete {
			e.Notes = append(e.Notes, fmt.Sprintf("log: line %d: some output is missing", no))
			e.LogIncomplete = true
		}
		if line == procs.KilledInReport {
			crashes.cutOff()
			continue
		}
		if strings.HasPrefix(line, buildLine) { // the name of a build may look like a crash
			crashes.finish()
			continue
		}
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
	e.LogIncomplete = e.LogIncomplete || crashes.incomplete
	if crashes.dropped > 0 {
		e.Notes = append(e.Notes, fmt.Sprintf("log: %d more crash lines are omitted", crashes.dropped))
	}
}
