package delay_test

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/delay"
)

const second, millisecond = time.Second, time.Millisecond

func TestWaitsAreBlamedOnWhoeverUsedTheMachine(t *testing.T) {
	for name, test := range map[string]struct {
		in              delay.Interval
		member, stalled time.Duration
	}{
		"alone":                   {delay.Interval{Own: 2 * second, Waited: 3 * second, MemberWaited: second}, 0, 0},
		"beside an equal":         {delay.Interval{Own: second, Others: second, Waited: 3 * second, MemberWaited: 800 * millisecond}, 400 * millisecond, 0},
		"on a spare CPU":          {delay.Interval{Own: second, Others: second}, 0, 0},
		"under a hypervisor":      {delay.Interval{Own: second, Stolen: 600 * millisecond}, 300 * millisecond, 0},
		"suspended":               {delay.Interval{Late: 700 * millisecond}, 700 * millisecond, 700 * millisecond},
		"late by its own work":    {delay.Interval{Own: 2 * second, Late: 700 * millisecond}, 0, 0},
		"short waits for itself":  {delay.Interval{Own: 1500 * millisecond, Late: 100 * millisecond, LongestLate: 5 * millisecond}, 25 * millisecond, 25 * millisecond},
		"a pause beside its work": {delay.Interval{Own: 1500 * millisecond, Late: 100 * millisecond}, 100 * millisecond, 100 * millisecond},
		"a stall, light writes":   {delay.Interval{Disk: 500 * millisecond, OwnBytes: 5e6, AllBytes: 9e6}, 500 * millisecond, 500 * millisecond},
		"a stall, heavy writes":   {delay.Interval{Disk: 500 * millisecond, OwnBytes: 100e6, AllBytes: 150e6}, 0, 0},
		"a stall, both heavy":     {delay.Interval{Disk: 500 * millisecond, OwnBytes: 100e6, AllBytes: 400e6}, 250 * millisecond, 250 * millisecond},
	} {
		r := &delay.Record{Cores: 2}
		test.in.From, test.in.To = 5*second, 6*second
		r.Add(test.in)
		if d := r.During(0, 10*second); d.Member != test.member || d.Stalled != test.stalled {
			t.Errorf("%s: %+v", name, d)
		}
		if before, after := r.During(0, 5*second), r.During(6*second, 9*second); before.Requests+after.Requests != 0 {
			t.Errorf("%s: delays at other times: %+v, %+v", name, before, after)
		}
		if d := r.WithoutDisk().During(0, 10*second); d.Stalled != min(test.stalled, test.in.Late) {
			t.Errorf("%s, without the disk: %+v", name, d)
		}
	}
}

func TestALongRunKeepsItsDelayInBoundedSpace(t *testing.T) {
	const length = 48 * time.Hour
	r := &delay.Record{Cores: 2}
	for at := time.Duration(0); at < length; at += second {
		r.Add(delay.Interval{From: at, To: at + second, Disk: 100 * millisecond, LongestSync: 50 * millisecond})
	}
	whole, hour := r.During(0, length), r.During(time.Hour, 2*time.Hour)
	if len(r.Intervals) > 4096 || whole.Stalled != length/10 || hour.Share(hour.Stalled) > .11 {
		t.Errorf("%d intervals, with %v in all and %v in an hour", len(r.Intervals), whole.Stalled, hour.Stalled)
	}
	if d := r.During(time.Hour, time.Hour+second); d.Stalled > 300*millisecond {
		t.Errorf("the stalls of a long interval count for one of its seconds: %v", d.Stalled)
	}
}
