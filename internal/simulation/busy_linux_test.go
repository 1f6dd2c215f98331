//go:build !whitewater_portable

package simulation

import (
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
)

// A loop is only reported if it lasts for seconds, hardly makes a system call, and its process was asked to look for one.
func TestBusyLoops(t *testing.T) {
	program := buildForTest(t, recipe{folder: ".", pkg: "./testdata/busy"})
	start := conductorStart(1)
	if said := runAlone(t, program, start, "idle"); said != "" {
		t.Errorf("a process that wasn't asked said %s", said)
	}
	start.BusyLoops = true
	for way, want := range map[string]string{"idle": "busy loop in main.spin", "working": "", "bursts": ""} {
		said := runAlone(t, program, start, way)
		if got := lastwords.Of(strings.Split(said, "\n")).Signature(); got != want || strings.Count(said, "WARNING") > 1 {
			t.Errorf("%s: got %q, want %q once:\n%s", way, got, want, said)
		}
	}
}
