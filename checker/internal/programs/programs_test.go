package programs

import (
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// Each line has a member, a step, and the fields of its answer.
func TestCheck(t *testing.T) {
	for name, c := range map[string]struct{ lines, want string }{
		"members agree":          {"n1|all get a|value 1\nn2|all get a|value 1", "1 request succeeded, the members agreed on 1"},
		"loose fields":           {"n1|all get a|value 1|~leads true\nn2|all get a|value 1", "the members agreed on 1"},
		"members differ":         {"n1|all get a|value 1\nn2|all get a", "members-differ: in the response to get a, value is missing on n2, but 1 on n1"},
		"one member refuses":     {"n1|all get a|value 1\nn2|all get a|error no", "error is no on n2, but missing on n1"},
		"expectations hold":      {"n1|n1 get a|value 1\nn1|expect value 1\nn1|expect error nothing", "2 expectations held"},
		"a later one doesn't":    {"n1|n1 get a|value 1\nn1|expect value 1\nn1|expect count 2", "unexpected: in the response to n1 get a, count is nothing"},
		"accepted entries match": {"n1|n1 get a|error no\nn1|expect error nothing", ", error is no, but nothing was expected"},
		"a restart shows":        {"n1|n1 get a|value 1\nn1|undisturbed value 2", "disturbed: in the response to n1 get a, value is 1, but 2 in an"},
		"a request hangs":        {"n1|n1 get a|no-answer 30s", "hangs: n1 didn't respond to get a within 30s"},
		"no member comes back":   {"n1|kill n2|no-answer 30s", `hangs: 30s after the step "kill n2", a member still served no read`},
		"every request is wrong": {"n1|n1 get a|error no", "none of the program's requests succeeded"},
	} {
		h := &history.History{Meta: history.Meta{Workload: history.ProgramSteps}}
		for i, line := range strings.Split(c.lines, "\n") {
			parts := strings.Split(line, "|")
			request, result := history.Request{Kind: history.Call, Value: parts[1]}, history.Result{Outcome: history.OK, Keys: parts[2:]}
			h.Ops = append(h.Ops, history.Op{ID: i, Node: history.NodeID(parts[0]), Request: request, Result: result})
		}
		if got := Check(t.Context(), h, verdict.Limits{}); !strings.Contains(got.Why, c.want) {
			t.Errorf("%s: got %v: %s; want %s", name, got.Verdict, got.Why, c.want)
		}
	}
}
