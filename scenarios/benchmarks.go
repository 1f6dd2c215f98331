package scenarios

import (
	"cmp"
	"math"
	"strconv"
)

// distributions are the values of Keys.Distribution.
var distributions = []string{"uniform", "zipf", "latest"}

const (
	// maxStreams limits the connections of a load's watchers.
	maxStreams = 4096
	// maxWatchers limits how often each write is recorded.
	maxWatchers = 100_000
	// maxEvents limits what each watcher has to catch up on.
	maxEvents = 10_000
	// maxKeySpace leaves room for dividing the keys among load generators.
	maxKeySpace = min(1<<48, math.MaxInt)
)

// watchers is a number of watchers. It stores 0 as NoWatchers, because the zero value stands for the default.
type watchers struct{ to *int }

func (w watchers) Set(text string) error {
	err := integer(w.to).to.Set(text)
	*w.to = cmp.Or(*w.to, NoWatchers)
	return err
}

func (w watchers) String() string { return strconv.Itoa(max(0, *w.to)) }

// checkBenchmark says which settings of benchmarks don't go together.
func (l *Load) checkBenchmark(say func(path, format string, args ...any)) {
	switch {
	case l.Streams > maxStreams:
		say("load.streams", "expected at most %d streams, got %d", maxStreams, l.Streams)
	case l.Watchers > maxWatchers:
		say("load.watchers", "expected at most %d watchers, got %d", maxWatchers, l.Watchers)
	case l.Streams > l.Watchers && l.Watchers > 0:
		say("load.streams", "%d streams need at least as many load.watchers", l.Streams)
	case l.Streams == 0 && l.Watchers > maxStreams:
		say("load.watchers", "at most %d watchers can have a stream each, got %d; load.streams lets them share",
			maxStreams, l.Watchers)
	}
	if l.Events > maxEvents {
		say("load.events", "expected at most %d events, got %d", maxEvents, l.Events)
	}
	if l.Keys.Sequential && l.Keys.Distribution != "" && l.Keys.Distribution != "uniform" {
		say("load.keys.sequential", "sequential keys can't have the distribution %s; use uniform", l.Keys.Distribution)
	}
}

// keySpace is a number of keys. Most of them may never be written, so it can be larger than other numbers.
func keySpace(to *int) quantity { return number(whole[int]{to, maxKeySpace}) }

// percentLeft is a percentage whose default is 100. It stores what is left of 100, so that the default is zero.
type percentLeft struct{ to *int }

func (p percentLeft) Set(text string) error {
	var percent int
	err := whole[int]{&percent, 100}.Set(text)
	*p.to = 100 - percent
	return err
}

func (p percentLeft) String() string { return strconv.Itoa(100 - *p.to) }
