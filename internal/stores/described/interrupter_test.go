package described

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

// deadlines is a connection that only counts how often it gets a deadline.
type deadlines struct {
	net.Conn
	count int
}

func (d *deadlines) SetDeadline(time.Time) error {
	d.count++
	return nil
}

func TestInterrupter(t *testing.T) {
	// a and b begin a request with that context, A and B end that context, and a dot ends the request.
	for steps, want := range map[string]bool{
		"aA.":       true,
		"Aa.":       true,
		"a.a.aA.":   true,
		"a.a.Aa.":   true,
		"a.a.bB.":   true,
		"a.a.b.aA.": true,
		"a.a.a.":    false,
		"a.Ab.":     false,
		"a.a.Ab.":   false,
		"a.a.bA.":   false,
	} {
		synctest.Test(t, func(t *testing.T) {
			a, endA := context.WithCancel(t.Context())
			b, endB := context.WithCancel(t.Context())
			defer endA()
			defer endB()
			conn, interrupted := &deadlines{}, false
			i := &interrupter{conn: conn}
			actions := map[rune]func(){
				'a': func() { i.begin(a) }, 'b': func() { i.begin(b) }, 'A': endA, 'B': endB, '.': func() { interrupted = i.end() },
			}
			for _, step := range steps {
				actions[step]()
				synctest.Wait()
			}
			if interrupted != want || (conn.count > 0) != want {
				t.Errorf("%s: interrupted is %v, with %d deadlines", steps, interrupted, conn.count)
			}
		})
	}
}
