package described

import (
	"testing"
)

func TestLongAnswersShareAMemoryLimit(t *testing.T) {
	all := &Clients{ValueBytes: 1000}
	all.sent.longest.Store(1000)
	const own, shared = ownBytes + copies*1000, sharedBytes + sharedValues*copies*1000
	first, second := &Room{clients: all}, &Room{clients: all}
	for i, step := range []struct {
		room    *Room
		bytes   int64
		granted bool
	}{{first, own + 1, true}, {first, shared - 1, true}, {first, 1, false}, {second, own, true}, {second, 1, false}} {
		if got := step.room.take(step.bytes); got != step.granted {
			t.Errorf("step %d: granted is %t", i, got)
		}
	}
	if got := second.Reserve(); got != own {
		t.Errorf("reserved %d bytes while the shared memory is taken, want %d", got, own)
	}
	first.release()
	if got := second.Reserve(); got != 4<<20 {
		t.Errorf("reserved %d bytes after a release, want 4 MiB", got)
	}
}
