package health

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

// shutdownElections is how many election timeouts a shutdown may take. A leader waits for its successor, and etcd's timeouts for requests
// grow with the election timeout.
const shutdownElections = 20

// checkShutdowns reports members that still ran long after they were asked to exit.
func checkShutdowns(f *check.Findings) {
	h := f.History
	for i := range h.Evidence {
		node, s := h.Evidence[i].Node, h.Evidence[i].Hung
		if s == nil {
			continue
		}
		slowed := s.To-s.From < shutdownElections*h.Meta.ElectionTimeout ||
			slices.ContainsFunc([]history.Effect{history.Freezes, history.Slows, history.StallsDisk, history.ShiftsClock, history.Starves},
				func(e history.Effect) bool { return h.MayHave(e, node, s.From, s.To) })
		found := verdict.OfMember(broken.HungShutdown, node, s.To).Since(s.From).
			Unless(slowed, excuse.SlowedShutdown).Unless(damaged(h, node, s.To), excuse.DamagedMember)
		found.Log = s.Tail
		why := fmt.Sprintf("%s was asked to shut down at %s, and was still running %s later", node, h.When(s.From), certificate.Ago(s.To-s.From))
		f.Fail(found, why, nil).
			Show(check.LinesTable("the end of the log of "+string(node), s.Tail), byMember(h.StatusesBetween(s.From, s.To)).table(h, node)).
			During(h, s.From, s.To)
	}
}
