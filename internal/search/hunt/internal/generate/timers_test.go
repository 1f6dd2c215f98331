package generate

import (
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

func TestFaultsLastAboutAsLongAsTimers(t *testing.T) {
	const timer = 40 * time.Second
	h, killed := newTimers(&Search{state: &State{}, space: wholeSpace()}).(*timers), summary.Fault{Fault: history.Fault{Name: "kill", TookEffect: true, Heal: 5 * time.Second}}
	h.noteTimers(&Run{Result: campaign.Result{Summary: &summary.Summary{Faults: []summary.Fault{killed}}}},
		map[string]time.Duration{"kv.giveUp": timer, "kv.tick": time.Second, "kv.daily": time.Hour})
	if rows := h.Notes(); len(rows) != 1 || !strings.HasSuffix(rows[0][1], "0 of the 2 timers that the server has set; the longer ones: 1h in kv.daily, 40s in kv.giveUp") {
		t.Errorf("got %q", rows)
	}
	var less, more, kills int
	for n := range 100 {
		s, _ := h.outlast(newRandom(3, "hunt", n))
		if s == nil {
			continue
		}
		step := s.steps[0]
		switch {
		case !valid(h.space.finish(s)) || (step.For-timer).Abs() > 16*time.Second || s.Load.Duration < s.end()+timer:
			t.Fatalf("got\n%s", s.Brief())
		case step.For < timer:
			less++
		default:
			more++
		}
		if step.Fault == "kill" {
			kills++
		}
	}
	if less < 15 || more < 40 || kills < 50 {
		t.Errorf("%d faults are shorter than the timer, %d are longer, and %d are like the one during which it was set", less, more, kills)
	}
}
