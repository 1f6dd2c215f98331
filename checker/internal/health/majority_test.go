package health

import (
	"fmt"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// withFaults returns a history of so many members with the faults of the text, and nothing else.
func withFaults(t *testing.T, members int, faults ...string) *history.History {
	t.Helper()
	h, err := history.ParseHistory(strings.Join(faults, "\n"))
	if err != nil {
		t.Fatal(err)
	}
	for i := range members {
		h.Meta.Nodes = append(h.Meta.Nodes, history.NodeID(fmt.Sprintf("n%d", i+1)))
	}
	return h
}

// A majority is lost when too few members are left that work, hear each other and are heard: by one fault, or by what
// several together leave, for as long as they do.
func TestWithoutMajority(t *testing.T) {
	const hit = " took-effect"
	for _, test := range []struct {
		members int
		faults  []string
		want    string
	}{
		{1, []string{"fault 0 [1s 1s 2s 3s] kill leader nodes=(n1)" + hit}, "1s-3s"},
		{1, []string{"fault 0 [1s 1s 2s 3s] pause one nodes=(n1)" + hit}, "1s-3s"},
		{1, []string{"fault 0 [1s 1s 2s 3s] clients one nodes=(n1)" + hit}, "1s-3s"},
		{1, []string{"fault 0 [1s 1s 2s 3s] kill leader nodes=(n1)"}, ""}, // it did nothing
		{1, []string{"fault 0 [1s 1s 2s 3s] duty leader nodes=(n1)" + hit}, ""},
		{1, []string{"fault 0 [1s 1s 2s 3s] compact leader nodes=(n1)" + hit}, ""},
		{2, []string{"fault 0 [1s 1s 2s 3s] kill one nodes=(n2)" + hit}, "1s-3s"},
		{2, []string{"fault 0 [1s 1s 2s 3s] partition leader nodes=(n1)" + hit}, "1s-3s"},
		{2, []string{"fault 0 [1s 1s 2s 3s] partition minority shape=majority-minority nodes=(n1)" + hit}, "1s-3s"},
		{2, []string{"fault 0 [1s 1s 2s 3s] clients one nodes=(n2)" + hit}, ""},
		{3, []string{"fault 0 [1s 1s 2s 3s] kill leader nodes=(n1)" + hit}, ""},
		{3, []string{"fault 0 [1s 1s 2s 3s] kill majority nodes=(n1 n2)" + hit}, "1s-3s"},
		{3, []string{"fault 0 [1s 1s 2s 3s] kill all nodes=(n1 n2 n3)" + hit}, "1s-3s"},
		{3, []string{"fault 0 [1s 1s 0s 0s] kill all nodes=(n1 n2 n3)" + hit}, "1s-ever"},
		{3, []string{"fault 0 [1s 1s 2s 3s] kill majority nodes=(n1 n2)"}, ""},
		{3, []string{"fault 0 [1s 1s 2s 3s] stop majority nodes=(n1 n3)" + hit}, "1s-3s"},
		{3, []string{"fault 0 [1s 1s 2s 3s] kill-defrag majority nodes=(n1 n3)" + hit}, "1s-3s"},
		{3, []string{"fault 0 [1s 1s 2s 3s] defrag all nodes=(n1 n2 n3)" + hit}, ""},
		{3, []string{"fault 0 [1s 1s 2s 3s] grey-leader leader nodes=(n1)" + hit}, ""},
		{3, []string{"fault 0 [1s 1s 2s 3s] clients majority nodes=(n1 n2)" + hit}, ""},
		{3, []string{"fault 0 [1s 1s 2s 3s] clients all shape=replies nodes=(n1 n2 n3)" + hit}, "1s-3s"},
		{3, []string{"fault 0 [1s 1s 2s 3s] partition leader shape=isolate nodes=(n1)" + hit}, ""},
		{3, []string{"fault 0 [1s 1s 2s 3s] partition majority shape=isolate nodes=(n1 n2)" + hit}, "1s-3s"},
		{3, []string{"fault 0 [1s 1s 2s 3s] partition majority shape=majority-minority nodes=(n1 n2)" + hit}, ""},
		{3, []string{"fault 0 [1s 1s 2s 3s] partition all shape=majorities-ring nodes=(n1 n2 n3)" + hit}, ""},
		{3, []string{"fault 0 [1s 1s 2s 3s] partition one shape=bridge nodes=(n1)" + hit}, ""},
		{3, []string{"fault 0 [1s 1s 2s 3s] partition majority shape=one-way-in nodes=(n1 n2)" + hit}, "1s-3s"},
		// Two members, each of which could be spared, for as long as both are gone.
		{3, []string{"fault 0 [1s 1s 4s 5s] kill one nodes=(n1)" + hit, "fault 1 [3s 3s 6s 7s] pause one nodes=(n2)" + hit}, "3s-5s"},
		{3, []string{"fault 0 [1s 1s 4s 5s] kill one nodes=(n1)" + hit, "fault 1 [3s 3s 6s 7s] pause one nodes=(n1)" + hit}, ""},
		{3, []string{"fault 0 [1s 1s 2s 3s] kill one nodes=(n1)" + hit, "fault 1 [3s 3s 6s 7s] kill one nodes=(n2)" + hit}, ""},
		{3, []string{"fault 0 [1s 1s 2s 3s] kill majority nodes=(n1 n2)" + hit, "fault 1 [3s 3s 4s 5s] kill majority nodes=(n2 n3)" + hit}, "1s-5s"},
		{3, []string{"fault 0 [1s 1s 8s 9s] partition minority shape=majority-minority nodes=(n3)" + hit, "fault 1 [3s 3s 4s 5s] kill one nodes=(n1)" + hit}, "3s-5s"},
		{3, []string{"fault 0 [1s 1s 8s 9s] clients majority nodes=(n1 n2)" + hit, "fault 1 [3s 3s 4s 5s] kill one nodes=(n3)" + hit}, "3s-5s"},
		{5, []string{"fault 0 [1s 1s 2s 3s] kill minority nodes=(n1 n2)" + hit}, ""},
		{5, []string{"fault 0 [1s 1s 2s 3s] kill majority nodes=(n1 n2 n3)" + hit}, "1s-3s"},
		{5, []string{"fault 0 [1s 1s 2s 3s] partition minority shape=majority-minority nodes=(n1 n2)" + hit, "fault 1 [1s 1s 2s 3s] kill one nodes=(n1)" + hit}, ""},
		{5, []string{"fault 0 [1s 1s 2s 3s] partition minority shape=majority-minority nodes=(n1 n2)" + hit, "fault 1 [1s 1s 2s 3s] kill one nodes=(n5)" + hit}, "1s-3s"},
		// Who the members are is not said, so nothing is excused.
		{0, []string{"fault 0 [1s 1s 2s 3s] kill all nodes=(n1 n2 n3)" + hit}, ""},
		{3, nil, ""},
	} {
		var got []string
		for _, p := range withoutMajority(withFaults(t, test.members, test.faults...)) {
			to := fmt.Sprint(p.to)
			if p.to == verdict.Forever {
				to = "ever"
			}
			got = append(got, fmt.Sprintf("%v-%s", p.from, to))
		}
		if got := strings.Join(got, " "); got != test.want {
			t.Errorf("%d members, %s: %q, want %q", test.members, strings.Join(test.faults, "; "), got, test.want)
		}
	}
}
