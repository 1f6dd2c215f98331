package play

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// can reports whether the cluster has the levers for a verb.
func (p *Player) can(verb string) bool {
	c := p.Cluster
	if fault := program.LifeOf(verb).Fault; fault != "" && p.Lacks(fault) {
		return false
	}
	switch verb {
	case program.Restart, program.Kill, program.Stop:
		return c.Process != nil
	case program.Lead, program.Defragment:
		return c.Admin != nil
	case program.Cut, program.Isolate:
		return c.Network != nil && c.Connections != nil && c.Unlinked == ""
	case program.Replace, program.Rescue:
		return c.Upkeep != nil && c.Process != nil
	}
	return true
}

// live carries out a step of the cluster's life. Afterwards, all members that aren't away serve again.
func (p *Player) live(ctx context.Context, s program.Step) (program.Answer, error) {
	if err := p.bringBack(ctx); err != nil {
		return nil, err
	}
	answer := p.Speaker.Prepare(ctx, s, p.leader)
	if err := p.catchUpAll(ctx); err != nil {
		return answer, err
	}
	life := program.LifeOf(s.Verb)
	if life.Away {
		p.away = s
	}
	if s.Skipped {
		return answer, nil
	}
	p.faults++
	fault := history.Fault{ID: p.faults, Name: life.Fault, Target: string(s.Node), Nodes: p.targets(s), Step: s.String()}
	if kind, err := nemesis.Find(life.Fault); err == nil && kind.Effects != nil {
		fault.Effects = kind.Effects("")
	}
	fault.Start, fault.Active = p.Recorder.Now(), p.Recorder.Now()
	limited, cancel := context.WithTimeout(ctx, 2*history.TimeToShutDown)
	defer cancel()
	err := p.strike(limited, s)
	if fault.TookEffect = err == nil; err == nil {
		err = p.settle(ctx)
	}
	if life.Away && err == nil {
		p.absence = fault
		p.Recorder.AddFault(fault)
		return answer, nil
	}
	p.end(fault, err)
	return answer, err
}

func (p *Player) end(fault history.Fault, err error) {
	if fault.Heal, fault.End = p.Recorder.Now(), p.Recorder.Now(); err != nil {
		fault.Error = err.Error()
	}
	p.Recorder.AddFault(fault)
}

func (p *Player) targets(s program.Step) []history.NodeID {
	if s.Node == program.All || s.Verb == program.Rescue {
		return p.Cluster.Nodes
	}
	return []history.NodeID{s.Node}
}

func (p *Player) others(than history.NodeID) []history.NodeID {
	return slices.DeleteFunc(slices.Clone(p.Cluster.Nodes), func(node history.NodeID) bool { return node == than })
}

func (p *Player) strike(ctx context.Context, s program.Step) error {
	c, targets := p.Cluster, p.targets(s)
	switch s.Verb {
	case program.Restart:
		return errors.Join(each(ctx, targets, c.Process.Stop), each(ctx, targets, c.Process.Start))
	case program.Kill:
		return errors.Join(each(ctx, targets, c.Process.Kill), each(ctx, targets, c.Process.Start))
	case program.Stop:
		return c.Process.Stop(ctx, s.Node)
	case program.Lead:
		p.leader = s.Node
		return nil
	case program.Defragment:
		return p.insist(ctx, func(ctx context.Context) error { return c.Admin.Defragment(ctx, s.Node) })
	case program.Replace:
		if err := c.Upkeep.Remove(ctx, s.Node); err != nil {
			return err
		}
		return c.Upkeep.Add(ctx, s.Node, true)
	case program.Rescue:
		return p.rescue(ctx, s.Node)
	}
	for _, other := range p.others(s.Node) {
		if err := errors.Join(c.Network.Cut(s.Node, other), c.Network.Cut(other, s.Node)); err != nil {
			return err
		}
	}
	if s.Verb == program.Cut {
		return nil
	}
	// What the member answers mustn't depend on whether it has noticed yet.
	return sleep(ctx, 3*history.Tempo(c.ElectionTimeout))
}

func each(ctx context.Context, nodes []history.NodeID, do func(context.Context, history.NodeID) error) (err error) {
	for _, node := range nodes {
		err = errors.Join(err, do(ctx, node))
	}
	return err
}

// rescue makes a new cluster of one member, and adds the others to it again.
func (p *Player) rescue(ctx context.Context, survivor history.NodeID) error {
	c := p.Cluster
	p.leader = survivor
	if err := p.settle(ctx); err != nil {
		return err
	}
	if err := each(ctx, p.others(survivor), c.Process.Kill); err != nil {
		return err
	}
	if err := c.Upkeep.Rescue(ctx, survivor); err != nil {
		return err
	}
	return each(ctx, p.others(survivor), func(ctx context.Context, node history.NodeID) error { return c.Upkeep.Add(ctx, node, true) })
}

// bringBack ends the absence of a member, if there is one.
func (p *Player) bringBack(ctx context.Context) (err error) {
	away, c := p.away, p.Cluster
	if away.Verb == "" {
		return nil
	}
	p.Speaker.Prepare(ctx, program.Step{Verb: program.Heal, Node: away.Node}, p.others(away.Node)[0])
	switch p.away = (program.Step{}); {
	case away.Skipped:
		return p.catchUpAll(ctx)
	case away.Verb == program.Stop:
		err = c.Process.Start(ctx, away.Node)
	default:
		for _, other := range p.others(away.Node) {
			c.Connections.Reset(away.Node, other) // otherwise, the links would deliver all that the member has missed
		}
		err = c.Network.MendAll()
	}
	if err == nil {
		err = p.settle(ctx)
	}
	p.end(p.absence, err)
	return err
}

func (p *Player) present() []history.NodeID { return p.others(p.away.Node) }

func (p *Player) catchUpAll(ctx context.Context) error {
	clear(p.current)
	return each(ctx, p.present(), p.catchUp)
}

// settle waits until the members that are there serve, with the leader that the program has chosen. Which one wins an
// election is a matter of timing, and some answers depend on it.
func (p *Player) settle(ctx context.Context) error {
	c, present := p.Cluster, p.present()
	if err := p.catchUpAll(ctx); err != nil || len(present) == 1 || c.Leaderless || !p.can(program.Lead) {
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
		return fmt.Errorf("%s doesn't become the leader", p.leader)
	})
	if err != nil {
		return err
	}
	return p.catchUpAll(ctx)
}
