package scenarios

import (
	"testing"
	"time"
)

func TestSettingsHaveOneLineForEachField(t *testing.T) {
	s := Default()
	s.Load.Workloads, s.Load.Mix = []string{"puts", "kv"}, map[string]int{"put": 2, "get": 1}
	s.Load.Mixes = []MixChange{{T: time.Second, Mix: map[string]int{"put": 1}}}
	got := s.Settings()
	for path, want := range map[string]string{
		"load.workload": "puts,kv", "load.mix": "get=1,put=2", "load.mixes": "{t=1s,mix={put=1}}", "target.tls": "false", "load.keys.live": "0",
		"seed": "", "load.watchers": "",
	} {
		if got[path] != want {
			t.Errorf("%s is %q, expected %q", path, got[path], want)
		}
	}
}
