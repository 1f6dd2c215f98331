package footprint

import (
	"context"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/delay"
	"github.com/whitewater-kv/whitewater/internal/machine/room"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

const (
	// probeEvery is the least time between two syncs. A slow disk gets fewer, so that they take at most 1/probeRatio of its time.
	probeEvery = 100 * time.Millisecond
	probeRatio = 50
	// A sync is late if it takes usualFactor times as long as the quickest one, and at least usualSync, which is etcd's advice for its p99.
	usualFactor = 4
	usualSync   = 10 * time.Millisecond
)

// stalls measures for how long the disk stands still.
type stalls struct {
	mu      sync.Mutex
	found   delay.Interval // since the last drain
	syncing bool
	began   time.Duration // of the sync that is under way
	usual   time.Duration // the longest time for a sync that isn't late; 0 = not known yet
	counted time.Duration // the part of that sync's lateness that is already counted
}

// watch probes the disk that has dir until ctx ends. If the disk refuses that, the run will report why.
func (s *stalls) watch(ctx context.Context, dir string, now func() time.Duration) {
	probe, err := room.OpenSyncProbe(dir)
	if err != nil {
		return
	}
	defer probe.Close()
	var quickest time.Duration
	for {
		s.beginSync(now())
		took, err := probe.Sync()
		if err == nil && (quickest == 0 || took < quickest) {
			quickest = took
		}
		s.endSync(now(), max(usualSync, usualFactor*quickest))

		if sleep.For(ctx, min(max(probeEvery, probeRatio*quickest), sampleEvery)) != nil {
			return
		}
	}
}

func (s *stalls) beginSync(at time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.syncing, s.began, s.counted = true, at, 0
}

// endSync counts the rest of a sync's lateness. A stall may have begun during the pause before the sync.
func (s *stalls) endSync(at, usual time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.usual = usual
	s.countSync(at)
	s.found.Disk += min(s.counted, probeEvery)
	s.syncing = false
}

func (s *stalls) countSync(until time.Duration) {
	late := until - s.began - max(s.usual, usualSync)
	if s.syncing && late > s.counted {
		s.found.Disk += late - s.counted
		s.found.LongestSync, s.counted = max(s.found.LongestSync, late), late
	}
}

// drainInto moves what was found to an interval that ends now.
func (s *stalls) drainInto(in *delay.Interval) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.countSync(in.To)
	in.Disk, in.LongestSync = s.found.Disk, s.found.LongestSync
	s.found = delay.Interval{}
}
