package etcd

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

// A member gets no status request from the first attempt at its removal that may take effect.
func TestStatusGate(t *testing.T) {
	refused, timedOut := errors.New("etcdserver: unhealthy cluster"), errors.New("etcdserver: request timed out")
	for name, c := range map[string]struct {
		attempts []error
		asked    bool
	}{
		"no removal":                 {nil, true},
		"refused":                    {[]error{refused, refused}, true},
		"removed":                    {[]error{refused, nil}, false},
		"timed out":                  {[]error{timedOut}, false},
		"refused after it timed out": {[]error{timedOut, refused}, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			var gate statusGate
			for _, outcome := range c.attempts {
				_ = gate.duringRemoval(t.Context(), func() error { return outcome })
			}
			ctx, cancel := context.WithTimeout(t.Context(), statusTimeout)
			defer cancel()
			if asked := gate.pass(ctx, func() error { return nil }) == nil; asked != c.asked {
				t.Errorf("%s: asked = %t, want %t", name, asked, c.asked)
			}
		})
	}
}

// A removal waits for a request in flight. A request that meets a refused removal is only delayed, so the member doesn't seem to be down.
func TestStatusGateOrdersRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var gate statusGate
		events := make(chan string, 3)
		request := func(name string) {
			_ = gate.pass(t.Context(), func() error {
				time.Sleep(100 * time.Millisecond)
				events <- name
				return nil
			})
		}
		go request("earlier")
		synctest.Wait()
		_ = gate.duringRemoval(t.Context(), func() error {
			go request("later")
			events <- "removal"
			time.Sleep(time.Second)
			if len(events) != 2 {
				t.Errorf("%d events during the removal, want 2", len(events))
			}
			return errors.New("etcdserver: unhealthy cluster")
		})
		for _, want := range []string{"earlier", "removal", "later"} {
			if got := <-events; got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	})
}
