// Package programs checks the answers of a program, as far as one run can show that they are wrong.
//
// The members must agree on each request that went to all of them, no request may hang, and each answer must have what
// the lines after it expect. Hunts write those lines when they have compared two runs, so that one run shows the difference.
package programs

import (
	"context"
	"fmt"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/doubt"
	"github.com/whitewater-kv/whitewater/internal/program"
)

// Name is that of the check.
const Name = "program"

// Check judges the steps of a program up to the first one that is wrong, because later ones may only follow from that.
func Check(_ context.Context, h *history.History, lim verdict.Limits) verdict.Result {
	f, transcript := check.NewFindings(Name, h, lim), program.TranscriptOf(h)
	var last *program.Entry // that isn't an expectation
	answered, compared, expected := 0, 0, 0
	for i := 0; i < len(transcript) && f.Failures == 0; i++ {
		e := &transcript[i]
		if e.Expects() && last != nil {
			expected++
			checkExpectation(f, last, e.Step)
			continue
		}
		last = e
		if e.Verb == "" && e.Answer().Value(program.Error) == program.Nothing {
			answered++
		}
		if len(e.Replies) > 1 {
			compared++
		}
		checkReplies(f, e)
	}
	if h.Meta.Programmed() && answered+expected == 0 {
		f.Doubt(doubt.TooFewOperations, "none of the program's requests succeeded")
	}
	for _, fault := range h.Faults {
		if h.Meta.Programmed() && !fault.TookEffect && fault.Error == "" { // an error has already ended the program
			f.Doubt("fault-without-effect", "the step %q at %s had no effect", fault.Step, h.When(fault.Start))
		}
	}
	pass := fmt.Sprintf("%s succeeded, the members agreed on %d, and %s held",
		verdict.Count(answered, "request"), compared, verdict.Count(expected, "expectation"))
	return f.Done(len(transcript), pass, "the load wasn't a test program")
}

func checkReplies(f *check.Findings, e *program.Entry) {
	first := e.Replies[0]
	for _, r := range e.Replies {
		if patience := r.Value(program.Silence); patience != program.Nothing {
			found := verdict.OfOps(broken.Hangs, r.Op.ID)
			found.Variant = e.Subject()
			why := fmt.Sprintf("%s didn't respond to %.200s within %s", r.Op.Node, e.Request, patience)
			if e.Verb != "" {
				why = fmt.Sprintf("%s after the step %q, a member still served no read", patience, e.Step)
			}
			f.Fail(found, why, []history.Op{*r.Op})
			return
		}
		if paths := first.Differences(r.Answer, false); len(paths) > 0 {
			found, path := verdict.OfOps(broken.MembersDiffer, r.Op.ID, first.Op.ID), paths[0]
			found.Variant = program.Topic(e.Step, path)
			why := fmt.Sprintf("in the response to %.200s, %s is %s on %s, but %s on %s",
				e.Request, path, describeValue(r.Value(path)), r.Op.Node, describeValue(first.Value(path)), first.Op.Node)
			f.Fail(found, why, []history.Op{*first.Op, *r.Op})
			return
		}
	}
}

func checkExpectation(f *check.Findings, e *program.Entry, want program.Step) {
	r := e.Replies[0]
	got := r.Value(want.Field)
	if got == want.Value {
		return
	}
	// Accepted-findings files quote the end of this sentence in their says field, so its wording must not change.
	kind, difference := broken.Unexpected, fmt.Sprintf("%s is %s, but %s was expected", want.Field, got, want.Value)
	if want.Verb == program.Undisturbed {
		kind = broken.Disturbed
		difference = fmt.Sprintf("%s is %s, but %s in an undisturbed cluster", want.Field, describeValue(got), describeValue(want.Value))
	}
	found := verdict.OfOps(kind, r.Op.ID)
	found.Variant = program.Topic(e.Step, want.Field)
	f.Fail(found, fmt.Sprintf("in the response to %.200s, %s", e.Step, difference), []history.Op{*r.Op})
}

// describeValue returns a field's value for use in a sentence.
func describeValue(value string) string {
	if value == program.Nothing {
		return "missing"
	}
	return value
}
