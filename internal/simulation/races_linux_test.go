//go:build !whitewater_portable

package simulation

import (
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
)

// A process reports each kind of data race with both functions. It reports nothing if its goroutines are in order, also without a lock.
func TestDataRaces(t *testing.T) {
	program := buildForTest(t, recipe{folder: ".", pkg: "./testdata/races", flags: []string{"-gcflags=" + announceAccesses}})
	run := func(sharing string, seed, oneIn uint64) string {
		start := conductorStart(seed)
		start.RaceOneIn, start.RaceHandovers, start.RaceMean = oneIn, 2, int64(3*time.Millisecond)
		return runAlone(t, program, start, sharing)
	}
	for sharing, want := range map[string]string{
		"locked": "", "channel": "", "atomic": "", "neighbors": "", "readers": "", "locked, seldom": "", "in turns, seldom": "",
		"racy, seldom":   "data race between main.(*store).read and main.(*store).writeUnlocked",
		"racy read":      "data race between main.(*store).readUnlocked and main.(*store).write",
		"racy map":       "data race between main.(*store).lookUp and main.(*store).write",
		"racy read lock": "data race between main.(*store).read and main.(*store).writeShared",
		"racy two locks": "data race between main.(*store).write and main.(*store).writeOwnLock",
		"racy copy":      "data race between main.(*store).advance and main.(*store).copyElsewhere",
	} {
		for seed := range uint64(5) {
			said := run(sharing, seed, 1)
			if got := lastwords.Of(strings.Split(said, "\n")).Signature(); got != want {
				t.Errorf("%s, seed %d: got %q, want %q:\n%s", sharing, seed, got, want, said)
			}
			if again := run(sharing, seed, 1); again != said {
				t.Errorf("%s, seed %d: the second run differs:\n%s\n%s", sharing, seed, said, again)
			}
		}
		if said := run(sharing, 1, 0); said != "" {
			t.Errorf("%s: a process that doesn't look for races said %s", sharing, said)
		}
	}
	// A single write gets its pause only by chance.
	var said string
	for seed := range uint64(10) {
		said += run("racy once, seldom", seed, 1)
	}
	if found := strings.Count(said, "DATA RACE"); found < 4 {
		t.Errorf("%d of 10 seeds found the race of a single write with a read that a locked one follows", found)
	}
}
