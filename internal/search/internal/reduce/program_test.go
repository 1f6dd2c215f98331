package reduce

import (
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestShrinkLeavesWhatIsNeeded(t *testing.T) {
	s := scenarios.Default()
	s.Target.Args = map[string]string{"needed": "1", "other": "2"}
	s.Load.Program = []string{
		"n2 KV.Range", "cut n3", `n2 KV.Put key:"a b:c}" value:"1" prev_kv:true`, "heal", "restart n3", "wait 1s",
		`n3 KV.Txn compare:[{key:"a"}] success:[{request_put:{key:"a" lease:7}}, {request_range:{key:"b"}}]`, "expect count 1",
	}
	r := reducerOf(s, labOf(func(s *scenarios.Scenario) bool {
		text := strings.Join(s.Load.Program, "\n")
		lacks := func(part string) bool { return !strings.Contains(text, part) }
		return s.Target.Args["needed"] != "" && !slices.ContainsFunc([]string{`"a b:c}"`, "restart", "lease:7"}, lacks)
	}))
	r.Run(Faults, Settings, Requests)
	got := r.Best.Build()
	want := []string{`n1 KV.Put key:"a b:c}"`, "restart n1", "n1 KV.Txn success:[{request_put:{lease:7}}, {}]", "expect count 1"}
	if !slices.Equal(got.Load.Program, want) || got.Target.Nodes != 1 || len(got.Target.Args) != 1 {
		t.Errorf("got %q on %d members, with %v", got.Load.Program, got.Target.Nodes, got.Target.Args)
	}
}
