package faults

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// probes make the likeliest violations happen: a victim of a fault that may still believe itself the leader is asked
// for a value that was overwritten, and acknowledged, through other members meanwhile.
//
// The request must be new: one that was pending when the fault began may rightly be answered with the old value, and a
// server that answers pending reads in batches spends what it mistakes for a proof of leadership on them. So for every
// second fault the victims' load is held back from the beginning, and the first read there is invoked after the newer
// write was acknowledged; for the others requests queue at the victims as they come.
//
// A user's own fault (nemesis.Step.KeepsLoad) is an experiment, whose measurements must not depend on such choices. Its victims keep their
// load, and its last write is like those of the load.
type probes struct {
	run     *live.Run
	rng     *rand.Rand
	senders map[history.NodeID][]*live.Sender
	exact   bool // the load is never held back
	pending sync.WaitGroup
	reading sync.Map // the senders whose read is pending
	count   int
	refused bool // the store has refused a last write as too large
}

const (
	probeKey      = "probe"
	probeReaders  = 2                      // connections for reading at each member
	probeWrite    = 2 * time.Second        // how long a newer write is tried for
	probeBrief    = 100 * time.Millisecond // how long a user's own kill waits for the last write
	probeHead     = 20 * time.Millisecond  // from sending the reads until the fault ends
	probeTail     = 300 * time.Millisecond // reads go on for so long after the fault
	probeTailStep = 5 * time.Millisecond
)

// newProbes opens the connections before the first fault: a read must wait on an open one.
func newProbes(ctx context.Context, run *live.Run, exact bool) *probes {
	var nodes []history.NodeID
	for _, node := range run.Cluster.Nodes {
		nodes = append(nodes, slices.Repeat([]history.NodeID{node}, 1+probeReaders)...)
	}
	return &probes{run: run, exact: exact, rng: run.Plan.Seed.Stream("probes"), senders: run.Senders(ctx, run.Plan.DialProbe, nodes, "probes")}
}

// probed reports whether a schedule has faults with probes. The steps of a storm have none.
func probed(s nemesis.Schedule) bool { return len(s) > 0 && !s[0].Storm }

// close does nothing if there are no probes.
func (p *probes) close() {
	if p == nil {
		return
	}
	p.pending.Wait()
	closeAll(p.run.Cluster.Nodes, p.senders)
}

func closeAll(nodes []history.NodeID, senders map[history.NodeID][]*live.Sender) {
	for _, node := range nodes {
		for _, w := range senders[node] {
			w.Client.Close()
		}
	}
}

// hook is called by the nemesis as a fault goes by.
func (p *probes) hook(ctx context.Context, moment nemesis.Moment, hit nemesis.Hit) {
	if hit.Scripted() {
		switch moment {
		case nemesis.BeforeInject:
			p.holdBack(hit)
		case nemesis.AfterHeal:
			p.run.Gates.Open(hit.Nodes)
		}
		return
	}
	if p.run.Choices.NoProbes {
		return
	}
	switch moment {
	case nemesis.BeforeInject:
		if !hit.KeepsLoad && p.rng.IntN(2) == 0 && len(hit.Nodes) < len(p.run.Cluster.Nodes) {
			p.holdBack(hit)
		}
		// If the load writes nothing, the member should mostly die without a write, which would make up for what other requests failed to store.
		if slices.Contains(hit.Effects, history.Kills) && (!p.run.Overtime.QuietSince(p.run.Rec.Now()-probeTail) || p.rng.IntN(4) == 0) {
			p.writeLast(ctx, hit)
		}
	case nemesis.BeforeHeal:
		minority := 2*len(hit.Nodes) < len(p.run.Cluster.Nodes)
		if minority && p.write(ctx, hit) || !minority && p.run.Overtime != nil { // there, a fault must meet requests even if the load has a pause
			p.read(ctx, hit)
			p.run.Until(ctx, p.run.Rec.Now()+probeHead)
		}
	case nemesis.AfterHeal:
		p.tail(ctx, hit)
		if !hit.KeepsLoad {
			p.run.Gates.Open(hit.Nodes)
		}
	}
}

// holdBack keeps the load from the victims until they are healed. A list of requests is always sent as it is written, and so is a load that a
// claim is about.
func (p *probes) holdBack(hit nemesis.Hit) {
	if !p.exact && !p.run.Choices.Measured {
		p.run.Gates.Shut(hit.Nodes, p.run.Rec.Now())
		hit.NoteHeldBack()
	}
}

// write overwrites the probes' key through a member that is not a victim, until one write is acknowledged.
func (p *probes) write(ctx context.Context, hit nemesis.Hit) bool {
	deadline := p.run.Rec.Now() + probeWrite
	for ctx.Err() == nil && p.run.Rec.Now() < deadline {
		for _, node := range p.run.Cluster.Nodes {
			if slices.Contains(hit.Nodes, node) || len(p.senders[node]) == 0 {
				continue
			}
			if p.ask(ctx, node, true) {
				return true
			}
		}
		p.run.Until(ctx, p.run.Rec.Now()+probeHead)
	}
	return false
}

// writeLast has a member that is about to be killed acknowledge a last write. That is when a store that answers before the data is
// in its log can lose it. A large value takes longer to write.
func (p *probes) writeLast(ctx context.Context, hit nemesis.Hit) {
	senders, patience := p.senders[hit.Nodes[0]], probeWrite/2
	if len(senders) == 0 {
		return
	}
	if hit.KeepsLoad {
		patience = probeBrief
	}
	p.run.Limiter.Charge()
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	p.count++
	op := senders[0].Now(ctx, history.Probe, history.Request{Kind: history.Put, Key: probeKey + "-last", Value: p.lastValue(hit)})
	p.refused = p.refused || op.Result.Outcome != history.OK && tooLarge.MatchString(op.Result.Error)
}

// tooLarge matches the ways in which stores refuse a value for its size.
var tooLarge = regexp.MustCompile(`(?i)too[ _-]?(large|long|big)|larger than|max(imum)?[ _-]?(payload|size|value)`)

// lastValue returns the value of a last write. In simulated time, size doesn't make a write slow, but each watch that delivers the value costs
// processor time. So most values only cover a few blocks of a disk there.
func (p *probes) lastValue(hit nemesis.Hit) string {
	const few, largeOneIn = 20 << 10, 16
	name, size := fmt.Sprintf("probe.%d-", p.count), cmp.Or(p.run.Choices.LastWrite, int(scenarios.DefaultLastWrite))
	switch {
	case hit.KeepsLoad || p.refused:
		usual := 0
		for _, l := range p.run.Plan.Loads {
			usual = max(usual, l.Params.ValSize)
		}
		size = min(size, usual)
	case p.run.Choices.Simulated && p.rng.IntN(largeOneIn) != 0:
		size = min(size, len(name)+few)
	}
	return name + strings.Repeat("x", max(0, size-len(name)))
}

// read sends reads to the victims while they are still broken; they wait there on open connections.
func (p *probes) read(ctx context.Context, hit nemesis.Hit) {
	for _, node := range hit.Nodes {
		for i, w := range p.senders[node] {
			if i > 0 {
				p.pending.Go(func() { p.readWith(ctx, w) })
			}
		}
	}
}

// readWith sends a read and reports whether it was answered, unless the sender still waits for one of an earlier fault.
func (p *probes) readWith(ctx context.Context, w *live.Sender) bool {
	if _, busy := p.reading.LoadOrStore(w, true); busy {
		return false
	}
	defer p.reading.Delete(w)
	p.run.Limiter.Charge() // it must arrive before the fault ends
	return w.Now(ctx, history.Probe, p.get()).Result.Outcome == history.OK
}

// get is a read of the probes' key, in the way in which the load reads.
func (p *probes) get() history.Request {
	return history.Request{Kind: history.Get, Key: probeKey, Serializable: p.run.Plan.Serializable}
}

// ask sends a script's request: a write of a new value, or a read.
func (p *probes) ask(ctx context.Context, node history.NodeID, write bool) bool {
	senders := p.senders[node]
	if len(senders) == 0 {
		return false
	}
	if !write {
		return p.readWith(ctx, senders[len(senders)-1])
	}
	p.count++
	p.run.Limiter.WaitProbe(ctx)
	ctx, cancel := context.WithTimeout(ctx, probeWrite/2)
	defer cancel()
	op := senders[0].Now(ctx, history.Probe, history.Request{Kind: history.Put, Key: probeKey, Value: fmt.Sprintf("probe.%d", p.count)})
	return op.Result.Outcome == history.OK
}

// tail goes on reading at the victims for a while after they are healed.
func (p *probes) tail(ctx context.Context, hit nemesis.Hit) {
	deadline := p.run.Rec.Now() + probeTail
	parallel.Do(hit.Nodes, func(_ int, node history.NodeID) {
		if len(p.senders[node]) == 0 {
			return
		}
		w := p.senders[node][0]
		for ctx.Err() == nil && p.run.Rec.Now() < deadline {
			p.run.Limiter.WaitProbe(ctx)
			tryCtx, cancel := context.WithTimeout(ctx, probeTail)
			w.Now(tryCtx, history.Probe, p.get())
			cancel()
			p.run.Until(ctx, p.run.Rec.Now()+probeTailStep)
		}
	})
	p.pending.Wait()
}
