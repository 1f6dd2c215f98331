package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/winddown"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
)

// Limits for one fault. If one is reached, the fault's record says so.
const (
	injectTimeout = 20 * time.Second
	healTimeout   = 30 * time.Second
	askTimeout    = 500 * time.Millisecond
	askEvery      = 50 * time.Millisecond
	verifyEvery   = 20 * time.Millisecond
	// probeLead is how long before the end of a fault that keeps the load its last probes begin, at most.
	probeLead = 300 * time.Millisecond
)

// These limits are multiples of history.Tempo.
const (
	targetPatience = 10 // how long a step waits until there is a leader
	eventPatience  = 3  // how long it waits for its event; an election takes up to two timeouts
	effectPatience = 2  // how much longer than planned a fault lasts if Deps.Insist is set and its effect hasn't shown
)

// Moment is a point in the course of a fault at which probes run.
type Moment string

// The moments, in order. BeforeInject and AfterHeal come for every fault whose target was found, even if it failed, but
// BeforeInject not for one that waits for a message. Active comes only if the effect was seen, and BeforeHeal only if the run hasn't ended.
// The fault lasts until its probes return, unless its step keeps the load. Then BeforeHeal comes a little earlier and may overlap the
// healing, and BeforeInject and Active are left out while the probes of another fault run.
const (
	BeforeInject Moment = "before-inject"
	Active       Moment = "active"
	BeforeHeal   Moment = "before-heal"
	AfterHeal    Moment = "after-heal"
)

// Deps are what Run needs from the harness.
type Deps struct {
	Now     func() time.Duration                              // the run's clock
	Until   func(ctx context.Context, at time.Duration) error // waits until this time
	Start   time.Duration                                     // time zero of the schedule
	Record  func(history.Fault)                               // called whenever the fault's record changes; the last call counts
	Rand    *rand.Rand                                        // for choosing nodes; not used after Run returns
	Probe   func(ctx context.Context, moment Moment, hit Hit) // nil = no probes
	Script  Script                                            // what the fault "script" does
	Ask     Ask                                               // sends a script's requests
	Execute Execute                                           // runs the commands of steps; nil = not possible
	// Insist makes every step count, however long that takes. A step waits for the processes that it needs, strikes even if its event doesn't
	// come, lasts until its effect shows, and is repeated after all others if it still had none.
	Insist bool
	// Leader returns the member that was last seen to lead, or "", and a channel that is closed when another one is. It must not block.
	// nil = storms and steps that wait for a new leader never see one.
	Leader func() (history.NodeID, <-chan struct{})
	// Service is what a storm follows; nil = it never lets up, and sees no acknowledgment.
	Service Service
	// AfterStorm is called when only the steps of a storm are left that stay. They are healed when it returns; nil = at once.
	AfterStorm func(context.Context)
	// Checkpoint and Burst carry out the storm steps with those names; nil = a checkpoint only heals, and a burst does nothing.
	Checkpoint Checkpoint
	Burst      Burst
	// Progress carries out the progress checks of a storm; nil = they only heal.
	Progress Progress
	// Drain closes the caller's streams to a member that is about to stop gracefully, until resume is called; nil = it has none.
	Drain func(history.NodeID) (resume func())
	// Startup is how long the store took to start. Waits for members allow for it; 0 = it starts quickly.
	Startup time.Duration
}

// Run carries out the schedule and returns when every fault is healed. When ctx ends, it heals active faults at once and
// skips the rest. Steps that don't overlap in the schedule never overlap in time, even if one takes longer than planned. A storm comes
// after all other steps.
func Run(ctx context.Context, c *cluster.Cluster, s Schedule, deps Deps) {
	r := &run{c: c, Deps: deps, last: len(s) - 1, tempo: history.Tempo(c.ElectionTimeout), acting: newTurn(), probing: newTurn(), changes: new(changes)}
	r.health = &health{now: r.Now}
	ctx = levers.WithListener(ctx, r.changes.announce)
	first := slices.IndexFunc(s, func(step Step) bool { return step.Storm })
	if first < 0 {
		r.carryOut(ctx, s, len(s))
		return
	}
	r.carryOut(ctx, s[:first], len(s)+1)
	r.carryOutStorm(ctx, s[first:], first, len(s))
}

// carryOut carries out steps that aren't part of a storm. id is the first one that is free for repetitions.
func (r *run) carryOut(ctx context.Context, s Schedule, id int) {
	records := make([]*history.Fault, len(s))
	healed, ended := make([]chan struct{}, len(s)), make([]chan struct{}, len(s))
	var wg sync.WaitGroup
	for i, step := range s {
		healed[i], ended[i] = make(chan struct{}), make(chan struct{})
		awaited := ended
		if step.waits() || step.KeepsLoad { // its moment may come while the probes after an earlier fault still run
			awaited = healed
		}
		var before []chan struct{}
		for j, earlier := range s[:i] {
			if earlier.At+earlier.For <= step.At && !earlier.Beside && !step.Beside && (!step.Trapped() || earlier.Rebuilds()) {
				before = append(before, awaited[j])
			}
		}
		seed := r.Rand.Uint64()
		wg.Go(func() {
			defer close(ended[i])
			isHealed := sync.OnceFunc(func() { close(healed[i]) })
			defer isHealed()
			if !step.forms() && r.wait(ctx, step.At, before) {
				records[i] = r.step(ctx, i, step, seed, isHealed)
			}
		})
	}
	wg.Wait()
	if r.Insist {
		r.repeatMisses(ctx, s, records, id)
	}
}

type run struct {
	Deps
	tempo   time.Duration
	last    int // the number of the last step
	c       *cluster.Cluster
	acting  turn // held from choosing nodes until they are hit, so that two steps don't choose the same
	probing turn // one probe at a time
	changes *changes
	health  *health
	storm   *storm // nil = this isn't the run of one of its steps
	// untilQuiet is the planned time from this storm step until the next checkpoint, or until the end of the storm.
	untilQuiet time.Duration
}

// turn is a lock that may be held while time passes. In the virtual time of tests, a wait for a sync.Mutex would keep it from passing.
type turn chan struct{}

func newTurn() turn { return make(turn, 1) }

func (t turn) Lock()   { t <- struct{}{} }
func (t turn) Unlock() { <-t }

func (t turn) TryLock() bool {
	select {
	case t <- struct{}{}:
		return true
	default:
		return false
	}
}

// wait waits for earlier steps and for the step's time. It returns false if the run ends first.
func (r *run) wait(ctx context.Context, at time.Duration, before []chan struct{}) bool {
	for _, ended := range before {
		<-ended // soon after ctx ends, because healing has a time limit
	}
	return r.Until(ctx, r.Start+at) == nil && ctx.Err() == nil
}

// step carries out one step, from choosing its nodes to healing, and returns its record. That is nil if the run ended before it
// hit anything.
func (r *run) step(ctx context.Context, id int, planned Step, seed uint64, healed func()) (record *history.Fault) {
	f := r.recordOf(id, planned)
	skipped := planned.Storm // until it has struck
	defer func() {
		if !skipped {
			r.Record(f)
			record = &f
		}
	}()
	step, fault, err := planned.withDefaults()
	if err == nil {
		err = fault.possible(r.c)
	}
	if err != nil {
		fail(&f, history.FailedToStrike, err)
		f.End = r.Now()
		return
	}
	if c := r.c; c.Leaderless && c.Serving == nil && step.Target.roles() != nil {
		step.Target, f.Unaimed = "one", true
	}
	f.Target, f.Shape, f.Effects = string(step.Target), step.Shape, fault.record(step.Shape).Effects
	if step.Target.proxied() {
		f.Effects = throughProxy(f.Effects)
	}
	rng := rand.New(rand.NewPCG(seed, 0))
	patience, acting := r.limitsOf(step, &fault)
	acting.Lock()
	hit, err := r.chooser(step)(ctx, rng, step, &f)
	if err != nil {
		acting.Unlock()
		skipped = skipped || ctx.Err() != nil // the run ended before anything was hit, as for the steps after this one
		fail(&f, history.FailedToStrike, fmt.Errorf("choose %s: %w", step.Target, err))
		f.End = r.Now()
		return
	}
	if hit.caught != nil {
		defer hit.caught.Release()
	}
	hit.notes = &notes{}
	if step.Storm {
		if !r.storm.claim(id, step, hit) {
			acting.Unlock()
			return
		}
		defer r.storm.release(id, hit.notes)
	}
	if step.disturbs() {
		defer r.health.disturb()()
	}
	skipped, hit.prompt = false, (step.AwaitsSave() || step.On == OnAcknowledged) && !f.Unprompted
	if fault.Name == script.Name {
		hit.course, f.Effects = newCourse(r.Script, r.c, r.Ask, hit), r.Script.effects()
	}
	hit.Effects, hit.healthy = f.Effects, r.healthyFor
	if r.Ask != nil {
		hit.serves = r.serves
	}
	f.Nodes, f.Start = hit.Nodes, r.Now()
	if !step.waits() { // the moment would be over after a probe
		r.probe(ctx, BeforeInject, hit)
	}
	f.HeldBack = hit.notes.heldBack
	r.Record(f)
	var probing sync.WaitGroup
	heal, struck := r.inject(ctx, patience, fault, hit, &f)
	acting.Unlock()
	if hit.caught != nil && step.Shape != oneSlow { // the process is gone or cut off, or its operation has failed
		hit.caught.Release()
		f.Active = r.Now()
	}
	switch {
	case !struck:
	case step.Command != "":
		r.execute(ctx, step, hit, &f)
	case step.Fault == burst.Name:
		r.sendBurst(ctx, step, hit, &f)
	default:
		r.hold(ctx, fault, hit, f.Active+r.lengthOf(step, &f), &f, &probing)
	}
	r.heal(ctx, patience, heal, hit, &f)
	healed()
	probing.Wait()
	r.probe(ctx, AfterHeal, hit)
	return
}

// recordOf returns the record of a step that begins now.
func (r *run) recordOf(id int, s Step) history.Fault {
	return history.Fault{
		ID: id, Step: s.String(), Name: s.Fault, Target: string(s.Target), Shape: s.Shape, Start: r.Now(), Beside: s.Beside, Storm: s.Storm,
	}
}

// limitsOf returns how long the injection of a step may take, and the turn that the step waits for.
func (r *run) limitsOf(step Step, fault *Fault) (time.Duration, turn) {
	patience := cmp.Or(fault.Patience, injectTimeout)
	switch {
	case step.Beside: // other faults don't wait for it
		return routinePatience, newTurn()
	case step.Storm && fault.routine():
		return eventPatience * r.tempo, r.acting
	case step.Storm && fault.Needs(Upkeep):
		return r.untilQuiet + stormChangePatience*history.Tempo(r.tempo), r.acting
	case step.Trapped() || step.awaitsChange(): // its moment may be part of another fault
		return patience, newTurn()
	}
	return patience, r.acting
}

// longestStay is longer than any load goes on after a storm.
const longestStay = 24 * time.Hour

// lengthOf returns how long a fault lasts. On a busy machine, faults take longer than planned, and later ones should still be complete
// before the run ends.
func (r *run) lengthOf(step Step, f *history.Fault) time.Duration {
	switch {
	case step.Stays:
		return longestStay
	case f.ID < r.last && !r.Insist && !step.KeepsLoad:
		return step.For - min(max(f.Start-r.Start-step.At, 0), step.For/3)
	}
	return step.For
}

// fail adds an error to a fault's record: as a sentence for people, and as values for checks.
func fail(f *history.Fault, stage string, err error) {
	f.Error = strings.TrimPrefix(f.Error+", "+err.Error(), ", ")
	f.Failures = append(f.Failures, stage)
	if errors.Is(err, ErrNoLeader) {
		f.Failures = append(f.Failures, history.FoundNoLeader)
	}
	if errors.Is(err, context.DeadlineExceeded) {
		f.Failures = append(f.Failures, history.TimedOut)
	}
	// Drivers of other modules may only have the text, which cluster.Upkeep has always allowed.
	if errors.Is(err, history.ErrWrongChange) || strings.Contains(err.Error(), history.WrongChange) {
		f.Failures = append(f.Failures, history.GotWrongChange)
	}
}

// serves implements Hit.serves.
func (r *run) serves(ctx context.Context, n history.NodeID) bool {
	r.probing.Lock()
	defer r.probing.Unlock()
	return r.Ask(ctx, n, true)
}

// inject starts a fault, and notes the result in its record. It returns how to end the fault, even if that has failed.
func (r *run) inject(ctx context.Context, patience time.Duration, fault Fault, hit Hit, f *history.Fault) (heal Heal, struck bool) {
	ctx, cancel := context.WithTimeout(ctx, patience+r.restartTime())
	defer cancel()
	hit.now, hit.drain = r.Now, r.Drain
	heal, err := fault.Inject(ctx, r.c, hit)
	if hit.struck != nil {
		hit.struck()
	}
	f.Active, f.Killed, f.Link = r.Now(), hit.notes.killed, hit.notes.link
	f.Downtimes, f.Release, f.Switches = hit.notes.downtimes, hit.notes.release, hit.notes.switches
	if err != nil {
		fail(f, history.FailedToStrike, fmt.Errorf("inject: %w", err))
	}
	return heal, err == nil
}

// leaderTimeout returns how long a step waits for its targets. An earlier fault may have restarted them.
func (r *run) leaderTimeout() time.Duration {
	return max(targetPatience*r.tempo, 2*r.Startup.Round(time.Second))
}

// restartTime returns the extra time that members get to start again.
func (r *run) restartTime() time.Duration { return r.c.Data.Patience() + 2*r.Startup }

// heal ends a fault, and completes its record. It has its own time limit and doesn't end with the run.
func (r *run) heal(ctx context.Context, patience time.Duration, heal Heal, hit Hit, f *history.Fault) {
	f.Heal = r.Now()
	if heal != nil {
		ctx, cancel := context.WithTimeout(winddown.Context(ctx), max(healTimeout, patience)+r.restartTime())
		defer cancel()
		if err := heal(ctx); err != nil {
			fail(f, history.FailedToHeal, fmt.Errorf("heal: %w", err))
		}
	}
	f.End, f.Evidence = r.Now(), append(f.Evidence, hit.notes.lines...)
	if f.Does(history.CutsPower) && r.c.Disks != nil {
		f.MissedSyncs = slices.ContainsFunc(hit.Nodes, func(n history.NodeID) bool { return r.c.Disks.Events(n).MissesSyncs })
	}
	f.Revived, f.Restarted = hit.notes.revived, hit.notes.restarted
	f.Wiped, f.Abandoned, f.TookEffect = hit.notes.wiped, hit.notes.abandoned, f.TookEffect || hit.notes.tookEffect
}

// hold waits until the fault's time is up and checks for its effect. It checks once more after the probes, because some
// effects show only when clients send requests. Probes that may outlast it are added to the group.
func (r *run) hold(ctx context.Context, fault Fault, hit Hit, end time.Duration, f *history.Fault, probing *sync.WaitGroup) {
	if hit.KeepsLoad {
		early := end - min(probeLead, (end-r.Now())/2)
		probing.Go(func() {
			if r.Until(ctx, early) == nil {
				r.probe(ctx, BeforeHeal, hit)
			}
		})
	}
	last, down := "its effect was not checked", hit.beganDown
	verify := func(limit time.Duration) bool {
		down = down && len(running(r.c, hit.Nodes)) == 0
		if down { // a link may hold bytes for a member that isn't there to miss them
			last = "no target was running while the fault lasted"
		}
		if down || fault.Verify == nil {
			return false
		}
		verifying, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		evidence, ok := fault.Verify(verifying, r.c, hit)
		if last = evidence; ok {
			f.TookEffect, f.Evidence = true, append(f.Evidence, evidence)
			r.Record(*f)
		}
		return ok
	}
	latest := end
	if r.Insist {
		latest += effectPatience * r.tempo
	}
	for ctx.Err() == nil && r.Now() < latest {
		if verify(latest - r.Now()) {
			r.probe(ctx, Active, hit)
			if hit.Scripted() { // its last step is its end
				return
			}
			break
		}
		_ = r.Until(ctx, min(r.Now()+verifyEvery, latest))
	}
	if r.Until(ctx, end) == nil && !hit.KeepsLoad {
		r.probe(ctx, BeforeHeal, hit)
	}
	if f.TookEffect && fault.cumulative {
		f.Evidence = slices.Clone(f.Evidence) // an earlier record shares it
		f.Evidence[len(f.Evidence)-1], _ = fault.Verify(ctx, r.c, hit)
	}
	if !f.TookEffect && !verify(askTimeout) {
		f.Evidence = append(f.Evidence, "not seen: "+last)
	}
}

// choose resolves the step's target to nodes. If it needs a leader, it waits for one.
func (r *run) choose(ctx context.Context, rng *rand.Rand, step Step, f *history.Fault) (Hit, error) {
	if step.Storm {
		return r.pickInStorm(ctx, rng, step, f)
	}
	if byRole := step.Target.roles() != nil; byRole && r.c.Doomed != nil && step.Does(history.Kills) {
		step.Target = cmp.Or(Target(r.c.Doomed()), step.Target)
	}
	for deadline := r.Now() + r.leaderTimeout(); ; {
		var leader history.NodeID
		var term uint64
		if !step.waits() || !named(step.Target) { // a member that is starting answers late, and the message wouldn't wait for that
			leader, term = findLeader(ctx, r.c)
		}
		among := r.c.Nodes
		if step.Target.proxied() {
			among = r.c.Proxies
		}
		up := running(r.c, among)
		eligible := up
		if step.hitsStopped() {
			eligible = among
		}
		nodes, err := step.Target.Pick(rng, among, leader, eligible)
		if err == nil {
			f.LeaderBefore, f.TermBefore = leader, term
			hit := newHit(step, nodes, among, leader, rng)
			hit.beganDown = step.onlyAffectsLinks() && len(others(nodes, up)) > 0
			return hit, nil
		}
		if !errors.Is(err, ErrNoLeader) && !(r.Insist && errors.Is(err, errNotRunning)) {
			return Hit{}, err
		}
		if r.Now() >= deadline {
			return Hit{}, fmt.Errorf("%w, for %v", err, r.leaderTimeout())
		}
		if err := r.Until(ctx, r.Now()+askEvery); err != nil {
			return Hit{}, err
		}
	}
}

// newHit returns the hit of a step whose nodes were chosen among some.
func newHit(step Step, nodes, among []history.NodeID, leader history.NodeID, rng *rand.Rand) Hit {
	return Hit{
		Nodes: nodes, Others: others(among, nodes), Leader: leader, Shape: step.Shape, Seed: rng.Uint64(), Count: new(atomic.Int64),
		file: step.file(), beside: step.Beside, listed: named(step.Target) || step.Target.listed() > 1, KeepsLoad: step.KeepsLoad, storm: step.Storm,
	}
}

func (r *run) probe(ctx context.Context, m Moment, hit Hit) {
	if r.Probe == nil || hit.beside {
		return
	}
	if !hit.KeepsLoad || m == BeforeHeal || m == AfterHeal {
		r.probing.Lock()
	} else if !r.probing.TryLock() { // the fault doesn't wait
		return
	}
	defer r.probing.Unlock()
	r.Probe(ctx, m, hit)
}

// throughProxy returns what a fault of a proxy does: the members go on, but clients can't reach them.
func throughProxy(effects []history.Effect) (felt []history.Effect) {
	for _, e := range effects {
		if e == history.Kills || e == history.Crashes || e == history.Freezes {
			e = history.Hides
		}
		felt = distinct.Append(felt, e)
	}
	return felt
}

// findLeader asks every member and returns the one that reports itself as leader in the highest term; "" = none. If members don't
// say that, it returns the one that acknowledges writes.
func findLeader(ctx context.Context, c *cluster.Cluster) (leader history.NodeID, term uint64) {
	if c.Serving != nil {
		return c.Serving(), 0
	}
	if c.Status == nil {
		return "", 0
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	statuses := parallel.Map(c.Nodes, func(n history.NodeID) history.Status { return c.Status(ctx, n) })
	followers := map[history.NodeID]int{} // without terms, they tell a new leader from one that is cut off
	for _, s := range statuses {
		if s.Up && s.Leader != "" {
			followers[s.Leader]++
		}
	}
	for i, s := range statuses {
		newer := s.Term > term || s.Term == term && followers[s.Leader] >= followers[leader]
		if s.Up && s.Leader == c.Nodes[i] && newer {
			leader, term = s.Leader, s.Term
		}
	}
	return leader, term
}

// running returns the nodes whose processes run, or all of them if the cluster doesn't control processes.
func running(c *cluster.Cluster, nodes []history.NodeID) []history.NodeID {
	if c.Process == nil {
		return nodes
	}
	return slices.DeleteFunc(slices.Clone(nodes), func(n history.NodeID) bool { return c.Process.State(n) != "running" })
}

// HealAll opens all links, mends all disks, makes every process run, and restores the clocks.
func HealAll(ctx context.Context, c *cluster.Cluster) error {
	var errs []error
	if c.Network != nil {
		errs = append(errs, c.Network.MendAll())
	}
	if c.Disks != nil {
		errs = append(errs, mendDisks(c, c.Nodes))
	}
	if c.Process != nil {
		errs = append(errs, parallel.Try(slices.Concat(c.Nodes, c.Proxies), func(n history.NodeID) error {
			switch c.Process.State(n) {
			case "running":
				return nil
			case "paused":
				return doing("resume", n, c.Process.Resume(ctx, n))
			default:
				return doing("start", n, c.Process.Start(ctx, n))
			}
		}))
	}
	if c.Clock != nil {
		errs = append(errs, parallel.Try(c.Nodes, restoreClock(ctx, c)))
	}
	return errors.Join(errs...)
}

// doing adds the action and the node to an error.
func doing(what string, n history.NodeID, err error) error {
	if err != nil {
		return fmt.Errorf("%s %s: %w", what, n, err)
	}
	return nil
}
