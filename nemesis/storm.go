package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// stormName is the name of the record that stands for a storm as a whole.
const stormName = "storm"

// StormNames lists the faults that can be steps of a storm.
func StormNames() []string { return namesOf(func(f Fault) bool { return f.inStorms }) }

// UsualStormNames lists those but remove, which makes a storm one of another kind.
func UsualStormNames() []string {
	return slices.DeleteFunc(StormNames(), func(name string) bool { return name == removeMember.Name })
}

// checkStorm returns why a step can't be part of a storm.
func (s Step) checkStorm() error {
	if !s.Storm {
		if s.Stays {
			return errors.New("only a storm step can set `stays`")
		}
		return nil
	}
	s, fault, _ := s.withDefaults() // the fault is known
	switch shapes := fault.stormShapes; {
	case !fault.inStorms:
		return fmt.Errorf("%s can't be part of a storm; allowed: %s", s.Fault, strings.Join(StormNames(), ", "))
	case shapes != nil && !slices.Contains(shapes, shapeName(s.Shape)):
		return fmt.Errorf("%s can't have the variant %s in a storm; allowed: %s", s.Fault, s.Shape, strings.Join(shapes, ", "))
	case s.Target.proxied():
		return fmt.Errorf("a storm can only target members, not %s", s.Target)
	case s.Stays && s.Fault == removeMember.Name:
		return errors.New("a removal can't set `stays`, because its member must rejoin while the load is running")
	case s.Beside:
		return errors.New("a storm step can't also be routine maintenance")
	}
	return nil
}

// Storm returns the steps of the schedule's storm.
func (s Schedule) Storm() Schedule {
	return slices.DeleteFunc(slices.Clone(s), func(step Step) bool { return !step.Storm })
}

// HasStorm reports whether any step is part of a storm.
func (s Schedule) HasStorm() bool {
	return slices.ContainsFunc(s, func(step Step) bool { return step.Storm })
}

// leastEffective is the share of a storm's steps that must take effect. Many find nothing to hit, such as a cut of a link that is idle.
const leastEffective = .2

// A store that never gets to serve shows no mistake. So after longestOutage election timeouts without service, the steps that are due are
// left out until it serves again. A storm with at most fewSteps is carried out as it is written.
const longestOutage, fewSteps = 4, 20

// servicePatience is how long a storm waits for the store in all, in multiples of history.Tempo: before it begins, and instead of leaving out
// more than half of its steps.
const servicePatience = 60

// stormChangePatience is how long members may take to leave, and to join again, in multiples of history.Tempo.
const stormChangePatience = 40

// storm is a storm that is under way. Its steps overlap freely, so it keeps track of what each of them has broken.
type storm struct {
	pace time.Duration // the election timeout

	mu        sync.Mutex
	owners    map[history.NodeID]int // the step that has stopped each member's process
	isolated  map[int][]history.NodeID
	cuts      map[link][]int // by which steps
	delays    map[link]map[int]lateness
	changing  map[int]bool   // the step that changes the members. One that has failed to heal stays
	effective map[int]string // the faults of the steps that took effect
}

// carryOutStorm carries out the steps of a storm. first is the place of the first one in the schedule, and id is that of the whole.
func (r *run) carryOutStorm(ctx context.Context, steps Schedule, first, id int) {
	var recovered <-chan struct{} // from the earlier faults
	if first > 0 && r.Service != nil {
		recovered = r.Service.NextWrite()
	}
	if !r.wait(ctx, steps[0].At, nil) {
		return
	}
	s := &storm{
		pace: cmp.Or(r.c.ElectionTimeout, time.Second), owners: map[history.NodeID]int{}, isolated: map[int][]history.NodeID{},
		cuts: map[link][]int{}, delays: map[link]map[int]lateness{}, effective: map[int]string{}, changing: map[int]bool{},
	}
	whole := history.Fault{
		ID: id, Name: stormName, Target: "all", Nodes: r.c.Nodes, Start: r.Now(), Active: r.Now(), Effects: []history.Effect{history.Storms},
		Step: fmt.Sprintf("at %v a storm of %d steps", steps[0].At, len(steps)),
	}
	r.Record(whole)
	patience := max(servicePatience*r.tempo, 2*r.Startup)
	if recovered != nil {
		patience -= r.awaitWrite(ctx, recovered, patience)
		whole.Active = r.Now()
		r.Record(whole)
	}
	late := whole.Active - r.Start - steps[0].At                     // earlier faults may have taken longer than planned
	staying, leave := context.WithCancel(context.WithoutCancel(ctx)) // requests may still be under way when the load ends
	defer leave()
	var passing, lasting sync.WaitGroup
	leftOut := 0
	var written <-chan struct{} // during the storm
	if r.Startup > 0 && r.Service != nil && len(steps) > fewSteps {
		written = r.Service.NextWrite()
	}
	for i, step := range steps {
		if !r.wait(ctx, step.At+late, nil) {
			break
		}
		down := func() bool {
			return len(steps) > fewSteps && r.Service != nil && r.Service.Outage() > longestOutage*s.pace
		}
		if 2*leftOut >= len(steps) && !step.Stays && down() {
			waited := r.awaitWrite(ctx, r.Service.NextWrite(), patience)
			late, patience = late+waited, patience-waited
		}
		if i == len(steps)/2 && written != nil && !step.Stays {
			waited := r.letServe(ctx, written, patience)
			late, patience = late+waited, patience-waited
		}
		own, seed := s.runOf(r, first+i), r.Rand.Uint64()
		switch {
		case step.Stays:
			lasting.Go(func() { own.step(staying, first+i, step, seed, func() {}) })
		case down():
			leftOut++
		default:
			passing.Go(func() { own.step(ctx, first+i, step, seed, func() {}) })
		}
	}
	passing.Wait()
	_ = r.Until(ctx, r.Start+late+steps.end()) // a step that stays gets its planned time to show an effect
	whole.Heal, whole.End = r.Now(), r.Now()
	evidence, enough := s.evidence(len(steps)-leftOut, leftOut)
	whole.Evidence, whole.TookEffect = []string{evidence}, enough
	r.Record(whole)
	if r.AfterStorm != nil {
		r.AfterStorm(ctx)
	}
	leave()
	lasting.Wait()
}

// awaitWrite waits for a channel of Service.NextWrite, and returns how long that took.
func (r *run) awaitWrite(ctx context.Context, written <-chan struct{}, patience time.Duration) time.Duration {
	select {
	case <-written:
		return 0
	default:
	}
	began := r.Now()
	r.awaitChange(ctx, written, began+max(0, patience))
	return r.Now() - began
}

// letServe interrupts a storm that has seen no write until the store has served for a while, and returns how long that took. Members that
// start or elect slowly may otherwise be down from the first step to the last.
func (r *run) letServe(ctx context.Context, written <-chan struct{}, patience time.Duration) time.Duration {
	waited := r.awaitWrite(ctx, written, patience-r.tempo)
	if waited == 0 {
		return 0
	}
	_ = r.Until(ctx, r.Now()+r.tempo)
	return waited + r.tempo
}

// end returns when all steps are planned to be over.
func (s Schedule) end() (end time.Duration) {
	for _, step := range s {
		end = max(end, step.At+step.For)
	}
	return end
}

// runOf returns the run in which one step of the storm is carried out. That step waits for no other one, and has no probes of its own.
func (s *storm) runOf(r *run, id int) *run {
	own := &run{Deps: r.Deps, tempo: s.pace, c: s.viewOf(r.c, id), acting: newTurn(), probing: newTurn(), storm: s, changes: r.changes}
	own.Probe, own.Ask, own.Insist = nil, nil, false
	own.Record = func(f history.Fault) {
		s.note(&f)
		r.Record(f)
	}
	return own
}

func (s *storm) note(f *history.Fault) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if f.TookEffect {
		s.effective[f.ID] = f.Name
	}
	if f.End > 0 && !f.HealFailed() {
		delete(s.changing, f.ID)
	}
}

// evidence says how many steps took effect, and whether those are enough.
func (s *storm) evidence(begun, leftOut int) (text string, enough bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	counts := map[string]int{}
	for _, name := range s.effective {
		counts[name]++
	}
	var kinds []string
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		kinds = append(kinds, fmt.Sprintf("%s %d", name, counts[name]))
	}
	text = fmt.Sprintf("%d of %d steps took effect", len(s.effective), begun)
	if len(kinds) > 0 {
		text += ": " + strings.Join(kinds, ", ")
	}
	if leftOut > 0 {
		text += fmt.Sprintf("; %d more were skipped while the store was unavailable", leftOut)
	}
	return text, len(s.effective) > 0 && float64(len(s.effective)) >= leastEffective*float64(begun)
}

// errNothingToHit means that a step of a storm is left out, because other steps have its targets.
var errNothingToHit = errors.New("nothing to hit")

// pickInStorm is choose for a step of a storm. If there is no leader, or other steps have its targets, it waits for about one election.
// With more patience, steps would queue up, and no leader would last long enough to do any harm.
func (r *run) pickInStorm(ctx context.Context, rng *rand.Rand, step Step, f *history.Fault) (Hit, error) {
	stops := step.Does(history.Kills, history.Freezes)
	for deadline := r.Now() + r.tempo; r.Now() < deadline; {
		leader, changed := r.knownLeader()
		free := r.c.Nodes
		if stops && !((step.Trapped() || step.AwaitsSave()) && named(step.Target)) {
			free = r.storm.free(running(r.c, free))
		}
		target := step.Target
		if target == "leader" && step.Stays && leader == "" {
			target = "one"
		}
		usable := leader
		if step.Shape == hasty && leader == "" {
			target = "leader" // it needs one, so it waits
		}
		if target == "leader" && !step.Stays && r.storm.isAway(leader) {
			usable = ""
		}
		nodes, err := target.Pick(rng, r.c.Nodes, usable, free)
		if err == nil {
			f.LeaderBefore = leader
			return newHit(step, nodes, r.c.Nodes, leader, rng), nil
		}
		if !errors.Is(err, ErrNoLeader) && !errors.Is(err, errNotRunning) {
			return Hit{}, err
		}
		if !r.awaitChange(ctx, changed, r.Now()+r.tempo/4) && ctx.Err() != nil {
			break
		}
	}
	return Hit{}, errNothingToHit
}

// free returns those of some members whose processes no step has stopped.
func (s *storm) free(nodes []history.NodeID) []history.NodeID {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(nodes), s.owned)
}

// owned reports whether a step has stopped a member's process. s.mu is held.
func (s *storm) owned(n history.NodeID) bool {
	_, owned := s.owners[n]
	return owned
}

// isAway reports whether a step has stopped a member, or has cut it off.
func (s *storm) isAway(n history.NodeID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, nodes := range s.isolated {
		if slices.Contains(nodes, n) {
			return true
		}
	}
	return s.owned(n)
}

// claim notes what a step is about to do to its targets. It reports false if another step has stopped one of them in the meantime,
// or if both change the members.
func (s *storm) claim(id int, step Step, nodes []history.NodeID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if step.Does(history.Removes) {
		if len(s.changing) > 0 {
			return false
		}
		s.changing[id] = true
	}
	if step.Does(history.Isolates, history.Splits) {
		s.isolated[id] = nodes
	}
	if !step.Does(history.Kills, history.Freezes) {
		return true
	}
	if slices.ContainsFunc(nodes, s.owned) {
		return false
	}
	for _, n := range nodes {
		s.owners[n] = id
	}
	return true
}

// release ends the claims of a step.
func (s *storm) release(id int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.isolated, id)
	maps.DeleteFunc(s.owners, func(_ history.NodeID, owner int) bool { return owner == id })
}
