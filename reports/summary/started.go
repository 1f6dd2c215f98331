package summary

import (
	"strings"
	"time"
)

// Started returns when a run began in real time, or the zero time if that isn't known. All simulations begin on the same simulated day, so
// only their ID has the real one.
func Started(s *Summary) time.Time {
	if !s.Meta.Simulated {
		return s.Meta.Epoch
	}
	stamp, _, _ := strings.Cut(s.Meta.Run, "-")
	started, _ := time.Parse("20060102T150405Z", stamp) // the zero time for another kind of ID
	return started
}
