package health

import (
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/doubt"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
	"github.com/whitewater-kv/whitewater/internal/records/moments"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
)

// progress asks for successful operations whenever a majority of the members can work, whatever else is broken: some in each kind of phase,
// because a run without them shows nothing about it, and one every few seconds.
type progress struct {
	h       *history.History
	tempo   time.Duration
	phaser  *history.Phaser
	reached time.Duration // all is known of the time before it

	returns moments.Sorter // of operations that succeeded during the load
	last    time.Duration  // the last one that was taken from them
	silent  []period       // the long times between two of them

	excused []period // without a majority
	served  int      // how many of these last until a client was served again, as far as that is excused

	waiting []period       // successful operations from when they were due, until the phases and excuses of that time are known
	ok      map[string]int // by phase, until there are enough
}

func newProgress(h *history.History) *progress {
	phaser := history.NewPhaser(h.Faults, h.Meta.LoadStart, h.End())
	p := &progress{h: h, tempo: history.Tempo(h.Meta.ElectionTimeout), phaser: phaser, last: h.Meta.LoadStart, excused: withoutMajority(h), ok: map[string]int{}}
	p.tempo = max(p.tempo, 2*h.Meta.Startup/electing)
	p.returns.Add(h.Meta.LoadStart)
	p.returns.Add(h.Meta.LoadEnd)
	return p
}

func (p *progress) add(op *history.Op) {
	p.phaser.Add(op)
	if op.Result.Outcome != history.OK {
		return
	}
	if op.Return > p.h.Meta.LoadStart && op.Return < p.h.Meta.LoadEnd {
		p.returns.Add(op.Return)
	}
	if underLoad(p.h, op) && (len(p.h.Faults) > 0 || p.ok["quiet"] < enoughInPhase) {
		p.waiting = append(p.waiting, period{op.Due, op.Return})
	}
}

// reach says that all operations that were called before a moment have been added.
func (p *progress) reach(until time.Duration) {
	p.phaser.Reach(until)
	until = min(until, p.phaser.Known())
	if until == p.reached {
		return
	}
	p.reached = until
	for _, at := range p.returns.Before(until) {
		if at-p.last > electing*p.tempo && p.h.Meta.LoadEnd > p.h.Meta.LoadStart {
			p.silent = append(p.silent, period{p.last, at})
		}
		for p.last = at; p.served < len(p.excused) && p.excused[p.served].to <= at; p.served++ {
			p.excused[p.served].to = p.elected(p.excused[p.served].to, at)
		}
	}
	p.waiting = slices.DeleteFunc(p.waiting, func(op period) bool {
		if op.to >= until && until != history.Forever {
			return false
		}
		p.count(op)
		return true
	})
}

// elected is when members that have a majority again first served a client: they must elect a leader first. If none was served before the next
// fault, or within the limit, that is not excused.
func (p *progress) elected(healed, served time.Duration) time.Duration {
	if served-healed >= electing*p.tempo || history.Disturbed(p.phaser.Phases(), healed, served) {
		return healed
	}
	return served
}

// count counts an operation wherever it was under way: a store that can't keep up spends one phase on the operations of another.
func (p *progress) count(op period) {
	counted := make([]string, 0, 3)
	for _, phase := range history.PhasesFrom(p.phaser.Phases(), op.from) {
		if phase.From > op.to {
			return
		}
		if p.ok[phase.Name] >= enoughInPhase || slices.Contains(counted, phase.Name) {
			continue
		}
		if from, to := max(phase.From, op.from), min(phase.To, op.to+1); overlap(p.excused, from, to) < to-from {
			p.ok[phase.Name]++
			counted = append(counted, phase.Name)
		}
	}
}

// judge files the doubts, and returns for how long faults left no majority.
func (p *progress) judge(f *check.Findings) (lost time.Duration) {
	doubts := p.doubts(nil)
	if remaining := p.doubts(p.underStalledLeader()); len(remaining) < len(doubts) {
		outage := verdict.OfMember(broken.Stall, "", p.h.Meta.LoadEnd).Pleading(excuse.FaultyLeader, "")
		if f.Excused(outage, doubts[0].why) {
			doubts = remaining
		}
	}
	for _, d := range doubts {
		f.Doubt(d.name, "%s", d.why)
	}
	for _, phase := range p.phaser.Phases() {
		if phase.Name == "faulty" {
			lost += overlap(p.excused, phase.From, phase.To)
		}
	}
	return lost
}

// lull is a time with too few successes: the name of its doubt, and a sentence.
type lull struct{ name, why string }

// doubts returns the times with too few successes, apart from some periods that have an explanation.
func (p *progress) doubts(explained []period) (all []lull) {
	rest := []period{{p.h.Meta.RestStart, p.h.Meta.RestEnd}}
	counted := func(from, to time.Duration) time.Duration {
		return to - from - overlap(p.excused, from, to) - overlap(rest, from, to) - overlap(explained, from, to)
	}
	lasted := map[string]time.Duration{}
	for _, phase := range p.phaser.Phases() {
		lasted[phase.Name] += counted(phase.From, phase.To)
	}
	var longest, since time.Duration
	for _, gap := range p.silent {
		if length := counted(gap.from, gap.to); length > longest {
			longest, since = length, gap.from
		}
	}
	if longest > electing*p.tempo {
		why := fmt.Sprintf("no operation succeeded for %s from %s on, although a majority of the members could work", certificate.Ago(longest), p.h.When(since))
		all = append(all, lull{doubt.NoService, why})
	}
	for _, phase := range []struct {
		name  string
		limit time.Duration
	}{{"quiet", max(lasting*p.tempo, p.timeAtOfferedRate())}, {"faulty", p.failoverTime()}, {"recovery", recovering * p.tempo}} {
		if n, lasted := p.ok[phase.name], lasted[phase.name]; lasted >= phase.limit+p.timeForEnough() && n < enoughInPhase {
			why := fmt.Sprintf("only %s succeeded in the %s phase of %s", verdict.Count(n, "operation"), phase.name, certificate.Ago(lasted))
			all = append(all, lull{doubt.IdlePhase, why})
		}
	}
	return all
}

// underStalledLeader returns the times in which the other members kept following a leader whose disk a fault had stalled.
// Raft doesn't replace such a leader, so an outage then is the experiment's result, and not a lack of evidence.
func (p *progress) underStalledLeader() (all []period) {
	for _, fault := range p.h.Faults {
		during := period{verdict.FaultBegin(fault), fault.Heal}
		if len(all) > 0 {
			during.from = max(during.from, all[len(all)-1].to)
		}
		if during.to <= during.from || fault.Storm || !fault.Does(history.StallsDisk) {
			continue
		}
		leaders := viewOf(p.h.StatusesBetween((during.from+during.to)/2, during.to), without(p.h.Meta.Nodes, fault.Nodes)).leaders
		if len(leaders) == 1 && slices.Contains(fault.Nodes, leaders[0]) {
			all = append(all, during)
		}
	}
	return all
}

// failoverTime returns how long faults may last without any success. A store of unknown speed may need two election timeouts to
// replace its leader.
func (p *progress) failoverTime() time.Duration {
	if !p.h.Meta.HasTrait(traits.UnknownSpeed) {
		return lasting * p.tempo
	}
	return max(lasting*p.tempo, 2*p.h.Meta.ElectionTimeout)
}

// timeAtOfferedRate returns how long an open loop takes to offer twice the operations that a phase needs; 0 = the loop is closed.
func (p *progress) timeAtOfferedRate() time.Duration {
	if p.h.Meta.Rate == 0 {
		return 0
	}
	return time.Duration(2 * enoughInPhase / p.h.Meta.Rate * float64(time.Second))
}

// timeForEnough returns how much longer a phase must last under a rate limit. Probes use up to half of the limit, and faulty members get up
// to half of the rest.
func (p *progress) timeForEnough() time.Duration {
	const requestsPerSuccess = 4
	if p.h.Meta.RateLimit == 0 {
		return 0
	}
	return time.Duration(requestsPerSuccess * enoughInPhase / p.h.Meta.RateLimit * float64(time.Second))
}
