package play

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// faultOf returns the fault that carries out a verb. A store whose files can't be replaced has its member removed and added again.
func (p *Player) faultOf(verb string) nemesis.Fault {
	name := program.LifeOf(verb).Fault
	if verb == program.Replace && p.Cluster.Files == nil {
		name = "remove"
	}
	fault, _ := nemesis.Find(name) // a test makes sure that each verb has one
	return fault
}

// can reports whether the cluster has the levers for a verb.
func (p *Player) can(verb string) bool {
	name, fault := program.LifeOf(verb).Fault, p.faultOf(verb)
	switch {
	case name == "":
		return true
	case fault.Needs(nemesis.Links) && p.Cluster.Connections == nil: // the member wouldn't miss anything
		return false
	}
	return !p.Lacks(name) && fault.ImpossibleOn(p.Cluster) == nil
}

// live carries out a step that acts on the cluster. Afterwards, all members that aren't away serve again.
func (p *Player) live(ctx context.Context, s program.Step) (program.Answer, error) {
	if err := p.bringBack(ctx); err != nil {
		return nil, err
	}
	answer := p.Speaker.Prepare(ctx, s, p.leader)
	if err := p.catchUpAll(ctx); err != nil {
		return answer, err
	}
	if program.LifeOf(s.Verb).Away {
		p.away = s
	}
	if s.Skipped {
		return answer, nil
	}
	p.faults++
	if err := p.carryOut(ctx, s); err != nil {
		return answer, err
	}
	return answer, p.settle(ctx)
}

// carryOut has the nemesis strike the fault of a step, and heal it unless its member is to stay away.
func (p *Player) carryOut(ctx context.Context, s program.Step) error {
	switch s.Verb {
	case program.Lead:
		p.leader = s.Node
		return p.insist(ctx, func(ctx context.Context) error { return p.moveLeader(ctx, s) })
	case program.Defragment:
		return p.insist(ctx, func(ctx context.Context) error { return p.strike(ctx, s) })
	case program.Rescue: // the fault keeps the leader's data
		p.leader = s.Node
		if err := p.settle(ctx); err != nil {
			return err
		}
	}
	if err := p.strike(ctx, s); err != nil || s.Verb != program.Isolate {
		return err
	}
	// What the member answers mustn't depend on whether it has noticed yet.
	return wait(ctx, 3*history.Tempo(p.Cluster.ElectionTimeout))
}

// moveLeader makes one attempt at the step "lead". There is no fault if its member already leads.
func (p *Player) moveLeader(ctx context.Context, s program.Step) error {
	leads := func() bool { return p.Cluster.Leaderless || p.Cluster.Status(ctx, s.Node).Leader == s.Node }
	if leads() {
		return nil
	}
	if err := p.strike(ctx, s); err != nil || leads() {
		return err
	}
	return fmt.Errorf("%s didn't become the leader", s.Node)
}

// strike makes one attempt at the fault of a step. Its record replaces that of an earlier attempt.
func (p *Player) strike(ctx context.Context, s program.Step) error {
	life := program.LifeOf(s.Verb)
	step := nemesis.Step{Fault: p.faultOf(s.Verb).Name, Shape: life.Shape, Target: nemesis.Target(s.Node)}
	if s.Node == program.All || s.Verb == program.Rescue {
		step.Target = "all"
	}
	var killed []history.NodeID
	heal, err := nemesis.Strike(ctx, p.Cluster, p.faults, step, nemesis.Deps{
		Now:   p.Recorder.Now,
		Until: func(ctx context.Context, at time.Duration) error { return wait(ctx, at-p.Recorder.Now()) },
		Rand:  p.Seed.Stream("program fault", p.faults),
		Record: func(f history.Fault) {
			f.Step, killed = s.String(), f.Killed
			p.Recorder.AddFault(f)
		},
	})
	switch {
	case err != nil:
		return err
	case len(killed) > 0:
		return errors.Join(fmt.Errorf("%s didn't shut down within %v", killed[0], history.TimeToShutDown), heal(ctx))
	case life.Away:
		p.heal = heal
		return nil
	}
	return heal(ctx)
}

// bringBack ends the absence of a member, if there is one.
func (p *Player) bringBack(ctx context.Context) error {
	away := p.away
	if away.Verb == "" {
		return nil
	}
	p.Speaker.Prepare(ctx, program.Step{Verb: program.Heal, Node: away.Node}, p.present()[0])
	p.away = program.Step{}
	if away.Skipped {
		return p.catchUpAll(ctx)
	}
	if err := p.heal(ctx); err != nil {
		return err
	}
	return p.settle(ctx)
}

// present returns the members that aren't away.
func (p *Player) present() []history.NodeID {
	return slices.DeleteFunc(slices.Clone(p.Cluster.Nodes), func(node history.NodeID) bool { return node == p.away.Node })
}

func (p *Player) catchUpAll(ctx context.Context) (err error) {
	clear(p.current)
	for _, node := range p.present() {
		err = errors.Join(err, p.catchUp(ctx, node))
	}
	return err
}

// settle waits until the members that are there serve, with the leader that the program has chosen. Which one wins an
// election is a matter of timing, and some answers depend on it.
func (p *Player) settle(ctx context.Context) error {
	c, present := p.Cluster, p.present()
	choosesLeader := len(present) > 1 && !c.Leaderless && p.can(program.Lead)
	if err := p.catchUpAll(ctx); err != nil || !choosesLeader {
		return err
	}
	if !slices.Contains(present, p.leader) {
		p.leader = present[0]
	}
	err := p.insist(ctx, func(ctx context.Context) error {
		leader := c.Status(ctx, p.leader).Leader
		if leader == p.leader {
			return nil
		}
		if slices.Contains(present, leader) {
			ctx, cancel := context.WithTimeout(ctx, 2*history.Tempo(c.ElectionTimeout))
			defer cancel()
			_ = c.Admin.MoveLeader(ctx, leader, p.leader) // the next round shows whether it has worked
		}
		return fmt.Errorf("%s didn't become the leader", p.leader)
	})
	if err != nil {
		return err
	}
	return p.catchUpAll(ctx)
}
