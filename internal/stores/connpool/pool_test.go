package connpool_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/internal/stores/connpool"
)

// server counts its open connections.
type server struct{ open atomic.Int64 }

type conn struct {
	server *server
	once   sync.Once
	closed chan struct{}
}

func (*conn) Reusable() bool { return true }

func (c *conn) Close() error {
	c.once.Do(func() {
		c.server.open.Add(-1)
		close(c.closed)
	})
	return nil
}

// take returns up to count connected slots for writes: as many as are free within a second.
func (s *server) take(t *testing.T, client *connpool.Client, count int) []*connpool.Slot {
	return s.takeFor(t, client, connpool.Write, count)
}

func (s *server) takeFor(t *testing.T, client *connpool.Client, kind connpool.Kind, count int) (slots []*connpool.Slot) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	for range count {
		slot, err := client.Take(ctx, kind)
		if err != nil {
			break
		}
		if slot.Conn == nil {
			s.open.Add(1)
			slot.Conn = &conn{server: s, closed: make(chan struct{})}
		}
		slots = append(slots, slot)
	}
	return slots
}

func (s *server) expectOpen(t *testing.T, want int64) {
	t.Helper()
	if got := s.open.Load(); got != want {
		t.Errorf("%d connections are open, want %d", got, want)
	}
}

func keep(slots []*connpool.Slot) {
	for _, slot := range slots {
		slot.Keep(true)
	}
}

func TestClientsShareTheLimitAndIdleConnectionsExpire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s server
		var pool connpool.Pool
		pool.SetLimit("n1", 10)
		for _, address := range []string{"a", "a", "b"} {
			slots := s.take(t, pool.Client("n1", address, true), 20)
			if s.expectOpen(t, 10); len(slots) != 10 {
				t.Errorf("a client got %d slots", len(slots))
			}
			keep(slots)
		}
		time.Sleep(5 * time.Second)
		s.expectOpen(t, 1)
		pool.CloseIdle()
		s.expectOpen(t, 0)
	})
}

func TestOnlyACrowdExplainsASilentRefusal(t *testing.T) {
	for name, c := range map[string]struct {
		open      int
		explicit  bool
		meanwhile func(*connpool.Slot)
		want      int
	}{
		"at the limit":                 {open: 200, want: 150},
		"few connections":              {open: 4},
		"few, but the member says why": {open: 4, explicit: true, want: 3},
		"only other clients":           {explicit: true},
		"the member crashes":           {open: 200, meanwhile: (*connpool.Slot).Broke},
		"it has no keep-alive":         {open: 200, meanwhile: func(s *connpool.Slot) { s.Keep(false) }},
	} {
		synctest.Test(t, func(t *testing.T) {
			var s server
			var pool connpool.Pool
			slots := s.take(t, pool.Client("n1", "a", true), c.open+1)
			if c.meanwhile != nil {
				time.AfterFunc(time.Millisecond, func() { c.meanwhile(slots[0]) })
			}
			ours := slots[c.open].Refused(t.Context(), c.explicit)
			if ours != (c.want > 0) || pool.LearnedLimit() != c.want {
				t.Errorf("%s: got %t and a limit of %d, want %d", name, ours, pool.LearnedLimit(), c.want)
			}
			if ours {
				keep(slots[:c.open])
				s.expectOpen(t, int64(c.want))
			}
		})
	}
}

func TestUnderFaultsALimitIsTemporaryAndSparesProbes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s server
		pool := connpool.Pool{UnderFaults: true}
		load := pool.Client("n1", "a", true)
		slots := s.take(t, load, 41)
		slots[40].Refused(t.Context(), false)
		more, probes := s.take(t, load, 1), s.take(t, pool.Client("n1", "a", false), 1)
		time.Sleep(time.Second)
		keep(slots[:40])
		if later := s.take(t, load, 100); len(more) != 0 || len(probes) != 1 || len(later) != 100 {
			t.Errorf("the load got %d slots and later %d, and a probe got %d", len(more), len(later), len(probes))
		}
	})
}

func TestAbandonedConnectionsCountUntilTheyAreOvertaken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s server
		pool := connpool.Pool{KeepsAbandoned: true}
		defer pool.Close()
		pool.SetLimit("n1", 16)
		client := pool.Client("n1", "a", true)
		for _, slot := range s.take(t, client, 16) {
			slot.Abandon(func() { <-slot.Conn.(*conn).closed })
		}
		replaced := s.take(t, client, 16)
		if len(replaced) != 1 || !pool.HasPendingWrites() {
			t.Fatalf("%d connections were replaced; pending writes: %t", len(replaced), pool.HasPendingWrites())
		}
		time.AfterFunc(time.Millisecond, func() { keep(replaced) })
		if got := s.take(t, client, 16); len(got) != 2 {
			t.Errorf("a response has freed %d slots, want its own and an abandoned one", len(got))
		}
	})
}

func TestAMemberThatDropsConnectionsHasNoLimit(t *testing.T) {
	var s server
	var pool connpool.Pool
	client := pool.Client("n1", "a", true)
	first := s.take(t, client, 20)
	first[0].Refused(t.Context(), false) // this looks like a limit
	keep(first[1:])
	pool.CloseIdle()
	for range 30 {
		if ours := s.take(t, client, 3)[0].Refused(t.Context(), false); ours || pool.LearnedLimit() > 0 {
			t.Fatalf("dropping every third connection was taken for a limit of %d", pool.LearnedLimit())
		}
	}
}

func TestLateRefusalsOfABurstLowerTheLimitFurther(t *testing.T) {
	var s server
	var pool connpool.Pool
	for _, slot := range s.take(t, pool.Client("n1", "a", true), 300)[200:] {
		slot.Refused(t.Context(), false)
	}
	if got := pool.LearnedLimit(); got != 150 {
		t.Errorf("the member has accepted 200 connections, and the limit is %d", got)
	}
}

func TestARefusalAfterTimeoutsDoesNotCollapseTheLimit(t *testing.T) {
	var s server
	pool := connpool.Pool{KeepsAbandoned: true}
	pool.SetLimit("n1", 80)
	slots := s.take(t, pool.Client("n1", "a", true), 80)
	for _, slot := range slots[4:] {
		slot.Abandon(func() { <-slot.Conn.(*conn).closed })
	}
	pool.Close()
	if slots[0].Refused(t.Context(), true); pool.LearnedLimit() != 40 {
		t.Errorf("the limit is %d", pool.LearnedLimit())
	}
}

// A link accepts connections for a dead member and closes them one by one, so those that are still open look like a crowd.
func TestADeadMemberHasNoLimit(t *testing.T) {
	for name, die := range map[string]func(*connpool.Slot){
		"an established connection breaks": (*connpool.Slot).Broke,
		"a dial is refused":                (*connpool.Slot).Unreachable,
		"its only connection is closed":    func(s *connpool.Slot) { s.Refused(t.Context(), false) },
	} {
		synctest.Test(t, func(t *testing.T) {
			var s server
			pool := connpool.Pool{UnderFaults: true}
			client := pool.Client("n1", "a", true)
			die(s.take(t, client, 1)[0])
			time.Sleep(2 * time.Second)
			for _, slot := range s.take(t, client, 40) {
				if ours := slot.Refused(t.Context(), false); ours || pool.LearnedLimit() > 0 {
					t.Fatalf("%s: got %t and a limit of %d", name, ours, pool.LearnedLimit())
				}
			}

			// After the restart, a real limit is learned.
			keep(s.take(t, client, 1))
			if ours := s.take(t, client, 41)[40].Refused(t.Context(), false); !ours || pool.LearnedLimit() != 30 {
				t.Errorf("%s: after the restart, got %t and a limit of %d, want 30", name, ours, pool.LearnedLimit())
			}
		})
	}
}

func TestALimitIsWithdrawnIfNoConnectionSurvives(t *testing.T) {
	for _, underFaults := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			var s server
			pool := connpool.Pool{UnderFaults: underFaults}
			client := pool.Client("n1", "a", true)
			for _, slot := range s.take(t, client, 20) {
				slot.Refused(t.Context(), false)
			}
			if slots := s.take(t, client, 50); len(slots) != 50 || pool.LearnedLimit() > 0 {
				t.Errorf("under faults: %t; got %d slots and a limit of %d", underFaults, len(slots), pool.LearnedLimit())
			}
		})
	}
}

func TestAKillDoesNotLowerARealLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s server
		pool := connpool.Pool{UnderFaults: true}
		slots := s.take(t, pool.Client("n1", "a", true), 201)
		slots[200].Refused(t.Context(), true)
		slots[0].Broke()
		for _, slot := range slots[1:200] {
			if ours := slot.Refused(t.Context(), false); ours || pool.LearnedLimit() != 150 {
				t.Fatalf("got %t and a limit of %d, want 150", ours, pool.LearnedLimit())
			}
		}
	})
}

func TestStuckWritesLeaveConnectionsToReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s server
		var pool connpool.Pool
		pool.SetLimit("n1", 16)
		client := pool.Client("n1", "a", true)
		defer client.Close()
		keep(s.takeFor(t, client, connpool.Read, 1))
		writes := s.take(t, client, 16)
		reads := s.takeFor(t, client, connpool.Read, 16)
		if len(writes) != 14 || len(reads) != 2 {
			t.Errorf("writes got %d connections, and reads %d", len(writes), len(reads))
		}
		keep(append(writes, reads...))
		if alone := s.take(t, client, 16); len(alone) != 16 { // the last read was a second ago
			t.Errorf("without reads, writes got %d connections", len(alone))
		}
	})
}

// The member still counts the connections of abandoned writes, and it is the member that keeps further writes waiting.
func TestReadsDoNotOvertakeStuckWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s server
		pool := connpool.Pool{KeepsAbandoned: true}
		defer pool.Close()
		pool.SetLimit("n1", 8)
		client := pool.Client("n1", "a", true)
		defer client.Close()
		var reading sync.WaitGroup
		reading.Go(func() {
			for range 100 {
				keep(s.takeFor(t, client, connpool.Read, 1))
				time.Sleep(100 * time.Millisecond)
			}
		})
		synctest.Wait()
		sent := 0
		for range 40 {
			ctx, cancel := context.WithTimeout(t.Context(), 250*time.Millisecond)
			slot, err := client.Take(ctx, connpool.Write)
			cancel()
			if errors.Is(err, connpool.ErrLimit) {
				t.Error("a write that waited behind stuck writes is blamed on the connection limit")
			}
			if err == nil {
				sent++
				c := &conn{server: &s, closed: make(chan struct{})}
				slot.Conn = c
				slot.Abandon(func() { <-c.closed })
			}
		}
		reading.Wait()
		if sent < 8 || sent > 11 { // its share of 7, and a replacement every three seconds
			t.Errorf("%d writes were sent", sent)
		}
	})
}
