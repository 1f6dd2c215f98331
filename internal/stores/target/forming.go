package target

import (
	"context"
	"errors"
	"sync"

	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
)

// settlePatience is how long a cluster gets to form after the last of the faults that disturbed that, in multiples of history.Tempo.
const settlePatience = 6

// assemble starts the members, and waits until they are a cluster.
func (r *system) assemble(ctx context.Context, started func()) error {
	ctx, cancel := members.Launching(ctx, 0)
	defer cancel()
	if err := r.startMembers(ctx, started); err != nil {
		return err
	}
	if err := r.form(ctx); err != nil {
		return err
	}
	return r.await(ctx, r.missing)
}

// assembleUnderFaults is assemble while Spec.Forming strikes. Few stores promise that they can form whatever happens, and no client has
// been told anything yet. So if the cluster doesn't form, it begins again without faults, as an operator would. Crashes stay on record.
func (r *system) assembleUnderFaults(ctx context.Context) error {
	forming, giveUp := context.WithCancel(ctx)
	defer giveUp()
	var striking sync.WaitGroup
	r.disturbed.Store(true)
	err := r.assemble(forming, func() {
		c := r.cluster()
		striking.Go(func() {
			r.spec.Forming(ctx, c)
			r.disturbed.Store(false)
			if sleep.For(forming, settlePatience*r.tempo()) == nil {
				giveUp()
			}
		})
	})
	giveUp()
	striking.Wait()
	r.disturbed.Store(false)
	if err == nil { // a fault may have struck later
		settling, cancel := context.WithTimeout(ctx, settlePatience*r.tempo())
		defer cancel()
		err = r.await(settling, r.missing)
	}
	if err == nil || ctx.Err() != nil || r.started == 0 {
		return err
	}
	r.abandoned = err
	if err := r.reset(ctx); err != nil {
		return errors.Join(r.abandoned, err)
	}
	return r.assemble(ctx, func() {})
}

// reset makes all members as they were before their first start.
func (r *system) reset(ctx context.Context) error {
	for _, p := range r.order[:r.started] {
		if err := r.erase(ctx, r.probes[p.id]); err != nil {
			return err
		}
	}
	for _, place := range r.addresses.all {
		p := r.probes[place.id]
		args, err := r.configure(ctx, p, &r.addresses, withoutData)
		if err != nil {
			return err
		}
		p.member.SetArgs(args.first)
		p.said.Store(nil)
		p.leads.Store(false)
		r.claims.Silent(place.id, "killed")
	}
	r.started, r.jobsDone, r.prepared, r.setupDone = 0, 0, false, false
	return nil
}
