package counting

import (
	"errors"
	"io"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
)

// Tally turns the samples of a run into its work for each operation.
type Tally struct {
	stacks
	Operations int                // of the load, which were answered
	Values     map[string]float64 // by the names of metrics
	Warnings   []string

	mix map[history.Kind]float64 // the share of each kind of operation
}

// Profile returns the work by call stack.
func (t *Tally) Profile() *work.Profile { return t.profile }

// Kinds returns how many kinds of operations the load had.
func (t *Tally) Kinds() int { return len(t.mix) }

// ErrNoOperations is the error of a run in which there is nothing to divide the work by.
var ErrNoOperations = errors.New("no operation of the load got a response")

// kindOf has the kind of work that each meter counts.
var kindOf = map[meter]work.Kind{
	instructions: work.Instructions, allocations: work.Allocations, allocated: work.Allocated, calls: work.SystemCalls, syncs: work.Syncs,
	written: work.Written, sent: work.Sent, memory: work.Memory, retained: work.Memory,
}

// Count reads the samples of a run, and keeps those of its measured load.
func (s *Server) Count(samples io.Reader, h *history.History) (*Tally, error) {
	t := &Tally{stacks: stacks{Server: s, profile: &work.Profile{}, known: map[uint32][]int32{}}, Values: map[string]float64{}}
	if t.readLoad(h); t.Operations == 0 {
		return nil, ErrNoOperations
	}
	roles, sums := rolesIn(h), map[string]*work.Values{}
	for member := range roles {
		sums[member] = &work.Values{}
	}
	from, to := sinceStart(h, h.Meta.LoadStart), sinceStart(h, h.Meta.LoadEnd)
	err := readSamples(samples, func(s *sample) {
		if sum := sums[s.member]; sum != nil && (from <= s.at && s.at < to || s.meter == memory || s.meter == retained) {
			t.add(s, roles[s.member], sum)
		}
	})
	if err != nil {
		return nil, err
	}
	measured := work.Kinds[:work.RoundTrips]
	for _, sum := range sums {
		if sum[work.Instructions] == 0 {
			return nil, errCutOff
		}
		if sum[work.Memory] == 0 { // the load was interrupted
			measured = slices.DeleteFunc(slices.Clone(measured), func(d work.Description) bool { return d.Kind == work.Memory })
		}
	}
	for _, member := range h.Meta.Nodes {
		for _, kind := range measured {
			t.credit(kind.Kind, roles[string(member)], sums[string(member)][kind.Kind], len(roles))
		}
	}
	return t, nil
}

func (t *Tally) readLoad(h *history.History) {
	answered, others := map[history.Kind]int{}, 0
	for i := range h.Ops {
		switch op := &h.Ops[i]; {
		case op.Stage != history.Load || op.IsStep():
		case op.Result.Outcome == history.OK:
			answered[op.Request.Kind]++
			t.Operations++
		default:
			others++
		}
	}
	t.mix = map[history.Kind]float64{}
	for kind, n := range answered {
		t.mix[kind] = float64(n) / float64(t.Operations)
	}
	if others*100 > t.Operations {
		t.Warnings = append(t.Warnings, "over 1 % of the operations failed or got no response, and their work is attributed to the others")
	}
}

// sinceStart converts a time of a history to that of samples.
func sinceStart(h *history.History, at time.Duration) time.Duration {
	return h.Meta.Epoch.Add(at).Sub(time.Unix(wire.Epoch, 0))
}

// rolesIn returns the role of each member. They all have work.All if none was named as the leader during the load.
func rolesIn(h *history.History) map[string]work.Role {
	named, leader := map[history.NodeID]int{}, history.NodeID("")
	for _, s := range h.Statuses {
		if s.Leader != "" && s.At >= h.Meta.LoadStart && s.At <= h.Meta.LoadEnd {
			if named[s.Leader]++; named[s.Leader] > named[leader] {
				leader = s.Leader
			}
		}
	}
	roles := map[string]work.Role{}
	for _, member := range h.Meta.Nodes {
		switch leader {
		case "":
			roles[string(member)] = work.All
		case member:
			roles[string(member)] = work.Leader
		default:
			roles[string(member)] = work.Follower
		}
	}
	return roles
}

// answering is on the stack once for each system call. The simulation makes some of its own to carry one out.
const answering = "syscall.(*simCall).answer"

func (t *Tally) add(s *sample, role work.Role, sum *work.Values) {
	kind, known := kindOf[s.meter]
	stack, amount := t.of(s), float64(s.amount)/float64(t.Operations)
	switch {
	case !known:
		return
	case s.meter == memory:
		sum[kind] = float64(s.amount)
		return
	case s.meter == retained:
		t.profile.At(t.shown(stack), role)[kind] += float64(s.amount)
		return
	case s.meter <= allocated && (t.has(stack, theSimulator) || t.has(stack, theCollector)):
		return
	case s.meter == calls && t.calls(stack, answering) > 1:
		return
	}
	values := t.profile.At(t.shown(stack), role)
	values[kind] += amount
	sum[kind] += amount
	if s.meter == sent {
		values[work.Messages] += 1 / float64(t.Operations)
		sum[work.Messages] += 1 / float64(t.Operations)
	}
}

// credit adds the work of one of several members to the metrics.
func (t *Tally) credit(kind work.Kind, role work.Role, amount float64, members int) {
	t.Values[work.Metric{Kind: kind}.Name()] += amount
	if role == work.Follower {
		amount /= float64(members - 1)
	}
	if role != work.All {
		t.Values[work.Metric{Kind: kind, Role: role}.Name()] += amount
	}
}
