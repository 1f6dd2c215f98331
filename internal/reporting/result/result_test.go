package result_test

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/internal/reporting/result"
	"github.com/whitewater-kv/whitewater/internal/text/table"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

func summarise(t *testing.T, h *history.History, exprs ...string) *summary.Summary {
	t.Helper()
	var stated []claims.Claim
	for _, expr := range exprs {
		c, err := claims.Parse(expr)
		if err != nil {
			t.Fatal(err)
		}
		stated = append(stated, c)
	}
	return summary.Summarise(h, example.Passed(h), summary.Options{Claims: stated})
}

// A claim about any figure in the tables is judged by the value that the table shows.
func TestClaimsHaveTheValuesOfTheTables(t *testing.T) {
	limits := map[claims.Unit]string{claims.Duration: " < 1h", claims.Rate: " > 1/s", claims.Share: " < 99%", claims.Bytes: " < 1GB"}
	for name, options := range map[string]example.Options{
		"with faults": {Seed: 1, Faults: true, Rate: 100, Nodes: 3},
		"without":     {Seed: 2, Length: 10500 * time.Millisecond, Nodes: 3},
	} {
		h := example.Run(options)
		r := result.Brief(summarise(t, h))
		var exprs, shown []string
		for _, cell := range slices.Concat(slices.Concat(r.Operations.Rows, r.Members.Rows)...) {
			if c, err := claims.ParseName(cell.Figure); err == nil {
				exprs, shown = append(exprs, cell.Figure+limits[c.Unit]), append(shown, strings.TrimPrefix(cell.Text, "≤ "))
			}
		}
		if len(exprs) < 30 {
			t.Errorf("%s: only %d figures", name, len(exprs))
		}
		for i, c := range summarise(t, h, exprs...).Claims {
			if c.ShowValue() != shown[i] {
				t.Errorf("%s: %s has the value %s, and the table shows %s", name, c.Expr, c.ShowValue(), shown[i])
			}
		}
	}
}

// One member rejects everything for three seconds, and another one hangs for a second.
func TestFiguresOfMembers(t *testing.T) {
	h := example.Run(example.Options{Seed: 1, Length: 10 * time.Second, Rate: 300, Nodes: 3})
	for i := range h.Ops {
		op := &h.Ops[i]
		op.Result = history.Result{Outcome: history.OK}
		switch at := op.Due - example.LoadStart; {
		case op.Node == "n1" && at >= 2*time.Second && at < 5*time.Second:
			op.Result = history.Result{Outcome: history.Fail, Error: history.NotConnected}
		case op.Node == "n2" && at >= 6*time.Second && at < 7*time.Second:
			op.Return = example.LoadStart + 7*time.Second
		}
	}
	s := summarise(t, h, "unavailable{n1} < 2s", "unavailable{n2} < 2s", "unavailable{n4} < 2s")
	for name, want := range map[string]float64{
		"rate{n1}": 70, "errors{n1}": .3, "unavailable{n1}": 3, "rate{n2}": 100, "errors{n2}": 0, "unavailable{n2}": 1, "max{n2}": 1, "errors": .1,
	} {
		if got, known := s.Document().Measure(name); !known || math.Abs(got.Value-want) > want/20 {
			t.Errorf("%s is %v, not %v", name, got.Value, want)
		}
	}
	for i, want := range []claims.Verdict{claims.Missed, claims.Met, claims.Inconclusive} {
		if c := s.Claims[i]; c.Verdict != want {
			t.Errorf("%s is %s: %s", c.Expr, c.Verdict, c.Why)
		}
	}
}

// A member that got no requests may have been available all the time.
func TestAMemberWithoutRequestsIsNotBlamed(t *testing.T) {
	h := example.Run(example.Options{Seed: 1, Length: 10 * time.Second, Rate: 300, Nodes: 3})
	for i := range h.Ops {
		if op := &h.Ops[i]; op.Node == "n1" && op.Due > example.LoadStart+4*time.Second {
			op.Node = "n2"
		}
	}
	s := summarise(t, h, "unavailable{n1} < 2s")
	if c := s.Claims[0]; c.Verdict != claims.Inconclusive {
		t.Errorf("it is %s: %s", c.Verdict, c.Why)
	}
	if text := result.Brief(s).Members.Text(80); strings.Count(text, "≤") != 1 || !strings.Contains(text, "≤ 6.00 s") {
		t.Errorf("it isn't shown as a bound: %s", text)
	}
}

// The most common error comes first, even if its requests were never sent, and the rows add up to all errors.
func TestErrors(t *testing.T) {
	h := example.Run(example.Options{Seed: 1, Length: 10 * time.Second})
	for i := range h.Ops {
		h.Ops[i].Result = history.Result{Outcome: history.OK}
	}
	at := 0
	for class, count := range map[string]int{history.NotConnected: 100, "deadline exceeded": 40, "no leader": 3, "no space": 2} {
		for range count {
			h.Ops[at].Result = history.Result{Error: class}
			if history.NotSent(class) {
				h.Ops[at].Result.Outcome = history.Fail
			}
			at++
		}
	}
	var got []string
	for _, row := range result.Brief(summarise(t, h)).Errors.Rows {
		got = append(got, row[0].Text, row[1].Text, row[2].Text)
	}
	if want := []string{history.NotConnected, "100", "none", "deadline exceeded", "40", "unknown", "2 others", "5", "unknown"}; !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

// However many faults a run has, the slowest catch-up has a row.
func TestTheWorstFaultsAreShown(t *testing.T) {
	s := summarise(t, example.Run(example.Options{Seed: 1, Faults: true, Rate: 50}))
	s.Faults = slices.Repeat(s.Faults, 10)
	s.Faults[25].CatchUp = []summary.CatchUp{{Node: "n2", AtLeast: 30 * time.Second, Took: 30 * time.Second}}
	rows := result.Brief(s).Faults.Rows
	if len(rows) != 9 || !slices.Contains(slices.Concat(rows...), table.Cell{Text: "30.0 s"}) {
		t.Errorf("got %v", rows)
	}
}

func TestOverlappingFaultsHaveTheirOwnLanes(t *testing.T) {
	h := example.Run(example.Options{Seed: 1, Length: 20 * time.Second, Rate: 50})
	add := func(name string, from, to time.Duration) {
		from, to = example.LoadStart+from*time.Second, example.LoadStart+to*time.Second
		h.Faults = append(h.Faults, history.Fault{Name: name, Start: from, Active: from, Heal: to, End: to, TookEffect: true})
	}
	add("bandwidth", 1, 15)
	add("kill", 2, 7)
	add("pause", 7, 12)
	chart, _ := result.ChartOf(summarise(t, h), 49)
	if want := []string{"  bandwidth────────────────────", "    kill───── pause──────"}; !slices.Equal(chart.Lanes, want) {
		t.Errorf("got %q", chart.Lanes)
	}
}

// The last second of the load is only partial, and all of it fails. The verdict must go by the figure that is shown.
func TestARateIsJudgedAsShown(t *testing.T) {
	h := example.Run(example.Options{Seed: 1, Length: 10900 * time.Millisecond, Rate: 300, Nodes: 3})
	for i := range h.Ops {
		if op := &h.Ops[i]; op.Due >= example.LoadStart+10*time.Second {
			op.Result = history.Result{Outcome: history.Fail}
		}
	}
	for _, c := range summarise(t, h, "rate >= 290/s", "rate < 290/s").Claims {
		if c.Verdict == claims.Inconclusive || c.Holds(c.Value) != (c.Verdict == claims.Met) || c.Value > 276 {
			t.Errorf("%s is %s at %s", c.Expr, c.Verdict, c.ShowValue())
		}
	}
}

// Members of an imported history may have any name, and its faults may have no times.
func TestForeignHistories(t *testing.T) {
	h := example.Run(example.Options{Seed: 1, Faults: true, Rate: 50, Nodes: 1})
	h.Meta.Nodes[0] = "[::1]:1/100%s"
	for i := range h.Ops {
		h.Ops[i].Node = h.Meta.Nodes[0]
	}
	if rows := result.Brief(summarise(t, h)).Members.Rows; len(rows) != 1 {
		t.Errorf("the members are %v", rows)
	}
	h.Meta.Untimed = true
	if text := result.Full(summarise(t, h)).Faults.Text(80); !strings.Contains(text, "kill n1 (leader)") || !strings.Contains(text, "process 4711 is gone") {
		t.Errorf("the faults are %s", text)
	}
}
