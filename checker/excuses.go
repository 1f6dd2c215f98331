package checker

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/internal/client"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

// doubt takes back violations for which only the whole history could show whether something else than the store is to blame.
func (j *judging) doubt(results []Result) {
	for i := range results {
		if r := &results[i]; r.Verdict == Fail && !verdict.OfMembers(r.Checker) {
			why := fmt.Sprintf("the client program or the load generators' clocks may explain the anomaly: %s", j.tooLarge)
			excuse.TakeBack(r, excuse.TooLarge, why, &j.stream.Outline.Meta, j.lim)
		}
	}
}

// excuse takes back the verdicts that the history can't support.
func (j *judging) excuse(ctx context.Context, results []Result) error {
	if j.stream.Outline.Meta.ClockError > 0 && slices.ContainsFunc(results, dependsOnClocks) {
		h, err := j.whole(ctx)
		if err != nil {
			return err
		}
		if h == nil {
			j.doubt(results)
		} else {
			byClocks(ctx, h, j.checkers, results, j.lim)
		}
	}
	for i := range results {
		if n := j.stream.Ops; results[i].Verdict == Pass && n > 0 && !j.seen.Answered {
			results[i].Verdict, results[i].Why = Unknown, verdict.Unanswered(n, "operation")
			results[i].Doubt = "no-answers"
		}
	}
	excuseMissedSyncs(j.stream.Outline, results, j.lim)
	if err := excuseLost(ctx, j.stream, results, j.lim); err != nil {
		return err
	}
	if err := j.excuseOtherClients(ctx, results); err != nil {
		return err
	}
	client.Blame(results, &j.stream.Outline.Meta, j.lim)
	return nil
}

// excuseOtherClients takes back the violations that another client's writes may have caused.
func (j *judging) excuseOtherClients(ctx context.Context, results []Result) error {
	h := j.stream.Outline
	if j.lim.NoEvidence || !verdict.Failed(results) || !h.MayHaveOtherClients() {
		return nil
	}
	why, err := verdict.OtherWrites(ctx, j.stream)
	for i := range results {
		if r := &results[i]; why != "" && r.Verdict == Fail && !verdict.OfMembers(r.Checker) {
			excuse.TakeBack(r, excuse.OtherClient, why, &h.Meta, j.lim)
		}
	}
	return err
}

// qualify adds to the violations of a target file's store what was sent again, and on which parts of the file they rest.
func (j *judging) qualify(ctx context.Context, results []Result) error {
	if j.stream.Outline.Meta.Client == "" || !verdict.Failed(results) {
		return nil
	}
	var all []*Counterexample
	keys := map[string]*keyOps{}
	for _, r := range results {
		for i := range r.Counterexample {
			if c := &r.Counterexample[i]; r.Verdict == Fail && !verdict.OfMembers(r.Checker) && len(c.Ops) > 0 {
				all = append(all, c)
				key := client.KeyOf(c)
				keys[key] = cmp.Or(keys[key], &keyOps{proof: map[int]bool{}})
				keys[key].explain(c)
			}
		}
	}
	if len(all) == 0 {
		return nil
	}
	err := j.stream.EachOp(ctx, func(op *history.Op) {
		if ops := keys[op.Request.Key]; ops != nil {
			ops.add(op)
		}
	})
	for _, c := range all {
		key := keys[client.KeyOf(c)]
		_, showsRetries := AnomalyOf(c.Finding.Check, broken.RetryAppliedTwice)
		blamed := showsRetries && key.duplicate.Blame(c)
		if !blamed {
			client.Qualify(ctx, c, j.stream.Outline, key.ops, j.lim)
		}
	}
	for i := range results {
		keepOneRetry(&results[i])
		if r := &results[i]; len(r.Counterexample) > 0 && r.Counterexample[0].Finding.RestsOn != nil {
			r.Why += fmt.Sprintf("; but see %s of the target file", strings.Join(r.Counterexample[0].Finding.RestsOn, " and "))
		}
	}
	return err
}

// keepOneRetry leaves a result with the first of its counterexamples that blame a retry, and lets that one explain the verdict.
func keepOneRetry(r *Result) {
	blamesRetry := func(c Counterexample) bool { return c.Kind == broken.RetryAppliedTwice }
	if i := slices.IndexFunc(r.Counterexample, blamesRetry); i >= 0 {
		first := r.Counterexample[i]
		r.Counterexample, r.Why = slices.Insert(slices.DeleteFunc(r.Counterexample, blamesRetry), 0, first), first.Why
	}
}
