//go:build !whitewater_portable

package simulation

import (
	"errors"
	"path/filepath"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

// A simulation is only stuck if it has been silent for long. On a busy machine, it gets much more real time.
func TestSilence(t *testing.T) {
	for _, c := range []struct {
		name  string
		share float64 // of a processor
		news  int64   // lines between two looks
		want  time.Duration
	}{
		{name: "computing without end", share: 1, want: stuckBusy + spentEvery},
		{name: "waiting", share: 0.01, want: stuckIdle},
		{name: "going on", share: 1, news: 1},
	} {
		var s silence
		var got time.Duration
		for look := int64(1); look < 1000 && got == 0; look++ {
			passed := time.Duration(look) * lookEvery
			if s.stuck(look*c.news, func() time.Duration { return time.Duration(c.share * float64(passed)) }) {
				got = passed
			}
		}
		if got != c.want {
			t.Errorf("%s: stuck after %v, want %v", c.name, got, c.want)
		}
	}
}

// The harness inside can't see that the memory or the disk is nearly full, so it is interrupted from outside.
func TestNoRoomLeft(t *testing.T) {
	folder := t.TempDir()
	proc, err := procs.Start(procs.Command{Name: "sleep", Path: "/bin/sleep", Args: []string{"600"}, Dir: folder, Log: filepath.Join(folder, "log")})
	if err != nil {
		t.Fatal(err)
	}
	full := errors.New("full")
	err = new(follower).await(t.Context(), proc, func() error { return full })
	if exit, _ := proc.Exit(); err != full || exit.Status != "signal: interrupt" {
		t.Errorf("got %v after %q", err, exit.Status)
	}
}
