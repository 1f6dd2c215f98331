package footprint

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/delay"
)

// A sync that takes 2.5 s counts in each second that it lasts, and only once. One within the usual time doesn't count.
func TestAStallCountsWhenItHappens(t *testing.T) {
	const ms = time.Millisecond
	var s stalls
	drain := func(at time.Duration) delay.Interval {
		in := delay.Interval{To: at}
		s.drainInto(&in)
		return in
	}
	s.beginSync(100 * ms)
	s.endSync(109*ms, usualSync)
	if in := drain(1000 * ms); in.Disk != 0 {
		t.Errorf("without a stall: %+v", in)
	}
	s.beginSync(1200 * ms)
	first, second := drain(2000*ms), drain(3000*ms)
	s.endSync(3700*ms, usualSync)
	third := drain(4000 * ms)
	if first.Disk != 790*ms || second.Disk != 1000*ms || third.Disk != 700*ms+probeEvery || third.LongestSync != 2490*ms {
		t.Errorf("got %+v, %+v, %+v", first, second, third)
	}
}
