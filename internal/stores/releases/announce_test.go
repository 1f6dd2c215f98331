package releases

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// A step that takes minutes shows that it goes on.
func TestAnnounce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var lines []string
		done := Announce(func(line string) { lines = append(lines, line) }, "etcd: ", "compiling now")
		time.Sleep(70 * time.Second)
		done()
		if got, want := strings.Join(lines, "; "), "etcd: compiling now; etcd: still compiling after 30s; etcd: still compiling after 1m0s"; got != want {
			t.Errorf("%q, want %q", got, want)
		}
	})
}
