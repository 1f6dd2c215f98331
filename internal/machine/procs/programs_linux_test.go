//go:build !whitewater_portable

package procs

import "testing"

func TestTitlesHideArguments(t *testing.T) {
	for cmdline, want := range map[string]bool{"redis-server 127.0.0.1:6379\x00\x00\x00": true, "server\x00": false, "sh\x00-c\x00exec server\x00": false} {
		if isTitle(cmdline) != want {
			t.Errorf("isTitle(%q) isn't %t", cmdline, want)
		}
	}
}
