package checker

import (
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

// The verdict doesn't depend on which reading was recorded, or on whether the history is streamed.
func TestAmbiguousResponsesAreJudgedBothWays(t *testing.T) {
	const start = `p0 n1 [0ms 1ms] put y 1 -> ok answer=harmless ambiguous=(ok "" a b)` + "\np1 n1 [1ms 2ms] put x 1 -> ok\n"
	const why = "the response `200 hm` is ambiguous, and is a violation if taken literally; " +
		"if it is an error, put `doubtful: hm` in the target file, and otherwise `ok: hm`"
	for _, c := range []struct {
		request, faceValue, laterRead string
		want                          Verdict
	}{
		{"put x 2", `ok ""`, "2", Pass},
		{"put x 2", `ok ""`, "1", Unknown},
		{"put x 2", `ok ""`, "absent", Fail},
		{"cas x 1 2", `won ""`, "2", Pass},
		{"cas x 1 2", `ok ""`, "2", Unknown},
		{"get x", "ok 1", "1", Pass},
		{"get x", `ok ""`, "1", Unknown},
		{"get x", "ok hm", "1", Unknown},
		{"get x", "ok 1", "absent", Fail},
	} {
		h := parse(t, start+"p1 n1 [3ms 4ms] "+c.request+` -> unknown answer="200 hm" ambiguous=(`+c.faceValue+` "ok: hm" "doubtful: hm")`+
			"\np1 n1 [5ms 6ms] get x -> "+c.laterRead)
		for _, recorded := range []*history.History{h, h.Stream().Assuming(history.OK).Outline, h.Stream().Assuming(history.Unknown).Outline} {
			for _, stream := range []*history.Stream{recorded.Stream(), recorded.Pieces(1)} {
				seen := 0
				results, err := JudgeFrom(t.Context(), stream, []string{"linearizable"}, Limits{}, func(p *history.Piece) { seen += len(p.Ops) })
				if err != nil || seen != len(h.Ops) {
					t.Fatalf("%v: the caller saw %d operations: %v", c, seen, err)
				}
				got := results[0]
				explained := got.Doubt == "ambiguous-response" && strings.HasPrefix(got.Why, why)
				if got.Verdict != c.want || explained != (c.want == Unknown) {
					t.Errorf("%v: got %s: %s", c, got.Verdict, got.Why)
				}
			}
		}
	}
}
