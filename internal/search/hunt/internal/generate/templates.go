package generate

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// offers reports whether the hunt has something that a seed needs.
func (sp *Space) offers(need string) bool {
	return sp.has(need) || len(sp.choices(need)) > 0 || slices.Contains(sp.fileSystems(), need) ||
		need == needsSimulation && sp.simulated || need == needsPowerCuts && sp.PowerCuts || need == needsEdges && sp.Edges ||
		need == history.ExactlyOnce && slices.Contains(sp.profile().Promises, need) ||
		need == needsDisks && !sp.NoDisks || need == needsTargetFile && traits.Of(sp.Base.Target.Name).Has(traits.Described)
}

// grow draws a scenario from a template, or returns nil if the hunt can't have what the template is for.
func (sp *Space) grow(rng Random, from *template) *draft {
	if from.first.Seed != 0 {
		return sp.repeat(rng, from)
	}
	s := sp.blank(rng)
	s.Target.Nodes = cmp.Or(from.nodes, oneOf(rng, 1, 3, 3, 3, 3, 3, 3, 5))
	sp.drawSettings(rng, s)
	sp.drawLoad(rng, s)
	l, drawn := &s.Load, s.Load
	l.Workloads, l.Mix, l.Stages, l.Rate, l.Duration, l.Clients = nil, nil, nil, 0, 0, units.Count{}
	from.file.Draw(&s.Scenario, rng.IntN)
	for i := range s.Faults.At {
		s.Faults.At[i].Provoke = true
	}
	if !sp.adapt(rng, s) || s.needsItsLoad() && len(l.Workloads) > 0 && !sp.canSend(*l) {
		return nil
	}
	var staged time.Duration
	for _, stage := range l.Stages {
		staged += stage.For
	}
	if len(s.steps)+len(l.Stages) > 0 {
		afterwards := min(2*time.Second, sp.electionOf(s)+700*time.Millisecond) // for an election, and some requests to its winner
		drawn.Duration = max(s.end()+afterwards, staged+time.Second)
	}
	l.Duration = max(cmp.Or(l.Duration, drawn.Duration), s.end(), staged)
	clients, most := l.Clients, float64(maxWork)
	if l.Rate == 0 {
		l.Rate, most = drawn.Rate, maxWorkWithPowerCuts
	}
	sizing := s.Hunt.FallBehind && !sp.offers(profile.FrequentSnapshots) && sp.profile().SnapshotAfter > 0 && len(s.steps) > 0
	sp.chooseRequests(rng, s, sizing)
	l.Clients = units.Count{N: max(4*len(l.Workloads), cmp.Or(clients.For(s.Target.Nodes), l.Clients.N))}
	sp.pace(rng, s)
	if s.limitWork(most); sizing {
		usual := s.cost()
		sp.forceSnapshot(s)
		s.forced = max(0, s.cost()-usual)
	}
	sp.drawChecks(rng, s)
	return s
}

// repeat returns the record of a run with slightly other times, so that it is another run even with the same build.
func (sp *Space) repeat(rng Random, from *template) *draft {
	s := &draft{Scenario: *from.first}
	s.Timing = scenarios.Timing{Disturbances: s.Timing.Disturbances}
	nodes, steps := s.Target.Nodes, len(s.Faults.At)
	if !sp.adapt(rng, s) || from.kept != nil && (s.Target.Nodes != nodes || len(s.steps) < steps || !sp.canSend(s.Load) || !sp.knows(from.first.Target.Args)) {
		return nil
	}
	if !sp.canSend(s.Load) {
		sp.drawRequests(rng, s, sp.Workloads)
	}
	s.stretch(func(gap time.Duration) time.Duration {
		return gap + time.Duration(float64(min(gap/10, 300*time.Millisecond))*(2*rng.Float64()-1))
	})
	return s
}

// knows reports whether the profile names all of some flags. A run of the corpus may be one of another release, which had others.
func (sp *Space) knows(args map[string]string) bool {
	unknown := maps.Clone(args)
	forget := func(known map[string]string) {
		maps.DeleteFunc(unknown, func(name, _ string) bool { _, has := known[name]; return has })
	}
	forget(sp.profile().Defaults.Args)
	for _, preset := range sp.profile().Presets {
		for _, choice := range preset.Choices {
			forget(choice.Args)
		}
	}
	return len(unknown) == 0
}

// adapt gives the draft of a file its presets and its steps, as far as the hunt has them. It reports whether enough is left.
func (sp *Space) adapt(rng Random, s *draft) bool {
	if slices.ContainsFunc(s.Hunt.Needs, func(need string) bool { return !sp.offers(need) }) || sp.isTooSmallFor(s.Target.Nodes) {
		return false
	}
	if !sp.fitStorm(s) {
		return false
	}
	if !slices.Contains(sp.fileSystems(), s.Target.FileSystem) {
		s.Target.FileSystem = oneOf(rng, sp.fileSystems()...)
	}
	if s.Hunt.FallBehind {
		sp.use(rng, s, profile.FrequentSnapshots)
	}
	sp.use(rng, s, slices.Concat(s.Hunt.Presets, s.Hunt.Needs)...)
	listed := s.Scenario
	listed.Faults.Storm = scenarios.Storm{} // the run draws its steps
	s.Faults.Repeat = scenarios.Repeat{}    // its rounds become steps
	wanted := harness.ExactSchedule(&listed)
	if f := s.Faults; len(f.Random) > 0 {
		wanted = append(wanted, nemesis.Plan(rng.Rand, nemesis.PlanOptions{
			Faults: f.Random, Duration: cmp.Or(s.Load.Duration, 10*time.Second), Nodes: s.Target.Nodes, Interval: f.Interval, Around: wanted,
			HoldMin: f.Hold.Min, HoldMax: f.Hold.Max, GapMin: f.Gap,
		})...)
	}
	for _, step := range wanted {
		if step, possible := sp.fit(rng, step, s.Target.Nodes); possible {
			s.add(step)
		}
	}
	once, length := s.steps, s.end()
	for round := 1; round < s.Hunt.Repeat; round++ {
		for _, step := range once {
			step.At += time.Duration(round) * length
			s.add(step)
		}
	}
	isFault := func(step nemesis.Step) bool { return !faultnames.IsProbe(step.Fault) }
	return slices.ContainsFunc(s.steps, isFault) || len(wanted) == 0
}

// isTooSmallFor reports whether the hunt's clusters can't stand in for one of some size. Three members can for any larger one.
func (sp *Space) isTooSmallFor(nodes int) bool { return sp.Nodes > 0 && sp.Nodes < min(3, nodes) }

// pace stretches the times of a seed, which are written for an election timeout of a second, and are the shortest that make sense.
func (sp *Space) pace(rng Random, s *draft) {
	tempo := history.Tempo(sp.election())
	scale := tempo.Seconds()
	switch election := sp.electionOf(s); {
	case election >= time.Second && s.steps.HasStorm(): // requests must wait at an old leader until there is a new one
		s.Load.Timeout = time.Duration(scale * float64(s.Load.Timeout)).Round(time.Millisecond)
	case election >= time.Second, s.steps.HasStorm() && !s.Hunt.Elastic:
	case sp.Unknown && s.steps.HasStorm(): // these steps are aimed at the stages of an election
		scale = max(election, minTempo).Seconds()
	case sp.Unknown && !sp.simulated: // the seeds that aren't elastic are written for other timers of etcd
		tempo = sp.tempo(s)
		scale = tempo.Seconds()
	case s.Hunt.Elastic:
		scale = max(.5, election.Seconds()) // members take some time to connect, however quick their elections are
	}
	s.stretch(func(gap time.Duration) time.Duration {
		gap = time.Duration(float64(gap) * scale)
		return gap + time.Duration(float64(min(gap*6/10, 2*tempo))*rng.Float64())
	})
	s.scaleRates(max(1, 1/scale))
}

// forceSnapshot raises the rate during the first fault, so that its target needs a snapshot with the store's default settings.
func (sp *Space) forceSnapshot(s *draft) {
	const margin = 1.25 // for reads, and for the time in which the others elect a leader
	due := func(until time.Duration) float64 {
		part := s.Load
		part.Duration = max(until, time.Millisecond)
		return plans.MeanRate(part) * part.Duration.Seconds()
	}
	l, back, nodes := &s.Load, s.steps[0].At+s.steps[0].For, float64(s.Target.Nodes)
	served := (due(back) - due(s.steps[0].At)) * (nodes - 1) / nodes
	needed := margin * float64(sp.profile().SnapshotAfter)
	if served <= 0 || served >= needed {
		return
	}
	if len(l.Stages) == 0 {
		l.Stages = []scenarios.Stage{{For: back, Rate: l.Rate}, {For: time.Millisecond, Rate: l.Rate}}
	}
	usual, end := l.Stages, time.Duration(0)
	s.scaleRates(needed / served)
	for i, stage := range usual {
		if end += stage.For; end > back {
			l.Stages[i] = stage
		}
	}
	const clientsOfMember = 32 // each waits for its answer, so fewer fall behind the plan, and write when the cluster should be idle
	l.Clients, l.Keys.ValSize, l.Keys.Live = units.Count{N: clientsOfMember * s.Target.Nodes}, 0, 40
}

// canSend reports whether the space has all workloads and operations of a load.
func (sp *Space) canSend(l scenarios.Load) bool {
	missing, found := maps.Clone(l.Mix), 0
	if len(l.Workloads) == 1 && drawsCalls(l) {
		return sp.Edges
	}
	for _, w := range sp.Workloads {
		if slices.Contains(l.Workloads, w.Name) {
			found++
			maps.DeleteFunc(missing, func(operation string, _ int) bool { _, has := w.Params.Mix[operation]; return has })
		}
	}
	return found > 0 && found == len(l.Workloads) && len(missing) == 0
}

// narrowDefaultMix spells out the mix of a load that has none, if the store lacks some of its workloads' usual operations.
func (sp *Space) narrowDefaultMix(l *scenarios.Load) {
	offered, isNarrower := map[string]int{}, false
	for _, w := range sp.Workloads {
		if whole, err := workloads.Find(w.Name); err == nil && slices.Contains(l.Workloads, w.Name) {
			maps.Copy(offered, w.Params.Mix)
			isNarrower = isNarrower || len(w.Params.Mix) < len(whole.Params.Mix)
		}
	}
	if len(l.Mix) == 0 && isNarrower {
		maps.DeleteFunc(offered, func(_ string, weight int) bool { return weight == 0 })
		l.Mix = offered
	}
}

// chooseRequests gives a seed its workloads and operations. counted says that most of its own requests must be writes.
func (sp *Space) chooseRequests(rng Random, s *draft, counted bool) {
	sp.narrowDefaultMix(&s.Load)
	l, given := &s.Load, s.Load
	open := slices.DeleteFunc(slices.Clone(sp.Workloads), isClosed) // the others can't be paused, and hardly get anything done between crashes
	if len(open) == 0 {
		open = sp.Workloads
	}
	switch how := s.Hunt.Requests; {
	case sp.canSend(given) && (how == "" || how == "given" || counted):
		l.Clients = units.Count{N: max(4, s.Target.Nodes*oneOf(rng, 1, 2, 2, 4))}
	case sp.canSend(given) && how == "added":
		s.send(rng, some(rng, open, oneOf(rng, 1, 1, 2))...)
		l.Workloads = union(l.Workloads, given.Workloads)
		maps.Copy(l.Mix, given.Mix)
	case how == "one-kind" && len(s.steps) > 0: // other requests would make up for what that one fails to store
		s.send(rng, oneOf(rng, open...))
		if len(l.Mix) == 0 { // it has only one kind
			return
		}
		only, at := map[string]int{oneOf(rng, slices.Sorted(maps.Keys(l.Mix))...): 1}, s.steps[0].At
		l.Mixes = []scenarios.MixChange{{T: at / 2, Mix: only}, {T: at + 500*time.Millisecond, Mix: l.Mix}}
	case how == "all-kinds":
		var weighted []workloads.Workload
		for _, w := range open { // there are combinations for each pair of operations
			weighted = append(weighted, slices.Repeat([]workloads.Workload{w}, max(1, len(w.Params.Mix)*len(w.Params.Mix)))...)
		}
		s.sendEverything(rng, oneOf(rng, weighted...))
	case how == "crowd":
		s.sendEverything(rng, sp.variedWorkloads(rng)...)
		l.Clients.N = len(l.Workloads) * 2 * s.Target.Nodes
	case len(l.Stages) > 0:
		sp.drawRequests(rng, s, open)
	default:
		sp.drawRequests(rng, s, sp.Workloads)
	}
}

// variedWorkloads draws one workload with many optional operations, one with watches, one whose clients hold leases, and any other.
func (sp *Space) variedWorkloads(rng Random) (chosen []workloads.Workload) {
	left := some(rng, sp.Workloads, len(sp.Workloads))
	hasManyOptions := func(w workloads.Workload) bool { return w.Traits.ManyOptions }
	isAny := func(workloads.Workload) bool { return true }
	for _, fits := range []func(workloads.Workload) bool{hasManyOptions, hasWatches, isClosed, isAny} {
		if i := slices.IndexFunc(left, fits); i >= 0 {
			chosen = append(chosen, left[i])
			left = slices.Delete(left, i, i+1)
		}
	}
	return chosen
}

// sendEverything gives a draft all operations of some workloads, and most of the optional ones. Rare operations come as often as common ones.
func (s *draft) sendEverything(rng Random, of ...workloads.Workload) {
	s.send(rng, of...)
	s.Load.Mix, s.Load.Keys.ValSize = map[string]int{}, 0
	for _, w := range of {
		for _, operation := range slices.Sorted(maps.Keys(w.Params.Mix)) {
			if w.Params.Mix[operation] > 0 || rng.chance(.75) {
				s.Load.Mix[operation] = oneOf(rng, 10, 10, 30)
			}
		}
	}
}
