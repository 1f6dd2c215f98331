package demand

import (
	"cmp"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
)

// lane is the share of the load that goes to one member first.
type lane struct {
	requests int64
	rate     float64 // of requests while none were withheld; it is known after finish
	reads    clients // of anything but writes; a member that leaves them waiting accepts no writes either
	down     []Span  // when a fault kept the member from serving
	withheld []Span  // when Whitewater dropped its requests
	resumed  int     // how many of those spans a request has followed
}

// newLane returns what the faults of a history say about a member.
func newLane(faults []history.Fault, node history.NodeID, load Span) *lane {
	l := &lane{}
	for i := range faults {
		f := &faults[i]
		targeted := slices.Contains(f.Nodes, node)
		if f.HeldBack && targeted || faultnames.IsCheckpoint(f.Name) {
			l.withheld = append(l.withheld, Span{f.Start, max(f.Start, cmp.Or(f.End, load.To))})
		}
		struckAtOnce := targeted && f.TookEffect && f.Active > 0 && f.Heal > f.Active && len(f.Downtimes) == 0
		if struckAtOnce && f.Does(history.Kills, history.Freezes, history.Isolates) {
			l.down = append(l.down, Span{f.Active, f.Heal})
		}
	}
	l.down, l.withheld = union(l.down), union(l.withheld)
	return l
}

// see counts a request. Requests are withheld for a while after a fault, too, so only the next one shows that this is over.
func (l *lane) see(op *history.Op) {
	due := op.Due
	if op.Stage == history.Load {
		l.requests++
	}
	for ; l.resumed < len(l.withheld) && l.withheld[l.resumed].To <= due; l.resumed++ {
		l.withheld[l.resumed].To = due
	}
}

func (l *lane) finish(load Span) {
	for i := l.resumed; i < len(l.withheld); i++ {
		l.withheld[i].To = max(l.withheld[i].To, load.To)
	}
	l.withheld = union(l.withheld)
	if asked := load.Length() - total(intersection(l.withheld, []Span{load})); asked > 0 {
		l.rate = float64(l.requests) / asked.Seconds()
	}
}
