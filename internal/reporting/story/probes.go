package story

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// largeValue is the size from which a value of Whitewater's own may be more than a store expects.
const largeValue = 1 << 10

// ownWrites adds writes that Whitewater has sent around faults, because no scenario shows them: the last one before the symptom, the last
// large one, and the first large one that wasn't acknowledged.
func (t *teller) ownWrites() {
	var last, large, refused *history.Op
	for i := range t.probes {
		op := &t.probes[i]
		if op.Request.Kind != history.Put || op.Call > t.at || history.NotSent(op.Result.Error) {
			continue
		}
		if last = op; len(op.Request.Value) >= largeValue {
			if large = op; refused == nil && op.Result.Outcome != history.OK {
				refused = op
			}
		}
	}
	told := []*history.Op{nil}
	for i, op := range []*history.Op{refused, large, last} {
		if slices.Contains(told, op) || slices.ContainsFunc(t.y.foremost(opsTold), func(other Op) bool { return other.ID == op.ID }) {
			continue
		}
		told = append(told, op)
		answer := op.Result.Outcome.String()
		if op.Result.Error != "" {
			answer += ": " + op.Result.Error
		}
		own := Op{Op: *op, Asked: fmt.Sprintf("put %s (%s)", op.Request.Key, units.Approximate(int64(len(op.Request.Value)))), Told: answer}
		weight := []int{important + involved, important, useful - involved}[i]
		t.add(t.weigh(weight, 0, op.Answerer()), Step{At: op.Call, Member: op.Answerer(), Kind: Operation, Says: own.sentence(), Quote: own.quote()})
	}
}

// added says how many requests Whitewater has sent before the first symptom, or returns nothing.
func (t *teller) added() []string {
	n := len(t.probes)
	if later := slices.IndexFunc(t.probes, func(op history.Op) bool { return op.Call > t.at }); later >= 0 {
		n = later
	}
	if n == 0 {
		return nil
	}
	return []string{"Whitewater adds " + count(n, "request") + " of its own around the faults."}
}
