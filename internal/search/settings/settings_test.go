package settings

import (
	"fmt"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/stores/etcdprofile"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestEveryPresetOfEtcdIsValid(t *testing.T) {
	for _, version := range []string{"", "3.4.25", "3.5.2", "v3.7.3"} {
		for _, preset := range etcdprofile.Of(version).Presets {
			for _, choice := range preset.Choices {
				s := scenarios.Default()
				if err := Apply(s, choice); err != nil || s.Validate(scenarios.Names{}) != nil {
					t.Errorf("%s in %q: %v, %v", preset.Name, version, err, s.Validate(scenarios.Names{}))
				}
			}
		}
	}
}

func TestSpellOut(t *testing.T) {
	for _, c := range []struct{ target, chosen, want string }{
		{"etcd", "--heartbeat-interval=50 --election-timeout=500 --snapshot-count=200 --pre-vote=false", "true false 50ms 500ms 200 map[given:1 pre-vote:false]"},
		{"etcd", "--pre-vote=true SnapshotCatchUpEntries=10", "false true 0s 0s 0 map[given:1]"},
		{"kv.yaml", "log=wal snapshot-count=20", "true false 0s 0s 0 map[given:1 log:wal snapshot-count:20]"},
	} {
		s := scenarios.Default()
		s.Target.Name, s.Target.Vary, s.Target.Args = c.target, true, map[string]string{"given": "1"}
		spelled, ok := SpellOut(s, strings.Fields(c.chosen))
		to := spelled.Target
		if got := fmt.Sprint(ok, to.Vary, to.Heartbeat, to.Election, to.SnapshotCount, to.Args); got != c.want || len(s.Target.Args) != 1 {
			t.Errorf("%s: got %s, want %s; the original has %v", c.chosen, got, c.want, s.Target.Args)
		}
	}
}
