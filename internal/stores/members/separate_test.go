package members

import (
	"net"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func TestALinkWaitsBrieflyForAListener(t *testing.T) {
	for name, c := range map[string]struct {
		running            bool
		listensAfter, took time.Duration
		err                error
	}{
		"about to listen": {true, 200 * time.Millisecond, 200 * time.Millisecond, nil},
		"never listens":   {true, time.Hour, time.Second, syscall.ECONNREFUSED},
		"killed":          {false, time.Hour, 0, syscall.ECONNREFUSED},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			_, err := awaitListener(t.Context(), func() bool { return c.running }, func() (net.Conn, error) {
				if time.Since(began) < c.listensAfter {
					return nil, syscall.ECONNREFUSED
				}
				return nil, nil
			})
			if took := time.Since(began); err != c.err || took != c.took {
				t.Errorf("%s: got %v after %v", name, err, took)
			}
		})
	}
}
