package certificate

import (
	"strconv"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

func TestRulesCountManyKeys(t *testing.T) {
	const keys = 600_000
	rules, news := NewRules(false), 0
	piece := make([]*history.Op, 1000)
	for i := range piece {
		piece[i] = &history.Op{}
	}
	for first := 0; first < keys+keys/10; first += len(piece) {
		for i, op := range piece {
			op.Request.Key = strconv.Itoa((first + i) % keys)
		}
		news += len(rules.Learn(piece))
	}
	if rules.Keys() != keys || news != keys {
		t.Errorf("%d keys were counted, and %d were new; want %d", rules.Keys(), news, keys)
	}
	if rules.Outside("599999") || !rules.Outside("600000") {
		t.Error("the rules don't tell the load's keys from other clients' keys")
	}
}
