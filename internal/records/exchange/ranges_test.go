package exchange

import (
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
)

func TestRanges(t *testing.T) {
	t.Parallel()
	done := func(f, asked, returned string) string {
		return "{:type :invoke :process 0 :f :" + f + " :value " + asked + "}\n{:type :ok :process 0 :f :" + f + " :value " + returned + "}\n"
	}
	write := done("write", `["a" 1]`, `["a" 1]`) + done("read", `["a" nil]`, `["a" 1]`)
	transaction := done("txn", `[[:w "t" 1]]`, `[[:w "t" 1]]`)
	for name, test := range map[string]struct {
		text, gap string
		want      checker.Verdict
	}{
		"values are pairs":     {write + done("range", `["a" "z"]`, `{"a" 1}`), "", checker.Pass},
		"a write is missing":   {write + done("range", `["a" "z"]`, `{}`), "", checker.Fail},
		"over a new name":      {write + transaction + done("range", `["w" "x"]`, `{}`), "no model of :range", checker.Pass},
		"an inclusive end":     {write + done("range", `["0" "a"]`, `{"a" 1}`), "not including", checker.Pass},
		"an empty string":      {write + done("put", `["b" ""]`, `["b" ""]`) + done("range", `["a" "z"]`, `{"a" 1, "b" ""}`), "", checker.Pass},
		"over a transaction":   {write + transaction + done("range", `["a" "z"]`, `{"a" 1, "t" 1}`), "no model of :range", checker.Pass},
		"over a leader's key":  {write + done("campaign", "nil", "nil") + done("range", `["a" "z"]`, `{"a" 1, "e/7" 1}`), ":range (1)", checker.Pass},
		"numeric bounds":       {write + done("write", `[5 1]`, `[5 1]`) + done("range", `[1 10]`, `{5 1}`), "no model of :range", checker.Pass},
		"values have versions": {write + done("range", `["a" "z"]`, `{"a" [7 1]}`), ":range returned", checker.Pass},
	} {
		h, _, err := readText([]byte(test.text), Dropped)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		got := checker.Judge(t.Context(), h, []string{"linearizable"}, checker.Limits{})[0]
		if gap := h.Meta.Incomplete; got.Verdict != test.want || !strings.Contains(gap, test.gap) || (gap == "") != (test.gap == "") {
			t.Errorf("%s: got %s (%s), with the gap %q", name, got.Verdict, got.Why, gap)
		}
	}
}
