package nemesis

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// OnForming is the event of a step that strikes while the cluster forms. Its time counts from the start of the members, and not of the load.
const OnForming = onChange + "forming"

func (s Step) forms() bool { return s.On == OnForming }

func (s Step) checkForming() error {
	allowed := namesOf(func(f Fault) bool { return f.whileForming })
	if !slices.Contains(allowed, s.Fault) || s.Storm {
		return fmt.Errorf("%s: only %s can be injected while the cluster forms, and not as storm steps", s.On, strings.Join(allowed, ", "))
	}
	return nil
}

// HitsFormation reports whether any step strikes while the cluster forms.
func (s Schedule) HitsFormation() bool { return slices.ContainsFunc(s, Step.forms) }

// RunForming carries out those steps, which Run leaves out. It returns when all are healed.
func RunForming(ctx context.Context, c *cluster.Cluster, s Schedule, deps Deps) {
	record := deps.Record
	var steps sync.WaitGroup
	acting, changed := newTurn(), new(changes)
	for id, planned := range s {
		if !planned.forms() {
			continue
		}
		r := &run{c: c, Deps: deps, tempo: history.Tempo(c.ElectionTimeout), acting: acting, probing: newTurn(), changes: changed}
		r.health = &health{now: r.Now}
		r.Record = func(f history.Fault) {
			f.Step, f.Evidence = planned.String(), append([]string{"while the cluster formed"}, f.Evidence...)
			record(f)
		}
		step, seed := planned, deps.Rand.Uint64()
		step.On = ""
		steps.Go(func() {
			if r.wait(ctx, step.At, nil) {
				r.step(ctx, id, step, seed, func() {})
			}
		})
	}
	steps.Wait()
}
