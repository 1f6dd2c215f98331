package program

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

var everyStep = []string{
	`n1 KV.Put key:"a"  value:"1"`, `n2 as u1 KV.Range key:"a"`, "all get a", "n3 s1 read", "restart all", "skip kill n2", "cut n3",
	"heal", "rescue n1", "wait 1.5s", "draw 30", "draw 5 about lease txn without kill cut", `expect kvs.0.value "a b"`, "undisturbed count nothing",
}

func TestStepsAreWrittenAsTheyAreRead(t *testing.T) {
	steps, err := ParseAll(everyStep, 3)
	if got := Lines(steps); err != nil || !slices.Equal(got, everyStep) {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestWrongPrograms(t *testing.T) {
	for text, want := range map[string]string{
		"n1":                        "step 1: expected a request after n1",
		"n1 as u1":                  "expected a request after n1",
		"heal; reboot n1":           `step 2: unknown step "reboot"; expected a member and its request, or one of restart, kill`,
		"n4 get a":                  "the cluster has no member n4; its last one is n2",
		"cut n1":                    "cut needs at least 3 members",
		"defragment all":            `defragment "all": expected a member`,
		"skip stop n1":              `"stop" can't be skipped; allowed: restart`,
		"wait 2h":                   "of at most an hour",
		"wait -1s":                  "expected a duration of at most an hour",
		"heal n1":                   "expected nothing after heal",
		"draw":                      "expected draw NUMBER",
		"draw 99999999999999999999": "expected a number of steps from 1 to 9999",
		"draw 6000; draw 6000":      "step 2: a program can have at most 10000 steps",
		"draw 5 without reboot":     "without reboot: expected one of restart",
		"expect count 1":            "expect must follow the step",
		"heal; expect count":        "needs a field of the last response and its value",
	} {
		if _, err := ParseAll(strings.Split(text, "; "), 2); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
	}
}

// A line that is made of parts of others is refused, or means the same when it is written again.
func TestMangledSteps(t *testing.T) {
	rng, words := rand.New(rand.NewPCG(1, 1)), strings.Fields(strings.Join(everyStep, " ")+" \x00 é 0 n0")
	for range 20_000 {
		var parts []string
		for range rng.IntN(5) {
			parts = append(parts, OneOf(rng, words...))
		}
		s, err := Parse(strings.Join(parts, OneOf(rng, " ", "  ")))
		if err != nil {
			continue
		}
		if again, err := Parse(s.String()); err != nil || again.String() != s.String() {
			t.Fatalf("%q is written as %q, and then as %q: %v", parts, s, again, err)
		}
	}
}

func TestDifferences(t *testing.T) {
	count, leader := Field{Path: "count", Value: "1"}, Field{Path: "leader", Value: "n1", Loose: true}
	for name, c := range map[string]struct {
		a, b          Answer
		firm, ofBuild string
	}{
		"equal":               {Answer{count, leader}, Answer{leader, count}, "", ""},
		"a missing field":     {Answer{count}, nil, "count", "count"},
		"a loose field":       {Answer{count, leader}, Answer{count}, "", "leader"},
		"an error is first":   {Answer{count}, Refusal("no"), "error count", "error count"},
		"only a loose answer": {Answer{count}, Refusal("no").Loosened(), "", "error count"},
	} {
		firm, ofBuild := strings.Join(c.a.Differences(c.b, false), " "), strings.Join(c.a.Differences(c.b, true), " ")
		if firm != c.firm || ofBuild != c.ofBuild {
			t.Errorf("%s: got %q and %q, want %q and %q", name, firm, ofBuild, c.firm, c.ofBuild)
		}
	}
}

func TestLongValuesStillDiffer(t *testing.T) {
	a, b := Quote(strings.Repeat("x", 5000)+"a"), Quote(strings.Repeat("x", 5000)+"b")
	if a == b || len(a) > 100 {
		t.Errorf("got %s and %s", a, b)
	}
}

// Two requests to all members in a row stay two steps.
func TestTranscript(t *testing.T) {
	h := &history.History{Meta: history.Meta{Workload: history.ProgramSteps}}
	answer := Answer{{Path: "value", Value: `"a b"`}, {Path: "leader", Value: "n1", Loose: true}}
	for i, line := range []string{"kill n1", "all get a", "all get a", "all get a", "all get a"} {
		request := history.Request{Kind: history.Call, Value: line}
		h.Ops = append(h.Ops, history.Op{Node: []history.NodeID{"n2", "n1"}[i%2], Request: request, Result: answer.Result(Traits{Reads: i > 0})})
	}
	got := TranscriptOf(h)
	if len(got) != 3 || len(got[2].Replies) != 2 || !slices.Equal(got[2].Answer(), answer) || got[0].Reads || !got[1].Reads {
		t.Fatalf("got %+v", got)
	}
	if twin := Lines(Twin(got.Steps())); !got.HasTwin() || got[1:].HasTwin() || twin[0] != "skip kill n1" {
		t.Errorf("the twin is %q", twin)
	}
}

func TestWishFits(t *testing.T) {
	w := Wish{About: Words("(*lessor).findExpiredLeases maxTxnOps")}
	if got := []int{w.Fits("Lease.LeaseGrant"), w.Fits("max-txn-ops"), w.Fits("expire"), w.Fits("KV.Put")}; !slices.Equal(got, []int{1, 3, 1, 0}) {
		t.Errorf("%q fits %v", w.About, got)
	}
}

func TestRemarksOfTwoBuildsOnlyDifferInTheirWords(t *testing.T) {
	for one, other := range map[string]string{
		"memberID:5  alarm:NOSPACE": "memberID:5 alarm:NOSPACE",
		"proto:\u00a0syntax error":  "proto: syntax error",
		`not {"a":1, "b":2}`:        `not {"a":1,"b":2}`,
	} {
		if got, want := Refusal(one).Value(Error), Quote(other); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	if Remark("memberID:5 alarm:NOSPACE") == Remark("memberID:5 alarm:CORRUPT") || Quote("a  b") == Quote("a b") {
		t.Error("a real difference is hidden")
	}
}
