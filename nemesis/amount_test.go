package nemesis

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// Every amount survives the way from a flag through a stored schedule, and leaves the fault's effects as they are.
func TestAmountsInSteps(t *testing.T) {
	for _, flag := range []string{
		"delay:n3:35ms", "delay:n1,n2:35ms..55ms", "delay:45ms±10ms", "delay:site=west:45ms+-10ms", "disk:slow=5ms..80ms", "bandwidth:2MiB",
		"slow-readers:500KB", "packets:loss=2%", "lose:some=0.5%", "duty:n2:50%", "crash-loop:overloaded=50%", "limit:cpu=25%", "clock:slow=0.5x",
		"clock:jump=10s", "date:behind=30d", "reset:members=1s..5s", "stop:brief=10s", "compact:5000",
	} {
		step, err := ParseFaultFlag(flag + "@1s+2s")
		if err != nil || !strings.HasSuffix(flag, ":"+step.Shape) {
			t.Errorf("%s: shape %q, %v", flag, step.Shape, err)
			continue
		}
		if again, err := ParseStep(step.String()); err != nil || again != step {
			t.Errorf("%s: read again as %s, %v", step, again, err)
		}
		f, _ := Find(step.Fault)
		if got, want := fmt.Sprint(f.Effects(step.Shape)), fmt.Sprint(f.Effects(shapeName(step.Shape))); got != want {
			t.Errorf("%s has the effects %s, want %s", flag, got, want)
		}
	}
}

func TestWrongAmountsAndLists(t *testing.T) {
	for flag, want := range map[string]string{
		"delay:35":             `delay: "35" is not a duration or range`,
		"delay:55ms..35ms":     "is not a duration or range",
		"delay:10ms±20ms":      "is not a duration or range",
		"delay:-5ms":           "is not a duration or range",
		"delay:2h":             "up to 1h",
		"disk:slow=":           `disk slow: "" is not a duration`,
		"disk:stall=5s":        "the variant stall of disk accepts no amount",
		"disk:n1:35ms":         "slow=AMOUNT",
		"packets:loss=100%":    "is not a percentage from 0.01% to 99.99%",
		"duty:NaN%":            "is not a percentage",
		"clock:fast=0.5x":      "is not a speed",
		"bandwidth:0":          "is not a number of bytes per second",
		"kill:n1,n1":           "names a node twice",
		"kill:n1,leader":       "unknown target",
		"kill:n1:n2":           "list several members with commas",
		"move-leader:n1,n2":    "can only target one member",
		"partition:n1,p2":      "unknown target",
		"pause:follower:200ms": "unknown target",
	} {
		if _, err := ParseFaultFlag(flag + "@1s"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v; want %q", flag, err, want)
		}
	}
}

// The shapes of the catalog mean what they did before shapes had amounts.
func TestMeaningOfAmounts(t *testing.T) {
	delay := func(shape string) string { return fmt.Sprint(centered(aDelay.in(shape, units.Span{}))) }
	for _, c := range [][2]any{
		{delay("50ms"), "50ms 25ms"}, {delay("35ms..55ms"), "45ms 10ms"}, {delay("35ms±0"), "35ms 0s"},
		{aWait.in("slow=35ms", units.Span{}), "35ms"}, {aRate.in("20KB", 0), 20_000},
		{disturbanceOf("loss"), "{0.1 0 0}"}, {disturbanceOf("reorder=25%"), "{0 0 0.25}"}, {disturbanceOf("cut"), "{1 0 0}"},
		{shiftOf(dateShifts, "behind=90s"), shift{jump: -90 * time.Second, rate: 1}}, {shiftOf(clockShifts, "slow"), shift{rate: .25}},
		{shiftOf(clockShifts, "monotonic=2x"), shift{rate: 2, alone: true}},
	} {
		if fmt.Sprint(c[0]) != fmt.Sprint(c[1]) {
			t.Errorf("got %v, want %v", c[0], c[1])
		}
	}
}

func TestListedMembersAreAGroup(t *testing.T) {
	hit := Hit{Nodes: []history.NodeID{"n1", "n2"}, Others: []history.NodeID{"n3"}, listed: true}
	if got := fmt.Sprint(linksOf(hit)); got != "[{n1 n3} {n2 n3} {n3 n1} {n3 n2}]" {
		t.Errorf("a delay has the links %s", got)
	}
	if hit.Shape = "cut"; len(packetLinks(hit)) != 6 {
		t.Errorf("a cut, which isolates each target, has the links %v", packetLinks(hit))
	}
	if _, err := ParseSchedule("at 1s for 5s kill n1,n2\nat 2s for 1s pause n2,n3"); err == nil {
		t.Error("n2 can be paused while it is killed")
	}
	if _, err := ParseSchedule("at 1s for 5s kill n1,n2\nat 2s for 1s pause n3,n4"); err != nil {
		t.Error(err)
	}
}
