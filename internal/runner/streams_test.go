package runner

import (
	"testing"

	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

func TestStreamsNeedWatchers(t *testing.T) {
	for watchers, want := range map[int]string{scenarios.NoWatchers: "there are no watchers", 0: "", 8: ""} {
		s := scenarios.Default()
		s.Load.Workloads, s.Load.Watchers, s.Load.Streams = []string{workloads.WatchKeys.Name}, watchers, 4
		if got := Ineffective(s)["load.streams"]; got != want {
			t.Errorf("with %d watchers, got %q, want %q", watchers, got, want)
		}
	}
}
