package harness

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/room"
)

const mib, gib = 1 << 20, 1 << 30

func TestJudgeable(t *testing.T) {
	for m, want := range map[room.Memory]string{
		{Used: 100 * mib, Free: 10 * mib}:                 "", // no history of that size is the problem
		{Used: 3 * gib, Free: 4 * gib}:                    "",
		{Used: 4 * gib, Free: 3 * gib}:                    "it takes 4.0 GiB, and the machine has only 3.0 GiB left",
		{Used: 200 * mib, Free: 150 * mib, Limited: true}: "the container or control group has only 150 MiB left",
	} {
		if err := judgeable(m); errors.Is(err, errHistoryTooLarge) != (want != "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v", m, err)
		}
	}
}

func TestDiskFor(t *testing.T) {
	night := Plan{Meta: history.Meta{Rate: 2000, Open: true}, Duration: 10 * time.Hour, Loads: []Load{{}}}
	if err := diskFor(night, "runs", gib); err == nil || !strings.Contains(err.Error(), "needs at least 2.1 GiB, and 1.0 GiB are free") {
		t.Errorf("a night on a small disk: %v", err)
	}
	short, few := night, night
	short.Duration, few.Loads = time.Minute, []Load{{Total: 1000}}
	if err := errors.Join(diskFor(night, "runs", 3*gib), diskFor(short, "runs", 50*mib), diskFor(few, "runs", gib)); err != nil {
		t.Error(err)
	}
}

// The load stops before the disk is full, the sooner the faster it fills.
func TestDiskLeft(t *testing.T) {
	for _, test := range []struct{ free, step, stops int64 }{{1000, 1, 97}, {1000, 40, 160}, {100, 1, 51}} {
		free := test.free * mib
		left := diskLeft(func() (int64, bool) { return free, true })
		for left() == nil {
			free -= test.step * mib
		}
		if free != test.stops*mib {
			t.Errorf("%+v: it stops at %d MiB", test, free/mib)
		}
	}
}
