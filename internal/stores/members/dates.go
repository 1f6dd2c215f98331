package members

import (
	"regexp"
	"strconv"
	"sync"
	"time"
)

// dateChanges records how faults have changed a member's date, so that the timestamps in its log can be corrected.
type dateChanges struct {
	mu  sync.Mutex
	all []dateChange
}

// dateChange is a moment from which a member's date is wrong in another way, or right again.
type dateChange struct {
	at    time.Time
	ahead time.Duration // how wrong the date is at that moment
	rate  float64
	// after is the last timestamp that the member had logged by then. A date that is set back passes the same times twice, so only the
	// position in the log says which of them a timestamp means.
	after time.Time
}

// tailer is the part of a process that shows its log.
type tailer interface{ Tail(lines int) []string }

// shift records that the date of a process jumps, and runs at a new rate from now on.
func (d *dateChanges) shift(p tailer, jump time.Duration, rate float64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	last := d.last()
	ahead := last.ahead + jump
	if last.rate != 1 {
		ahead += time.Duration(float64(time.Since(last.at)) * (last.rate - 1))
	}
	d.add(p, ahead, rate)
}

// restore records that the date is right from now on.
func (d *dateChanges) restore(p tailer) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.add(p, 0, 1)
}

func (d *dateChanges) last() dateChange {
	if len(d.all) == 0 {
		return dateChange{rate: 1}
	}
	return d.all[len(d.all)-1]
}

func (d *dateChanges) add(p tailer, ahead time.Duration, rate float64) {
	last := d.last()
	if last.rate == 1 && rate == 1 && last.ahead == ahead {
		return
	}
	change := dateChange{at: time.Now(), ahead: ahead, rate: rate, after: last.after}
	for _, line := range p.Tail(tailLines) {
		if stamp, ok := timestamp(line); ok {
			change.after = stamp
		}
	}
	d.all = append(d.all, change)
}

// corrector returns a corrector for one pass over the log. epoch is the start of the run.
func (d *dateChanges) corrector(epoch time.Time) *corrector {
	d.mu.Lock()
	defer d.mu.Unlock()
	now := time.Since(epoch)
	c := &corrector{periods: []period{{dateChange: dateChange{rate: 1}, to: now}}}
	for i, change := range d.all {
		c.periods[i].to = change.at.Sub(epoch)
		c.periods = append(c.periods, period{change, change.at.Sub(epoch), now})
	}
	return c
}

// corrector turns the timestamps of a log, in their order, into times of the run.
type corrector struct {
	periods  []period
	current  int       // the period that the log has reached
	previous time.Time // the last timestamp
}

// period is the time from one change of the date to the next.
type period struct {
	dateChange
	from, to time.Duration
}

// changeTakes is how long it may take until a process sees a change of its date.
const changeTakes = 250 * time.Millisecond

// correct returns when a line was logged. shown is its timestamp as a time of the run.
func (c *corrector) correct(stamp time.Time, shown time.Duration) time.Duration {
	if len(c.periods) == 1 {
		return shown
	}
	for c.current+1 < len(c.periods) && c.periods[c.current+1].begins(c.previous, stamp) {
		c.current++
	}
	c.previous = stamp
	at, miss := c.periods[c.current].time(shown)
	if miss <= changeTakes {
		return at
	}
	// The line was logged while the date was being changed, or the log has lost the line that marks a change.
	for i, p := range c.periods {
		if other, by := p.time(shown); by < miss && i >= c.current-1 {
			at, miss, c.current = other, by, max(c.current, i)
		}
	}
	return at
}

// begins reports whether the period begins between two consecutive timestamps.
func (p period) begins(previous, next time.Time) bool {
	return p.after.IsZero() || p.after.Equal(previous) && !next.Equal(previous)
}

// time returns the moment of the period at which the date was closest to the one shown, and by how much the period misses it.
func (p period) time(shown time.Duration) (at, miss time.Duration) {
	exact := p.from + time.Duration(float64(shown-p.from-p.ahead)/p.rate)
	at = min(max(exact, p.from), p.to)
	return at, (exact - at).Abs()
}

// stampPattern matches a date with a time zone, or zap's seconds since 1970, at the beginning of a line or in its field for the time.
var stampPattern = regexp.MustCompile(`(?:^\[?|(?:^|[{,"@ ])(?:ts|time|timestamp)(?:":"?|="?))` +
	`(?:(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:?\d\d))|(\d{10}\.\d+))`)

// stampBytes is how much of a line is searched for its timestamp.
const stampBytes = 100

// timestamp returns the time at which a line was logged. A time without a zone is of no use, because the member's zone isn't known.
func timestamp(line string) (time.Time, bool) {
	m := stampPattern.FindStringSubmatch(line[:min(len(line), stampBytes)])
	if m == nil {
		return time.Time{}, false
	}
	if seconds, err := strconv.ParseFloat(m[2], 64); err == nil {
		return time.UnixMicro(int64(seconds * 1e6)), true
	}
	stamp, err := time.Parse(time.RFC3339Nano, m[1])
	if err != nil {
		stamp, err = time.Parse("2006-01-02T15:04:05.999999999Z0700", m[1])
	}
	return stamp, err == nil
}
