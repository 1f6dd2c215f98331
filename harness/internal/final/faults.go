package final

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// lever is a way to take members out of service during the final reads.
type lever struct {
	fault   string
	effects []history.Effect // the schedule must have a fault with the first one, because the store may not allow others
}

var (
	partition = lever{"partition", []history.Effect{history.CutsLinks, history.Isolates}}
	pause     = lever{"pause", []history.Effect{history.Freezes}}
	kill      = lever{"kill", []history.Effect{history.Kills, history.Crashes}}
)

// firstAllowed returns the first of some levers that the run may use, or nil.
func (f *reading) firstAllowed(levers ...*lever) *lever {
	for _, l := range levers {
		if slices.ContainsFunc(f.Plan.Schedule, func(step nemesis.Step) bool { return step.Does(l.effects[0]) }) {
			return l
		}
	}
	return nil
}

// finalFault is a fault that the final reads need. It is recorded like those of the schedule.
type finalFault struct {
	*lever
	purpose string // see history.Fault.Purpose
	targets []history.NodeID
	leader  history.NodeID // "" = not known
	hub     history.NodeID // in a partition, the other members only reach this one; "" = they reach each other
}

// processTimeout limits the time to pause, resume, kill, or start a member.
const processTimeout = 2 * time.Minute

// during injects a fault, calls observe, and heals it. observe returns what it has seen, for the fault's record.
func (f *reading) during(ctx context.Context, fault finalFault, observe func() string) error {
	record := history.Fault{
		ID: f.nextFaultID(), Name: fault.fault, Target: fault.purpose, Nodes: fault.targets, Effects: fault.effects, Purpose: fault.purpose,
		LeaderBefore: fault.leader, Start: f.Rec.Now(), Step: fmt.Sprintf("%s %v after the load", fault.fault, fault.targets),
	}
	heal, err := f.inject(ctx, fault)
	record.Active, record.TookEffect = f.Rec.Now(), err == nil
	f.Rec.AddFault(record)
	if err == nil {
		record.Evidence = []string{observe()}
	} else {
		record.Failures = []string{history.FailedToStrike}
	}
	record.Heal = f.Rec.Now()
	if unhealed := heal(); unhealed != nil {
		err, record.Failures = errors.Join(err, unhealed), append(record.Failures, history.FailedToHeal)
	}
	if err != nil {
		record.Error = err.Error()
	}
	record.End = f.Rec.Now()
	f.Rec.AddFault(record)
	return err
}

func (f *reading) nextFaultID() (id int) {
	for _, fault := range f.Rec.Faults() {
		id = max(id, fault.ID+1)
	}
	return id
}

func (f *reading) inject(ctx context.Context, fault finalFault) (heal func() error, err error) {
	c, healing := f.Cluster, context.WithoutCancel(ctx)
	onTargets := func(ctx context.Context, action func(context.Context, history.NodeID) error) (err error) {
		ctx, cancel := context.WithTimeout(ctx, processTimeout)
		defer cancel()
		for _, node := range fault.targets {
			err = errors.Join(err, action(ctx, node))
		}
		return err
	}
	switch fault.lever {
	case &pause:
		return func() error { return onTargets(healing, c.Process.Resume) }, onTargets(ctx, c.Process.Pause)
	case &kill:
		return func() error { return onTargets(healing, c.Process.Start) }, onTargets(ctx, c.Process.Kill)
	}
	for _, from := range c.Nodes {
		for _, to := range c.Nodes {
			ofTarget := slices.Contains(fault.targets, from) || slices.Contains(fault.targets, to)
			pastHub := fault.hub != "" && from != fault.hub && to != fault.hub
			if from != to && (ofTarget || pastHub) {
				err = errors.Join(err, c.Network.Cut(from, to))
			}
		}
	}
	return c.Network.MendAll, err
}
