package client

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// KeyOf returns the key of the operation that a counterexample accuses.
func KeyOf(c *verdict.Counterexample) string {
	i := slices.IndexFunc(c.Ops, func(op history.Op) bool { return c.Finding.Accuses(&op) })
	return c.Ops[max(i, 0)].Request.Key
}

// Qualify adds notes to a counterexample about the writes that were sent again, and about the parts of the target file on which it rests.
// ops are all operations on its key.
//
// A target file says that some answers are definite, such as "not leader". Only its author knows whether that is true. So the key is judged
// once more, as if those answers had left their outcomes unknown.
func Qualify(ctx context.Context, c *verdict.Counterexample, outline *history.History, ops []history.Op, lim verdict.Limits) {
	var notes []string
	key := keyHistory{meta: outline.Meta, ops: ops, until: c.Finding.At, lim: lim}
	if rules, certain := key.decisiveRules(ctx); len(rules) > 0 {
		rests := "this depends on"
		if !certain {
			rests = "this may depend on"
		}
		c.Finding.RestsOn = rules
		notes = append(notes, fmt.Sprintf("%s %s of the target file, under which %q is a definite outcome; if the store can return that "+
			"without knowing the outcome, it may be correct, and the response belongs in the doubtful list", rests, strings.Join(rules, " and "), key.answerBy(rules, c.Ops)))
	}
	for i := range c.Ops {
		if c.Ops[i].Result.FirstUnknown() != nil {
			notes = append(notes, retryNote(&c.Ops[i])+", so the store may have applied it twice")
		} else if attempts := refusalsOf(&c.Ops[i]); len(attempts) > 0 {
			last := attempts[len(attempts)-1]
			notes = append(notes, fmt.Sprintf("op %d was retried after %s had responded with %q", c.Ops[i].ID, last.Node, last.Error))
		}
	}
	c.Notes = append(notes, c.Notes...)
}

// refusalsOf returns the earlier attempts of a write that have reached a member. A write with a session has none that could take effect
// beside the others.
func refusalsOf(op *history.Op) []history.Attempt {
	if op.Result.Said == nil || op.Request.ReadOnly() || op.Result.FirstUnknown() != nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(op.Result.Said.Earlier), func(a history.Attempt) bool { return history.NotSent(a.Error) })
}

// ruledAnswers returns the answers to an operation that are definite by a rule, and that say something about the key.
func ruledAnswers(op *history.Op) []history.Attempt {
	all, said := refusalsOf(op), op.Result.Said
	if said != nil && (op.Result.Outcome == history.OK || !op.Request.ReadOnly()) {
		all = append(all, history.Attempt{Error: said.Answer + op.Result.Error, Rule: said.Rule})
	}
	return slices.DeleteFunc(all, func(a history.Attempt) bool { return a.Rule == "" })
}

// keyHistory has the operations on one key. Those until the moment of a finding count.
type keyHistory struct {
	meta  history.Meta
	ops   []history.Op
	until time.Duration
	lim   verdict.Limits
}

// decisiveRules returns the rules without which the key has no violation. It isn't certain if the check couldn't decide that.
func (k *keyHistory) decisiveRules(ctx context.Context) (rules []string, certain bool) {
	var all []string
	for i := range k.ops {
		for _, a := range ruledAnswers(&k.ops[i]) {
			if k.ops[i].Call <= k.until && !slices.Contains(all, a.Rule) {
				all = append(all, a.Rule)
			}
		}
	}
	if len(all) == 0 {
		return nil, false
	}
	without := k.judgeWithout(ctx, all)
	if without == verdict.Fail {
		return nil, false
	}
	if without == verdict.Unknown || k.judgeWithout(ctx, nil) != verdict.Fail { // another check has found it
		return all, false
	}
	for _, rule := range all {
		if len(all) > 1 && k.judgeWithout(ctx, []string{rule}) == verdict.Pass {
			return []string{rule}, true
		}
	}
	return all, true
}

// rejudgeTimeout limits each further check of a key.
const rejudgeTimeout = 10 * time.Second

// judgeWithout checks the key as if some rules made no answer definite. Each attempt that was refused by one becomes a write of its own.
func (k *keyHistory) judgeWithout(ctx context.Context, rules []string) verdict.Verdict {
	h := &history.History{Meta: k.meta}
	add := func(op history.Op) {
		op.ID, op.Process = len(h.Ops), history.Process(len(h.Ops)) // no process goes on after an unknown outcome
		h.Ops = append(h.Ops, op)
	}
	for _, op := range k.ops {
		if op.Call > k.until {
			break
		}
		unknown := op
		unknown.Result = history.Result{}
		for _, a := range refusalsOf(&op) {
			if slices.Contains(rules, a.Rule) {
				add(unknown)
			}
		}
		if op.Return > k.until || op.Result.Said != nil && slices.Contains(rules, op.Result.Said.Rule) {
			op = unknown
		}
		add(op)
	}
	ctx, cancel := context.WithTimeout(ctx, rejudgeTimeout)
	defer cancel()
	if found := linearizable.Check(ctx, h, k.lim.Sharing()).Verdict; found != verdict.Skipped {
		return found
	}
	return verdict.Pass
}

// answerBy returns an answer that one of some rules has made definite: one in the proof, or else the last one before the finding.
func (k *keyHistory) answerBy(rules []string, proof []history.Op) (answer string) {
	for _, op := range slices.Concat(k.ops, proof) {
		for _, a := range ruledAnswers(&op) {
			if op.Call <= k.until && slices.Contains(rules, a.Rule) {
				answer = a.Error
			}
		}
	}
	return answer
}
