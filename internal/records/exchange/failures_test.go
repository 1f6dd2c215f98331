package exchange_test

import (
	"fmt"
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/exchange"
	"github.com/whitewater-kv/whitewater/internal/records/exchange/exchangetest"
)

// Each failure comes before the first write of a key, and after it. One that is an answer is wrong in one of these places.
func TestFailuresThatAreAnswers(t *testing.T) {
	const neither, before, after = "", "before", "after"
	for _, c := range []struct{ f, value, err, wrong string }{
		{"read", "nil", `[:key-does-not-exist "no such key"]`, after},
		{"read", "nil", `:not-found`, after},
		{"read", "nil", `"Key not found"`, after},
		{"delete", "nil", `:no-node`, after},
		{"cas", "[3 4]", `[:key-does-not-exist nil]`, after},
		{"cas", "[1 4]", `[:precondition-failed "expected 1"]`, after},
		{"cas", "[1 4]", `:value-mismatch`, after},
		{"cas", "[1 4]", `:did-not-succeed`, after},
		{"cas", "[1 4]", `:cas-failed`, after},
		{"write", "4", `:cas-failed`, neither},
		{"cas", "[nil 4]", `[:key-already-exists ""]`, before},
		{"write", "4", `[:key-already-exists ""]`, before},
		{"cas", "[1 4]", `:generation-mismatch`, neither},
		{"cas", "[1 4]", `:not-found, :refused true`, neither},
		{"cas", "[1 4]", `[:temporarily-unavailable "key does not exist"]`, neither},
		{"read", "nil", `[:node-not-found "n7"]`, neither},
		{"write", "4", `[:key-does-not-exist ""]`, neither},
	} {
		const line = "{:type :%s, :process 0, :f :%s, :value [7 %s], :error %s}\n"
		write := fmt.Sprintf(line+line, "invoke", "write", "1", "nil", "ok", "write", "1", "nil")
		failure := fmt.Sprintf(line+line, "invoke", c.f, c.value, "nil", "fail", c.f, c.value, c.err)
		for place, text := range map[string]string{before: failure + write, after: write + failure} {
			h, _, err := exchangetest.Read([]byte(text), exchange.Dropped)
			if err != nil {
				t.Fatal(err)
			}
			got := checker.Judge(t.Context(), h, []string{"linearizable"}, checker.Limits{})[0]
			if (got.Verdict == checker.Fail) != (place == c.wrong) {
				t.Errorf("%s %s with %s, %s the write: %s", c.f, c.value, c.err, place, got.Why)
			}
			answered := h.Ops[0].Result.Outcome == history.OK && h.Ops[1].Result.Outcome == history.OK
			if answered != (c.wrong != neither) {
				t.Errorf("%s with %s: answered = %v", c.f, c.err, answered)
			}
		}
	}
}

func TestAbsentObjectsAreEmpty(t *testing.T) {
	for _, change := range []string{":append, :value 1", ":add, :value 1"} {
		for _, whole := range []string{"[1]", "1"} {
			text := fmt.Sprintf(`{:type :invoke, :process 0, :f :read} {:type :fail, :process 0, :f :read, :error :not-found}
				{:type :invoke, :process 0, :f %s} {:type :ok, :process 0, :f %[1]s}
				{:type :invoke, :process 0, :f :read} {:type :ok, :process 0, :f :read, :value %s}`, change, whole)
			h, _, err := exchangetest.Read([]byte(text), exchange.Dropped)
			if err != nil || len(h.Ops) != 3 || h.Ops[0].Result.Outcome != history.OK {
				t.Errorf("%s, read as %s: %v\n%s", change, whole, err, h)
			}
		}
	}
}

// Even if other failed compare-and-swaps have compared, one that the store has declined hasn't.
func TestDeclinedCASSaysNothing(t *testing.T) {
	const text = `{:type :invoke, :process 0, :f :cas, :value [1 2]} {:type :fail, :process 0, :f :cas, :value [1 2], :error [:abort ""]}`
	h, _, err := exchangetest.Read([]byte(text), exchange.Differed)
	if err != nil || h.Ops[0].Result.Outcome != history.Fail {
		t.Errorf("%v\n%s", err, h)
	}
}
