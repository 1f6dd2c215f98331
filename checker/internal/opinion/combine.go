package opinion

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// Second adds Porcupine's opinion to our own result. If we have passed what Porcupine refutes, one of the two is wrong, and the
// result says nothing about the store.
func Second(ours verdict.Result, o verdict.Opinion) verdict.Result {
	ours.Porcupine = &o
	if ours.Verdict == verdict.Pass && o.Wrong != "" && len(ours.Excused) == 0 {
		ours.Verdict, ours.Why = verdict.Unknown, "Porcupine and Whitewater's own checker disagree"
		ours.Bug = fmt.Sprintf("Porcupine finds no linearization for key %s, which Whitewater's own checker has passed", o.Wrong)
	}
	return ours
}

// Alone returns the result that Porcupine's opinion amounts to. Our own result only contributes counterexamples, which are far
// shorter than a part. They count if Porcupine has refuted a part, or these very operations.
func Alone(ours verdict.Result, o verdict.Opinion) verdict.Result {
	o.Alone = true
	confirmed := func(c verdict.Counterexample) bool { return c.Files[verdict.PorcupinePage] != nil }
	if ours.Verdict == verdict.Fail && (o.Wrong != "" || slices.ContainsFunc(ours.Counterexample, confirmed)) {
		ours.Porcupine = &o
		return ours
	}
	res := verdict.Result{Ops: ours.Ops, Keys: o.Keys, Porcupine: &o}
	switch {
	case o.Wrong != "":
		found := verdict.Of(broken.NoOrder).About(o.Wrong)
		found.Check = "linearizable"
		res.Verdict, res.Why = verdict.Fail, fmt.Sprintf("key %s: Porcupine finds no linearization of its operations", o.Wrong)
		res.Counterexample = []verdict.Counterexample{{Name: o.Wrong, Kind: found.Kind, Finding: found, Why: res.Why}}
	case o.Decided < o.Keys || o.Keys == 0:
		res.Doubt = "too-hard-for-porcupine"
		res.Why = fmt.Sprintf("Porcupine decided only %d of %s within its limits", o.Decided, verdict.Count(o.Keys, "key"))
	default:
		res.Verdict, res.Why = verdict.Pass, "Porcupine found a linearization of the operations on "+verdict.Count(o.Keys, "key")
	}
	return res
}
