package claims_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// compacting is a load of 60 s with a fault from 20 s to 40 s. Without it, 100 writes in each second take 2 ms; during it, 50 take 8 ms.
// Two members each use 100 ms of processor time and write 1 MB in each second, and n2 has twice as much memory during the fault.
func compacting() claims.Facts {
	const start = time.Second
	h := &history.History{
		Meta:   history.Meta{LoadStart: start, LoadEnd: start + time.Minute},
		Faults: []history.Fault{{Name: "compact", Start: start + 20*time.Second, Active: start + 20*time.Second, End: start + 40*time.Second, TookEffect: true}},
	}
	for second := range 60 {
		from := start + time.Duration(second)*time.Second
		writes, took, memory := 100, 2*time.Millisecond, int64(1e9)
		if second >= 20 && second < 40 {
			writes, took, memory = 50, 8*time.Millisecond, 2e9
		}
		for i := range writes {
			at := from + time.Duration(i)*time.Second/time.Duration(writes)
			h.Ops = append(h.Ops, history.Op{ID: len(h.Ops), Request: history.Request{Kind: history.Put}, Result: history.Result{Outcome: history.OK},
				Due: at, Call: at, Return: at + took})
		}
		for node, bytes := range map[history.NodeID]int64{"n1": 1e9, "n2": memory} {
			h.Statuses = append(h.Statuses, history.Status{Node: node, Usage: &history.Usage{From: from, To: from + time.Second, Memory: bytes,
				CPU: 100 * time.Millisecond, Written: 1e6, Fsyncs: []int64{90, 0, 0, 10}, FsyncTime: 150 * time.Millisecond}})
		}
	}
	return claims.Facts{Recording: latency.Measure(h), Statuses: h.Statuses}
}

func TestMembersAndRatios(t *testing.T) {
	facts := compacting()
	for expr, want := range map[string]string{
		"members.memory.max < 3GB":                    "met 2 GB",
		"members.memory.max < 2GB":                    "missed 2 GB",
		"members.memory.max{quiet} < 2GB":             "met 1 GB",
		"members.heap.max < 2GB":                      "inconclusive –",
		"members.cpu_per_op{quiet} < 3ms":             "met 2.00 ms",
		"members.cpu_per_op{faulty} < 3ms":            "missed 4.00 ms",
		"members.written_per_op{quiet} < 30kB":        "met 20 kB",
		"members.fsync.mean < 1ms":                    "missed 1.50 ms",
		"members.fsync.p99 < 10ms":                    "met 7.60 ms",
		"members.fsync.p99 < 7.9ms":                   "inconclusive 7.60 ms", // anything from 4 ms to 8 ms
		"members.commit.p99 < 25ms":                   "inconclusive –",
		"write.rate{faulty} >= 80% of quiet":          "missed 50 %",
		"write.rate{faulty} >= 40 % of quiet":         "met 50 %",
		"write.p50{faulty} < 5x quiet":                "met 400 %",
		"write.p50{faulty} < 3x quiet":                "missed 400 %",
		"members.memory.max{faulty} < 150% of quiet":  "missed 200 %",
		"members.cpu_per_op{faulty} < 2.5x quiet":     "met 200 %",
		"read.rate{faulty} >= 80% of quiet":           "inconclusive –",
		"members.cpu_per_op{faulty} < 2.5x recovery ": "inconclusive –",
	} {
		if j := judge(t, expr, facts); fmt.Sprint(j.Verdict, " ", j.ShowValue()) != want {
			t.Errorf("%s: %v %s (%s), want %s", expr, j.Verdict, j.ShowValue(), j.Why, want)
		}
	}
	facts.Delays = crowded(21, 41, .6)
	if j := judge(t, "write.rate{faulty} >= 80% of quiet", facts); j.Verdict != claims.Inconclusive {
		t.Errorf("on a busy machine: %v", j.Verdict)
	}
	facts.Delays = crowded(1, 21, .6)
	if j := judge(t, "write.rate{faulty} >= 40% of quiet", facts); j.Verdict != claims.Inconclusive {
		t.Errorf("beside a quiet phase that the machine has slowed down: %v", j.Verdict)
	}
}

func TestIncompleteUsageIsLeftOut(t *testing.T) {
	facts := compacting()
	for _, s := range facts.Statuses {
		if s.Node == "n1" && s.Usage.From%(2*time.Second) == 0 {
			s.Usage.CPU, s.Usage.Written, s.Usage.Incomplete = 0, 0, true
		}
	}
	for expr, want := range map[string]string{
		"members.cpu_per_op{quiet} < 1.8ms":    "missed 2.00 ms",
		"members.written_per_op{quiet} < 18kB": "missed 20 kB",
	} {
		if j := judge(t, expr, facts); fmt.Sprint(j.Verdict, " ", j.ShowValue()) != want {
			t.Errorf("%s: %v %s (%s), want %s", expr, j.Verdict, j.ShowValue(), j.Why, want)
		}
	}
}

func TestWrongMembersAndRatios(t *testing.T) {
	for expr, want := range map[string]string{
		"members.memory.max < 2s":              `"2s" is not a size`,
		"write.rate{faulty} >= 80% of calm":    `unknown phase "calm"`,
		"write.rate{quiet} >= 80% of quiet":    "it compares phase quiet with itself",
		"write.rate{faulty} >= much% of quiet": "is not a ratio",
		"leader_changes{faulty} < 2x quiet":    "leader_changes can't be compared with another phase",
	} {
		if _, err := claims.Parse(expr); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", expr, err, want)
		}
	}
}

func TestDatabaseSize(t *testing.T) {
	for _, test := range []struct {
		polled time.Duration
		claim  string
		want   string
	}{
		{61 * time.Second, "members.database < 5MB", "missed 8 MB"},
		{30 * time.Second, "members.database < 5MB", "inconclusive –"},
		{70 * time.Second, "members.database < 5MB", "inconclusive –"},
		{30 * time.Second, "members.database{faulty} < 5MB", "missed 8 MB"},
		{61 * time.Second, "members.database{faulty} < 5MB", "inconclusive –"},
	} {
		facts := compacting()
		facts.Statuses = []history.Status{
			{Node: "n1", At: time.Second, DBBytes: 2e4},
			{Node: "n1", At: test.polled, DBBytes: 4e6},
			{Node: "n2", At: test.polled, DBBytes: 8e6},
		}
		if j := judge(t, test.claim, facts); fmt.Sprint(j.Verdict, " ", j.ShowValue()) != test.want {
			t.Errorf("%s, polled at %v: %v %s, want %s", test.claim, test.polled, j.Verdict, j.ShowValue(), test.want)
		}
	}
}

// The last poll of a member may come too late for the load's last second.
func TestSecondsWithoutEveryMember(t *testing.T) {
	for from, want := range map[time.Duration]string{50 * time.Second: "2.00 ms", 0: "–"} {
		facts := compacting()
		for i, s := range facts.Statuses {
			if s.Node == "n2" && s.Usage.From >= from {
				facts.Statuses[i].Usage = nil
			}
		}
		if got := judge(t, "members.cpu_per_op{quiet} < 3ms", facts).ShowValue(); got != want {
			t.Errorf("without n2 from %v on: %s, want %s", from, got, want)
		}
	}
}
