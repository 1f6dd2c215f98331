//go:build !whitewater_portable

package simulated

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
)

// The machine dies at 20 s, and its last data arrived at 1 s.
func TestWhenTCPNoticesADeadMachine(t *testing.T) {
	const s = int64(time.Second)
	for _, c := range []struct {
		name     string
		patience wire.TCPPatience
		sent     int64
		want     string
	}{
		{"an idle connection never does", wire.TCPPatience{}, 0, "never"},
		{"a user timeout alone needs data", wire.TCPPatience{UserTimeout: 5 * s}, 0, "never"},
		{"keep-alive", wire.TCPPatience{Idle: 15 * s, Interval: 5 * s, Probes: 3}, 0, "31s 36s 41s, gives up at 46s"},
		{"a user timeout replaces the number of probes", wire.TCPPatience{Idle: 15 * s, Interval: 5 * s, Probes: 9, UserTimeout: 22 * s}, 0, "31s 36s, gives up at 41s"},
		{"data with a user timeout", wire.TCPPatience{Idle: s, Interval: s, Probes: 1, UserTimeout: 2 * s}, 20 * s, "20.2s 20.6s 21.4s, gives up at 22s"},
		{"data", wire.TCPPatience{}, 20 * s, "20.2s 20.6s 21.4s 23s 26.2s 32.6s 45.4s 1m11s 2m2.2s 3m44.6s 5m44.6s 7m44.6s 9m44.6s 11m44.6s 13m44.6s, gives up at 15m44.6s"},
	} {
		silent := silence{since: instant(20 * s), heard: instant(s), patience: c.patience, sent: instant(c.sent)}
		var packets []string
		at, givesUp := silent.next(silent.since)
		for ; at != never && !givesUp; at, givesUp = silent.next(at) {
			packets = append(packets, time.Duration(at).String())
		}
		got := "never"
		if givesUp {
			got = fmt.Sprint(strings.Join(packets, " "), ", gives up at ", time.Duration(at))
		}
		if got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}
