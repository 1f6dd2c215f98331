package ddmin

import (
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/nemesis"
)

const longSchedule = `at 2s for 2s kill leader
at 5s for 2s pause follower
at 8s for 2s kill follower
at 11s for 2s pause leader
at 14s for 2s partition leader isolate
at 17s for 2s kill one
`

// The steps that the failure needs are left, and the load is no longer than those take.
func TestSweepShortensASchedule(t *testing.T) {
	whole, err := nemesis.ParseSchedule(longSchedule)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name   string
		needed []string
		want   string
		length time.Duration
	}{
		{"one step", []string{"pause leader"}, "at 11s for 2s pause leader\n", 16 * time.Second},
		{"two steps far apart", []string{"kill leader", "kill one"}, "at 2s for 2s kill leader\nat 17s for 2s kill one\n", 22 * time.Second},
		{"no step at all", nil, "", 3 * time.Second},
		{"every step", []string{"kill leader", "pause follower", "kill follower", "pause leader", "partition", "kill one"}, longSchedule, 30 * time.Second},
	} {
		left := nemesis.Schedule(Sweep(whole, func(some []nemesis.Step) (fails, more bool) {
			for _, step := range c.needed {
				if !strings.Contains(nemesis.Schedule(some).String(), step) {
					return false, true
				}
			}
			return true, true
		}))
		if length := Length(left, whole, 30*time.Second); left.String() != c.want || length != c.length {
			t.Errorf("%s: a load of %v with\n%s", c.name, length, left)
		}
	}
}

// A script keeps the lines that the failure needs, and stays a script.
func TestScript(t *testing.T) {
	lines := []string{"write L", "on Heartbeat L>N then pause L", "wait 1s", "write N", "read L", "resume L"}
	left := Script(lines, func(some []string) (fails, more bool) {
		return strings.Contains(strings.Join(some, "\n"), "write N"), true
	})
	if want := "on Heartbeat L>N then pause L\nwrite N"; strings.Join(left, "\n") != want {
		t.Errorf("got %q, want %q", left, want)
	}
}
