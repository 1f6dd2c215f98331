package summary_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// expectWarning checks that a run has a translated warning with a topic and a text, or none with that topic if the text is empty.
func expectWarning(t *testing.T, h *history.History, topic, want string) {
	t.Helper()
	all := summary.Summarise(h, nil, summary.Options{}).Warnings
	warnings := slices.DeleteFunc(all, func(w string) bool { return !strings.Contains(w, topic) })
	if want == "" && len(warnings) == 0 {
		return
	}
	if want == "" || len(warnings) != 1 || !strings.Contains(warnings[0], want) {
		t.Fatalf("got %q, want %q", warnings, want)
	}
}

func TestUnexplainedErrorsGetAWarning(t *testing.T) {
	timeout := history.Result{Outcome: history.Unknown, Error: history.DeadlineExceeded}
	rejection := func(class string) history.Result { return history.Result{Outcome: history.Fail, Error: class} }
	mixed := []history.Result{timeout, timeout, {Outcome: history.Unknown, Error: "503"}, rejection("no leader")}
	for name, test := range map[string]struct {
		faults  bool
		percent int
		errors  []history.Result
		want    string
	}{
		"timeouts":                   {false, 64, []history.Result{timeout}, "most common: deadline exceeded"},
		"mixed errors":               {false, 64, mixed, "most common: deadline exceeded"},
		"a few rejections":           {false, 2, []history.Result{rejection("no leader")}, "most common: no leader"},
		"no connection":              {false, 33, []history.Result{rejection(history.NotConnected)}, "most common: not sent: no connection"},
		"errors between faults":      {true, 5, []history.Result{timeout}, "outside of faults and recoveries"},
		"only the faults' errors":    {true, 0, nil, ""},
		"a workload's own errors":    {false, 20, []history.Result{rejection(history.LeaseNotFound)}, ""},
		"our own connections":        {false, 20, []history.Result{rejection(history.ConnectionLimit)}, ""},
		"one warning for one reason": {false, 100, []history.Result{rejection("no leader")}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			h := example.Run(example.Options{Seed: 1, Rate: 100, Faults: test.faults})
			for i := range h.Ops {
				if i%100 < test.percent {
					h.Ops[i].Result = test.errors[i%len(test.errors)]
				}
			}
			expectWarning(t, h, "failed or got no response", test.want)
		})
	}
}

func TestAMemberThatIsDownGetsAWarning(t *testing.T) {
	const second = time.Second
	kill := func(node history.NodeID, at time.Duration) []history.Fault {
		at += example.LoadStart
		return []history.Fault{{Name: "kill", Nodes: []history.NodeID{node}, Start: at, Active: at, Heal: at + second, End: at + second, TookEffect: true}}
	}
	for name, test := range map[string]struct {
		from, to time.Duration
		faults   []history.Fault
		want     string
	}{
		"for good":                {5 * second, time.Hour, nil, "n2 (b:1) was down or unresponsive from 5"},
		"for a while":             {5 * second, 9 * second, nil, "until 9"},
		"before a fault":          {5 * second, time.Hour, kill("n1", 12*second), "until the load ended"},
		"long after another's":    {12 * second, time.Hour, kill("n1", 2*second), "until the load ended"},
		"one slow status":         {5 * second, 6 * second, nil, ""},
		"killed, and starts late": {5 * second, 15 * second, kill("n2", 5*second), ""},
	} {
		t.Run(name, func(t *testing.T) {
			h := example.Run(example.Options{Seed: 1, Rate: 50, Nodes: 3, Length: 20 * second})
			h.Meta.Endpoints, h.Faults, h.Statuses = []string{"a:1", "b:1", "c:1"}, test.faults, nil
			for at := time.Duration(0); at < 20*second; at += second {
				for _, node := range h.Meta.Nodes {
					down := node == "n2" && test.from <= at && at < test.to
					h.Statuses = append(h.Statuses, history.Status{At: example.LoadStart + at, Node: node, Up: !down})
				}
			}
			expectWarning(t, h, "down or unresponsive", test.want)
		})
	}
}
