package harness

import (
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// The workload api deletes "all keys from here on". Beside bank, that would make accounts vanish, and a correct store would be blamed.
func TestAPIDeletesOnlyItsOwnKeysBesideOthers(t *testing.T) {
	for loads, reaches := range map[string]bool{"api": true, "api,bank": false} {
		s := scenarios.Default()
		s.Load.Workloads, s.Load.Mix = strings.Split(loads, ","), map[string]int{"txn": 1, "txn-replace": 1}
		plan, err := Resolve(s, "")
		if err != nil {
			t.Fatal(err)
		}
		l, beyond := plan.Loads[0], false
		next := l.Workload.New(l.Params, 0, l.Workload.Share(l.Params), plan.Seed.Stream("test"))
		for range 500 {
			req, _ := next(history.Op{})
			verdict.EachDelete(&req, func(_, end string) { beyond = beyond || end == "\x00" || end > history.PrefixEnd("api/") })
		}
		if beyond != reaches {
			t.Errorf("%s: deletes beyond its prefix: %v", loads, beyond)
		}
	}
}
