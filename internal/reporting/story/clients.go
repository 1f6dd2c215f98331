package story

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// symptom adds the violation, and the first sign of it.
func (t *teller) symptom() {
	s := Step{At: t.shown, Member: t.y.Finding.Node, Kind: Shown, Says: t.y.Title + ": " + t.y.Seen + "."}
	if t.y.Finding.At == verdict.Forever {
		s.Notes = []string{"This is only detected at the end of the run, so it may have happened earlier."}
	}
	if crash := t.y.Finding.Crash; crash != nil {
		s.Quote = crash.Message
	}
	t.add(essential, s)
	if first := t.y.Earlier; first != nil && t.at < t.shown {
		t.add(essential, Step{At: first.At, Member: first.Node, Kind: Shown, Says: "First symptom: " + clip(t.y.EarlierWhy, 2*quoteLength) + "."})
	}
}

// stacksTold is how many stacks of one claim are steps.
const stacksTold = 2

// cause adds what experiments have found: where goroutines were, and the point of no return.
func (t *teller) cause() {
	told := map[*cause.Claim]int{}
	for _, s := range t.y.stacks() {
		if told[s.claim]++; told[s.claim] > stacksTold || told[s.claim] > 1 && s.claim.AboutCrash() {
			continue
		}
		step := Step{At: t.start + s.At, Member: history.NodeID(s.Member), Kind: Caused, Says: s.sentence(), Notes: evidence(s.claim)}
		for _, l := range s.Source {
			if l.Number == s.Frames[0].Line {
				step.Quote = strings.TrimSpace(l.Text)
			}
		}
		t.add(essential/2-told[s.claim], step)
	}
	if c := t.y.Cause; c != nil && c.Decided != nil {
		step := Step{At: t.start + c.Decided.To, Kind: Caused}
		step.Says = fmt.Sprintf("The run has passed its point of no return, which lies between %s and %s.", When(c.Decided.From), When(c.Decided.To))
		if i := slices.IndexFunc(c.Claims, func(c cause.Claim) bool { return c.Kind == cause.NoReturn }); i >= 0 {
			step.Notes = evidence(&c.Claims[i])
		}
		t.add(essential/2, step)
	}
}

func (s claimedStack) sentence() string {
	switch s.claim.Kind {
	case cause.Crash, cause.Window:
		return fmt.Sprintf("Before %s dies, one of its goroutines is in %s: %s.", s.Member, s.Frames[0], s.Doing)
	case cause.Unsynced:
		return fmt.Sprintf("%s makes a change in %s that it won't have synced when its power fails: it %s.", s.Member, s.Frames[0], s.Doing)
	}
	return fmt.Sprintf("A goroutine of %s is %s in %s.", s.Member, s.Doing, s.Frames[0])
}

func evidence(c *cause.Claim) []string {
	if len(c.Trials) == 0 {
		return nil
	}
	return []string{"The violation appears in " + c.Evidence() + "."}
}

// opsTold is how many operations are steps.
const opsTold = 4

// operations adds the accused operation, and those that prove it wrong.
func (t *teller) operations() {
	for i, op := range t.y.foremost(opsTold) {
		s, weight := Step{At: op.Call, Member: op.Answerer(), Kind: Operation, Says: op.sentence(), Quote: op.quote()}, important+involved-2*earlier*i
		switch {
		case t.y.Finding.Accuses(&op.Op):
			s.Notes, weight = []string{"This operation reveals the violation."}, essential
		case op.Call > t.shown && slices.Contains(t.y.Finding.Ops, op.ID):
			s.Notes = []string{"It comes after the symptom, but is part of the proof."}
		case op.Call > t.shown:
			continue
		}
		t.add(weight, s)
	}
}

// neededRequests adds the other requests of a run that was shrunk to a few.
func (t *teller) neededRequests() {
	for _, op := range t.requests {
		told := slices.IndexFunc(t.candidates, func(c candidate) bool { return c.Kind == Operation && c.Says == op.sentence() })
		switch {
		case !t.shrunk():
		case told >= 0:
			t.candidates[told].needed = true
		case op.Call <= t.shown:
			t.add(important, Step{At: op.Call, Member: op.Answerer(), Kind: Operation, Says: op.sentence(), Quote: op.quote()}).needed = true
		}
	}
}

// foremost returns some of the operations: those that the finding names, in its order, and then the last ones.
func (y *Symptom) foremost(most int) []Op {
	ops := slices.Clone(y.Ops)
	slices.Reverse(ops)
	place := func(op Op) int {
		if i := slices.Index(y.Finding.Ops, op.ID); i >= 0 {
			return i
		}
		return len(y.Finding.Ops)
	}
	slices.SortStableFunc(ops, func(a, b Op) int { return place(a) - place(b) })
	return ops[:min(len(ops), most)]
}

func (op *Op) sentence() string {
	end := "gets the response"
	switch op.Result.Outcome {
	case history.Unknown:
		end = "gets no definite result"
	case history.Fail:
		end = "learns that it failed"
	}
	sender := fmt.Sprint("Client ", op.Process)
	if op.Stage == history.Probe {
		sender = "Whitewater itself"
	}
	return fmt.Sprintf("%s sends op %d to %s, and %s %s later.", sender, op.ID, op.Answerer(), end, claims.ShowDuration(op.Return-op.Call))
}

func (op *Op) quote() string {
	return clip(op.Asked, quoteLength/2-2) + " → " + clip(op.Told, quoteLength/2-2)
}

// watchOf returns the watch that a symptom is about, or nil.
func (r *Run) watchOf(y *Symptom) *history.Watch {
	i := slices.IndexFunc(r.h.Watches, func(w history.Watch) bool { return y.Finding.Watch != nil && w.ID == *y.Finding.Watch })
	if i < 0 {
		return nil
	}
	return &r.h.Watches[i]
}

// watch adds the opening of the accused watch.
func (t *teller) watch() {
	if w := t.watchOf(&t.y); w != nil {
		t.add(essential, Step{At: w.Opened, Member: w.Node, Kind: Watch, Says: opening(w), Quote: request(w)})
	}
}

func opening(w *history.Watch) string {
	if w.Start > 0 {
		return fmt.Sprintf("A client opens watch %d on %s, from revision %d.", w.ID, w.Node, w.Start)
	}
	return fmt.Sprintf("A client opens watch %d on %s.", w.ID, w.Node)
}

// request returns what a watch asks for.
func request(w *history.Watch) string {
	text := fmt.Sprintf("watch %q", w.Key)
	if w.End != "" {
		text += fmt.Sprintf(" to %q", w.End)
	}
	for _, option := range []struct {
		name string
		set  bool
	}{{"prev-kv", w.PrevKV}, {"progress-notify", w.Progress}, {"fragment", w.Fragment}, {"no-put", w.NoPut}, {"no-delete", w.NoDelete}} {
		if option.set {
			text += " " + option.name
		}
	}
	return text
}
