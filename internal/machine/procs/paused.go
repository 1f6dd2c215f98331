package procs

import (
	"sync"
	"time"
)

// pauseCache remembers whether a process was paused when the operating system was last asked.
type pauseCache struct {
	query func() bool // asks the operating system

	mu      sync.Mutex
	paused  bool
	queried time.Time
}

// get returns an answer that is younger than maxAge.
func (c *pauseCache) get(maxAge time.Duration) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Since(c.queried) >= maxAge {
		c.paused = c.query()
		c.queried = time.Now()
	}
	return c.paused
}
