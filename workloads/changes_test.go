package workloads

import (
	"maps"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/seed"
)

func TestTheMixChangesAtItsTimes(t *testing.T) {
	var now time.Duration
	p := Watch.Defaults(Params{
		Mix: map[string]int{"put": 1}, Elapsed: func() time.Duration { return now },
		Changes: []MixChange{{time.Second, map[string]int{"delete": 1}}, {3 * time.Second, map[string]int{"txn": 1}}},
	})
	next := Watch.New(p, 0, Watch.Share(p), seed.Seed(1).Stream("test"))
	for second, want := range []history.Kind{history.Put, history.Delete, history.Delete, history.Txn, history.Txn} {
		now = time.Duration(second) * time.Second
		if req, _ := next(history.Op{}); req.Kind != want {
			t.Errorf("at %v: %s, want %s", now, req.Kind, want)
		}
	}
	if !p.Uses("txn") || p.Uses("compact") {
		t.Error("it uses txn, and doesn't use compact")
	}
}

func TestEachWorkloadTakesItsPartOfAMix(t *testing.T) {
	mix := map[string]int{"put": 3, "transfer": 1, "write": 0}
	if got := Watch.PartOf(mix); !maps.Equal(got, map[string]int{"put": 3}) {
		t.Errorf("watch: %v", got)
	}
	if got := Register.PartOf(mix); got != nil {
		t.Errorf("register: %v", got)
	}
}
