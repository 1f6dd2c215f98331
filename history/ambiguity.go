package history

import (
	"context"
	"slices"
)

// Ambiguity describes a response that has two readings: the request was served, or its outcome is indeterminate.
type Ambiguity struct {
	// Outcome is the response's meaning at face value: "ok", or "won" or "aborted" for a compare-and-swap.
	Outcome string `json:"outcome"`
	// Value is what a read returned at face value; "" = the key is absent.
	Value string `json:"value,omitempty"`
	// IfServed and IfError are the target-file lines that declare either meaning.
	IfServed string `json:"if_served"`
	IfError  string `json:"if_error"`
}

// Ambiguous reports whether the response has two readings.
func (r *Result) Ambiguous() bool { return r.Said != nil && r.Said.Ambiguous != nil }

// Assume replaces an ambiguous result with one of its readings: OK takes it at face value, and Unknown makes it indeterminate.
// Other results don't change.
func (op *Op) Assume(outcome Outcome) {
	if !op.Result.Ambiguous() {
		return
	}
	said := op.Result.Said
	op.Result = Result{Outcome: outcome, By: op.Result.By, Said: said}
	if outcome != OK {
		op.Result.Error = UnfamiliarAnswer + said.Answer
		return
	}
	op.Result.Succeeded = said.Ambiguous.Outcome == "won"
	op.Result.Aborted = said.Ambiguous.Outcome == "aborted"
	if value := said.Ambiguous.Value; value != "" {
		op.Result.KVs = []KV{{Key: op.Request.Key, Value: value}}
	}
}

// Assuming returns a view of the history in which all ambiguous responses have the same reading; see Op.Assume.
func (s *Stream) Assuming(outcome Outcome) *Stream {
	if s.file != nil {
		view := *s
		view.assumed = &outcome
		return &view
	}
	h := *s.Outline
	h.Ops = slices.Clone(h.Ops)
	h.assume(outcome)
	return h.Stream()
}

func (h *History) assume(outcome Outcome) {
	for i := range h.Ops {
		h.Ops[i].Assume(outcome)
	}
}

// readFile reads pieces with the view's reading. Every pass parses its own operations, so they can be changed in place.
func (s *Stream) readFile(ctx context.Context, want selection, each func(*Piece) error) error {
	if s.assumed == nil {
		return s.file.read(ctx, want, each)
	}
	return s.file.read(ctx, want, func(p *Piece) error {
		for _, op := range p.Ops {
			op.Assume(*s.assumed)
		}
		return each(p)
	})
}
