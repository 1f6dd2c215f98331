package opinion

import (
	"context"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/component"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// Budget is what Porcupine may spend on a history.
type Budget struct {
	Time   time.Duration
	Bytes  int // for the operations that are kept, and as much again for one search
	Effort int // steps of a search with the model of the whole store, for each operation
}

// Modest returns the budget of a second opinion, which must add little to a run: a fifteenth of its duration. Of a long history,
// Porcupine therefore only gets a sample of the keys.
func Modest(h *history.History, lim verdict.Limits) Budget {
	took := 2 * time.Second
	if h.Meta.LoadEnd > 0 && !h.Meta.Untimed {
		took = max(250*time.Millisecond, (h.End()-h.Start())/15)
	}
	return Budget{Time: min(took, lim.Timeout), Bytes: int(min(32<<20, lim.MemoryBytes/16)), Effort: 10}
}

// Whole returns the budget of a check that only Porcupine decides.
func Whole(lim verdict.Limits) Budget {
	return Budget{Time: lim.Timeout, Bytes: int(min(1<<30, lim.MemoryBytes/4)), Effort: 1 << 20}
}

// Decide returns Porcupine's opinion after the last operation was added. An error is one of reading the stream again.
func (r *Registers) Decide(ctx context.Context, s *history.Stream) (verdict.Opinion, error) {
	ctx, cancel := context.WithTimeout(ctx, r.budget.Time)
	defer cancel()
	o := verdict.Opinion{Keys: r.rules.Keys()}
	decided := r.decideRegisters(ctx, &o)
	if r.below == allKeys {
		o.Keys = len(r.keys)
	}
	var err error
	if len(decided) < o.Keys && r.joins && o.Wrong == "" && r.historyBytes <= r.budget.Bytes {
		err = r.decideJoined(ctx, s, decided, &o)
	}
	o.Decided = len(decided)
	return o, err
}

// decideRegisters returns the keys that it has decided. It stops at the first one that has no order.
func (r *Registers) decideRegisters(ctx context.Context, o *verdict.Opinion) (decided map[string]bool) {
	decided = map[string]bool{}
	var shown gallery
	for _, key := range r.finish() {
		if ctx.Err() != nil {
			break
		}
		parts, got := checkRegister(ctx, key, r.keys[key].steps, r.budget.Bytes)
		switch {
		case got == component.Illegal:
			decided[key], o.Wrong, o.Picture = true, key, r.picture(parts)
			return decided
		case got == component.Legal && r.keys[key].standsAlone():
			decided[key] = true
			shown.add(parts)
		}
	}
	o.Picture = r.picture(shown.parts)
	return decided
}

// decideJoined adds the keys that aren't plain registers, as far as Porcupine can decide them.
func (r *Registers) decideJoined(ctx context.Context, s *history.Stream, decided map[string]bool, o *verdict.Opinion) error {
	h, err := s.Whole(ctx)
	if ctx.Err() != nil {
		return nil
	}
	if err != nil {
		return err
	}
	for _, part := range component.Split(h, r.rules) {
		if len(part.Keys) == 1 && decided[part.Keys[0]] || part.Lost != "" || len(part.Ops) == 0 {
			continue
		}
		got := component.PorcupineWithin(ctx, part, r.budget.Effort)
		if got == component.Unknown || got == component.Legal && part.Vague > 0 {
			continue
		}
		for _, key := range part.Keys {
			decided[key] = true
		}
		if got == component.Illegal || o.Picture == nil && len(part.Ops) <= picturedSteps {
			o.Picture = component.Picture(ctx, h, part)
		}
		if got == component.Illegal {
			o.Wrong = part.Keys[0]
			break
		}
	}
	return nil
}
