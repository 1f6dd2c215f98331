package linearizable

import (
	"context"
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/component"
	"github.com/whitewater-kv/whitewater/checker/verdict"
)

// search looks for an order that explains all values, for each group of keys that requests join: first where that is easy, and, unless
// something is wrong there, in the others. A stale read proves a violation without a search. In a group that is too hard, each key is
// judged by itself: that can show a violation, but not that there is none.
func (l *linear) search(ctx context.Context) {
	var hard, open []*component.Part
	for _, p := range component.Split(l.h, l.rules) {
		if got, err := component.Search(ctx, p, component.Easy); got == component.Unknown && err == nil {
			hard = append(hard, p)
		} else {
			l.decide(ctx, p, got, err)
		}
	}
	hard = l.withoutRegisters(ctx, hard)
	if len(hard) > 0 && len(l.refuted) == 0 {
		if worst, _ := staleReads(l.h.Ops, l.rules); worst != nil {
			l.refute(l.stale(ctx, []string{worst.Request.Key}, worst))
		}
	}
	if len(l.refuted) > 0 {
		l.skipped += len(hard)
		return
	}
	for i, p := range hard {
		share, cancel := ShareOfTime(ctx, len(hard)-i+1)
		got, err := component.Search(share, p, component.Hard)
		if got == component.Illegal {
			share = ctx // a violation may use the time of the remaining groups
		}
		if !l.decide(share, p, got, err) && len(p.Keys) > 1 {
			open = append(open, p)
		}
		cancel()
	}
	for _, p := range open {
		for _, key := range p.Keys {
			if len(l.refuted) == verdict.Examples || ctx.Err() != nil {
				return
			}
			alone := p.Only(key)
			if got, err := component.Search(ctx, alone, component.Easy); got == component.Illegal {
				l.decide(ctx, alone, got, err)
			}
		}
	}
}

// refute records a violation, if there is one.
func (l *linear) refute(c *verdict.Counterexample) bool {
	if c != nil {
		l.refuted = append(l.refuted, *c)
	}
	return c != nil
}

// decide takes what a search concluded of a group of keys, and reports whether that leaves nothing open.
func (l *linear) decide(ctx context.Context, p *component.Part, got component.Verdict, err error) bool {
	why := p.Undecided()
	switch {
	case err != nil:
		l.bug(p.Keys, err)
		return true
	case got == component.Illegal && len(l.refuted) >= verdict.Examples:
		l.skipped++
		return true
	case got == component.Illegal:
		c, err := l.prove(ctx, p)
		if l.refute(c) {
			return true
		}
		why = err.Error()
	case got == component.Legal && p.Vague == 0:
		l.inOrder++
		return true
	case got == component.Legal:
		why = fmt.Sprintf("linearizable except for %s that can't be checked without revisions", verdict.Count(p.Vague, "observation"))
	case verdict.Stopped(ctx) != "":
		why += ": " + verdict.Stopped(ctx)
	}
	l.undecided = append(l.undecided, keysWord(p.Keys)+": "+why)
	return false
}

// bug records evidence that didn't hold when it was checked again.
func (l *linear) bug(keys []string, err error) {
	if err != nil {
		l.bugs = append(l.bugs, keysWord(keys)+": "+err.Error())
	}
}

func keysWord(keys []string) string {
	switch n := len(keys); {
	case n == 1:
		return "key " + keys[0]
	case n > 3:
		return fmt.Sprintf("keys %s and %d more", strings.Join(keys[:3], ", "), n-3)
	}
	return "keys " + strings.Join(keys, ", ")
}
