package runner

import (
	"slices"
	"testing"
)

func TestWhatAStoreLacksIsAGapAndNoWarning(t *testing.T) {
	unsupported := []string{"without kill: no restarts", "without stop: no restarts", "no request for: cas"}
	c := Checked{LeftOut: append([]string{"a remark"}, unsupported...), unsupported: unsupported, Untested: []string{"disk: no FUSE"}}
	if want := []string{"kill, stop: no restarts", "load: no request for: cas", "disk: no FUSE"}; !slices.Equal(c.Gaps(), want) {
		t.Errorf("got the gaps %q, want %q", c.Gaps(), want)
	}
	if !slices.Equal(c.Notes(), []string{"a remark"}) {
		t.Errorf("got the notes %q", c.Notes())
	}
}
