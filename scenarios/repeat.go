package scenarios

import (
	"time"

	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// Repeat injects the faults at fixed times in several rounds. The zero value means one round.
type Repeat struct {
	Times int           // number of rounds, including the first
	Every time.Duration // from the start of one round to the start of the next
}

// maxRounds limits the size of a schedule that a short file can ask for.
const maxRounds = 100

func repeatTable(r *Repeat) object {
	return object{
		{"times", "number of rounds, including the first; at most 100", optional{integer(&r.Times), r.Times != 0}},
		{"every", "time from the start of one round to the start of the next", optional{duration(&r.Every), r.Every != 0}},
	}
}

// Delay returns how much later than the first round the last one starts.
func (r Repeat) Delay() time.Duration { return time.Duration(max(0, r.Times-1)) * r.Every }

// checkRepeat reports what is wrong with the scenario's rounds of faults.
func (s *Scenario) checkRepeat(say func(path, format string, args ...any)) {
	r := s.Faults.Repeat
	switch {
	case r == Repeat{}:
	case r.Times < 1 || r.Times > maxRounds:
		say("faults.repeat.times", "expected 1 to %d rounds, got %d", maxRounds, r.Times)
	case r.Every <= 0 || r.Every > s.Load.Duration:
		say("faults.repeat.every", "expected a time above 0 and up to load.duration (%s), got %s",
			units.FormatDuration(s.Load.Duration), units.FormatDuration(r.Every))
	case len(s.Faults.At) == 0:
		say("faults.repeat", "needs faults.at, which lists the faults to repeat")
	default:
		var end time.Duration
		for _, step := range s.Faults.At {
			end = max(end, step.T+step.For+r.Delay())
		}
		if end > s.Load.Duration && r.Times > 1 {
			say("faults.repeat", "round %d ends after the load, which lasts %s; it needs a load.duration of %s, or fewer rounds",
				r.Times, units.FormatDuration(s.Load.Duration), units.FormatDuration(end))
		}
	}
}
