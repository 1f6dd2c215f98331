package summary

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

func TestBriefAndLateOutagesAreIgnored(t *testing.T) {
	for _, c := range []struct {
		from, to time.Duration
		want     int
	}{
		{2 * time.Second, history.Forever, 1},
		{2 * time.Second, 2*time.Second + time.Millisecond, 0},
		{11 * time.Second, history.Forever, 0},
	} {
		s := &Summary{Latency: &latency.Recording{Length: 10 * time.Second}, LeaderPoll: time.Second, outages: []outage{{Span: Span{c.from, c.to}}}}
		s.Meta.LoadEnd = 10 * time.Second
		if got := s.outagesOfLoad(); len(got) != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
