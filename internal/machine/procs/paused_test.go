package procs

import (
	"testing"
	"testing/synctest"
	"time"
)

// Polling asks the operating system once per period, unless the caller needs a fresh answer.
func TestPauseCache(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		queries, paused := 0, false
		cache := pauseCache{query: func() bool {
			queries++
			return paused
		}}
		for range 25 {
			cache.get(time.Second)
			time.Sleep(100 * time.Millisecond)
		}
		if queries != 3 {
			t.Errorf("%d queries in 2.5 s, want 3", queries)
		}
		paused = true
		if !cache.get(0) || !cache.get(time.Second) {
			t.Error("a fresh answer didn't replace the cached one")
		}
	})
}
