package story

import (
	"regexp"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
	"github.com/whitewater-kv/whitewater/internal/records/traffic"
)

// line is a line of a member's log. It is only taken apart if it is shown, because hunts tell the stories of thousands of runs.
type line struct {
	at    time.Duration
	raw   string
	known string // its gist, once that has been needed
}

// lineBytes is how much of a line is looked at.
const lineBytes = 2000

func (l *line) text() string   { return clip(lastwords.Plain(l.raw), quoteLength) }
func (l *line) alarming() bool { return lastwords.Alarming(l.raw) }

// message returns the line's text up to its first field.
func (l *line) message() string {
	message, _, fields := strings.Cut(lastwords.Plain(l.raw), "=")
	if fields {
		message = message[:strings.LastIndex(message, " ")+1]
	}
	return message
}

// aboutSnapshot reports whether the line's message mentions a snapshot. Its fields don't count: many have one among their settings.
func (l *line) aboutSnapshot() bool {
	return strings.Contains(l.raw, "napshot") && strings.Contains(l.message(), "napshot")
}

// restoring matches the words with which stores say that they take their state from a snapshot.
var restoring = regexp.MustCompile(`(?i)\b(?:restor|install|recover|load|appl[yi])`)

func (l *line) aboutRestore() bool { return l.aboutSnapshot() && restoring.MatchString(l.message()) }

// A message is routine if a member has logged it more often than usualLines times within its last routineLines lines.
const usualLines, routineLines = 5, 400

// digits matches words with digits: the IDs, addresses, and counts that differ between lines with the same message.
var digits = regexp.MustCompile(`\S*\d\S*`)

// gist returns the line's message without what varies.
func (l *line) gist() string {
	if l.known == "" {
		l.known = digits.ReplaceAllString(l.message(), "…") + "."
	}
	return l.known
}

// routine reports whether a member logs lines like this one all the time, so that it says nothing about its moment.
func (r *Run) routine(node history.NodeID, l *line) bool {
	lines, alike := r.logs[node], 0
	end := sort.Search(len(lines), func(i int) bool { return lines[i].at > l.at })
	for i := end - 1; i >= max(0, end-routineLines) && alike <= usualLines; i-- {
		if lines[i].gist() == l.gist() {
			alike++
		}
	}
	return alike > usualLines
}

// lastLine returns a member's last line of some kind between two moments, or nil.
func (r *Run) lastLine(node history.NodeID, from, to time.Duration, fits func(*line) bool) *line {
	lines := r.logs[node]
	for i := len(lines) - 1; i >= 0 && lines[i].at >= from; i-- {
		if lines[i].at <= to && fits(&lines[i]) {
			return &lines[i]
		}
	}
	return nil
}

// CountLines returns how many of a member's log lines from some moment on contain a text. Lines that can't be dated don't count.
func (r *Run) CountLines(node history.NodeID, text string, from time.Duration) (n int) {
	for _, l := range r.logs[node] {
		if l.at >= from && strings.Contains(l.raw, text) {
			n++
		}
	}
	return n
}

// readLog dates the lines of a log. The sizes that the log had say when a line was written, to within traffic.LogPeriod, whatever the
// member's clock showed. A timestamp that agrees with them is more exact. Lines that can't be dated either way are left out.
func (r *Run) readLog(node history.NodeID, text []byte, sizes []traffic.LogSize) (lines []line) {
	if !slices.IsSortedFunc(sizes, func(a, b traffic.LogSize) int { return int(min(max(a.Bytes-b.Bytes, -1), 1)) }) {
		sizes = nil // the middle of the log was cut out
	}
	var offset int64
	var last time.Duration
	seen := 0 // the first size that includes the line
	for raw := range strings.Lines(string(text)) {
		for offset += int64(len(raw)); seen < len(sizes) && sizes[seen].Bytes < offset; {
			seen++
		}
		at, dated := r.timestamp(raw)
		if seen == len(sizes) {
			dated = dated && at >= last && !r.wrongDate(node, at)
		} else if by := sizes[seen].At; !dated || at > by || seen > 0 && at < by-traffic.LogPeriod-time.Millisecond {
			at, dated = by, true
		}
		if raw = strings.TrimSpace(raw); dated && at <= r.end && raw != "" {
			last = max(last, at)
			lines = append(lines, line{at: last, raw: strings.ToValidUTF8(raw[:min(len(raw), lineBytes)], "")})
		}
	}
	return lines
}

// wrongDate reports whether a fault may have changed a member's date at a moment.
func (r *Run) wrongDate(node history.NodeID, at time.Duration) bool {
	return slices.ContainsFunc(r.h.Faults, func(f history.Fault) bool {
		return f.Does(history.ShiftsClock, history.ShiftsDate) && slices.Contains(f.Nodes, node) && verdict.Active(&f, at, at)
	})
}

// stamp matches a time with fractions of a second. Its zone is taken to be UTC, as in a simulation, or else that of this machine.
var stamp = regexp.MustCompile(`(\d{4})[-/](\d\d)[-/](\d\d)[T ](\d\d:\d\d:\d\d[.,]\d+)`)

// stampBytes is how much of a line is searched for its timestamp.
const stampBytes = 80

func (r *Run) timestamp(raw string) (at time.Duration, ok bool) {
	m := stamp.FindStringSubmatch(raw[:min(len(raw), stampBytes)])
	if m == nil {
		return 0, false
	}
	for _, zone := range []*time.Location{time.UTC, time.Local} {
		t, err := time.ParseInLocation("20060102 15:04:05", m[1]+m[2]+m[3]+" "+m[4], zone)
		at = t.Sub(r.h.Meta.Epoch)
		if ok = err == nil && at >= 0; r.h.Meta.Simulated || ok && at <= r.end {
			break
		}
	}
	return at, ok
}
