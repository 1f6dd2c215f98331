package schedule

// Feature is something that a scenario tries, and that a bug may need.
type Feature struct {
	Name  string
	Worth float64 // of the first try
	Runs  float64 // how many count as one try
	// Situation says that it is a workload, or a fault in some circumstances. The result of a hunt counts those that runs have reached.
	Situation bool
}

// Repeats counts the runs that had some feature, and those of them that only showed a violation which the hunt already had.
type Repeats struct {
	Runs     int `json:"runs"`
	Repeated int `json:"repeated,omitempty"`
}

// freshness is the share of the runs that didn't just repeat a violation. It counts some further runs without one, because a few repeats
// may be chance.
func (r Repeats) freshness() float64 {
	const priorRuns = 4
	return 1 - float64(r.Repeated)/float64(r.Runs+priorRuns)
}

// minFreshness keeps a feature from being given up, because it may have other bugs, too.
const minFreshness = .1

// Novelty returns what a run with some features is worth. A feature is worth less each time that it is tried, so a short hunt is broad,
// and in a long one the rare and costly things get their turn. A run is also worth less if one of its features has mostly led to findings
// that the hunt already has, because a violation hides the other bugs of its run.
func (s *State) Novelty(features []Feature) (worth float64) {
	fresh := 1.0
	for _, f := range features {
		counted := s.Repeats[f.Name]
		tries := 1 + float64(counted.Runs)/f.Runs
		worth += f.Worth / (tries * tries)
		fresh = min(fresh, counted.freshness())
	}
	return worth * max(minFreshness, fresh*fresh*fresh)
}

// Count adds to the counts of some features.
func (s *State) Count(more Repeats, features ...Feature) {
	if s.Repeats == nil {
		s.Repeats = map[string]Repeats{}
	}
	for _, f := range features {
		had := s.Repeats[f.Name]
		s.Repeats[f.Name] = Repeats{had.Runs + more.Runs, had.Repeated + more.Repeated}
	}
}

// Tried reports whether any run had the feature with a name.
func (s *State) Tried(name string) bool { return s.Repeats[name].Runs > 0 }
