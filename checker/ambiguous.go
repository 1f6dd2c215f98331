package checker

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/internal/client"
	"github.com/whitewater-kv/whitewater/history"
)

// ambiguities summarizes how a history has recorded its ambiguous responses.
type ambiguities struct {
	first         *history.Said // nil = there are none
	served        bool          // some are recorded at face value
	indeterminate bool          // some are recorded with an unknown outcome
}

func (a *ambiguities) add(p *history.Piece) {
	for _, op := range p.Ops {
		if !op.Result.Ambiguous() {
			continue
		}
		a.first = cmp.Or(a.first, op.Result.Said)
		if op.Result.Outcome == history.OK {
			a.served = true
		} else {
			a.indeterminate = true
		}
	}
}

// judgeBothWays combines the verdicts for the two readings of ambiguous responses. A check passes if it does at face value, and fails
// if it does even with those responses indeterminate. If it only fails at face value, the store's author has to say what they mean.
//
// An indeterminate operation permits everything that a served one does, so a pass at face value needs no second look. The results for the
// history as recorded are reused for whichever reading it already has.
func (j *judging) judgeBothWays(ctx context.Context, recorded []Result, found *ambiguities) (results []Result, err error) {
	j.all = nil // each reading needs this memory for its own copy
	results, cautious := slices.Clone(recorded), recorded
	if found.indeterminate {
		results, err = j.assuming(history.OK).conclude(ctx, nil)
		if err != nil {
			return nil, err
		}
	}
	unproven := func(r Result) bool { return r.Verdict == Fail || r.Verdict == Unknown }
	if found.served && slices.ContainsFunc(slices.Concat(results, recorded), unproven) {
		cautious, err = j.assuming(history.Unknown).conclude(ctx, nil)
		if err != nil {
			return nil, err
		}
	}
	for i := range results {
		switch r := &results[i]; {
		case cautious[i].Verdict == Fail && r.Verdict != Pass, cautious[i].Bug != "":
			*r = cautious[i]
		case r.Verdict == Fail:
			said, err := j.decisiveResponse(ctx, r, found.first)
			if err != nil {
				return nil, err
			}
			r.Excuse(fmt.Sprintf("the response %#q is ambiguous, and is a violation if taken literally; "+
				"if it is an error, put `%s` in the target file, and otherwise `%s`", said.Answer, said.Ambiguous.IfError, said.Ambiguous.IfServed))
			r.Doubt = "ambiguous-response"
		case r.Verdict == Pass && recorded[i].Verdict == Pass:
			*r = recorded[i] // its counts agree with the report's
		}
	}
	return results, nil
}

func (j *judging) assuming(outcome history.Outcome) *judging {
	return &judging{stream: j.stream.Assuming(outcome), lim: j.lim, checkers: j.checkers}
}

// decisiveResponse returns the ambiguous response that a violation most likely depends on: the last one in a counterexample, or else
// one on the first counterexample's key, or else the fallback.
func (j *judging) decisiveResponse(ctx context.Context, r *Result, fallback *history.Said) (*history.Said, error) {
	for _, c := range r.Counterexample {
		for _, op := range slices.Backward(c.Ops) {
			if op.Result.Ambiguous() {
				return op.Result.Said, nil
			}
		}
	}
	if len(r.Counterexample) == 0 || len(r.Counterexample[0].Ops) == 0 {
		return fallback, nil
	}
	said, key := fallback, client.KeyOf(&r.Counterexample[0])
	err := j.stream.EachOp(ctx, func(op *history.Op) {
		if op.Request.Key == key && op.Result.Ambiguous() {
			said = op.Result.Said
		}
	})
	return said, err
}
