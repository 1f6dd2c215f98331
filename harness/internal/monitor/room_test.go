package monitor

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/room"
	"github.com/whitewater-kv/whitewater/internal/plans"
)

const mib, gib = 1 << 20, 1 << 30

// memoryOf is memoryLeft for a run that began with plenty of it.
func memoryOf(m room.Memory, kept bool) error {
	now := room.Memory{Free: 8 * gib}
	left := memoryLeft(func() (room.Memory, bool) { return now, true }, kept)
	now = m
	return left()
}

func TestMemoryLeft(t *testing.T) {
	for _, test := range []struct {
		room.Memory
		kept bool
		want string
	}{
		{room.Memory{Used: 3 * gib, Free: 4 * gib}, true, ""},
		{room.Memory{Used: 4 * gib, Free: 3 * gib}, true, "it uses 4.0 GiB, and the machine has only 3.0 GiB left"},
		{room.Memory{Used: 4 * gib, Free: 3 * gib}, false, ""},
		{room.Memory{Used: 200 * mib, Free: 100 * mib, Limited: true}, false, "the container or control group has 100 MiB left"},
	} {
		if err := memoryOf(test.Memory, test.kept); (err != nil) != (test.want != "") || err != nil && !strings.Contains(err.Error(), test.want) {
			t.Errorf("%+v: %v", test, err)
		}
	}
}

func TestDiskFor(t *testing.T) {
	night := plans.Plan{Meta: history.Meta{Rate: 2000, Open: true}, Duration: 10 * time.Hour, Loads: []plans.Load{{}}}
	if err := DiskFor(night, "runs", gib); err == nil || !strings.Contains(err.Error(), "needs at least 2.1 GiB, and 1.0 GiB are free") {
		t.Errorf("a night on a small disk: %v", err)
	}
	short, few := night, night
	short.Duration, few.Loads = time.Minute, []plans.Load{{Total: 1000}}
	if err := errors.Join(DiskFor(night, "runs", 3*gib), DiskFor(short, "runs", 50*mib), DiskFor(few, "runs", gib)); err != nil {
		t.Error(err)
	}
}

// The load stops before the disk is full, the sooner the faster it fills and the longer the history is.
func TestDiskLeft(t *testing.T) {
	for _, test := range []struct{ free, step, recorded, stops int64 }{{1000, 1, 0, 97}, {1000, 40, 0, 160}, {100, 1, 0, 51}, {1000, 1, 200, 297}} {
		free := test.free * mib
		left := diskLeft(func() (int64, bool) { return free, true }, func() int64 { return test.recorded * mib })
		for left() == nil {
			free -= test.step * mib
		}
		if free != test.stops*mib {
			t.Errorf("%+v: it stops at %d MiB", test, free/mib)
		}
	}
}
