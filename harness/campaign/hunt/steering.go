package hunt

import (
	"fmt"

	"github.com/whitewater-kv/whitewater/scenarios"
)

// Repeats counts the runs that had some feature, and those of them that only showed a violation which the hunt already had.
type Repeats struct {
	Runs     int `json:"runs"`
	Repeated int `json:"repeated,omitempty"`
}

// featuresOf names the parts of a scenario that a bug may need.
func featuresOf(s *scenarios.Scenario) []string {
	features := []string{fmt.Sprint(s.Target.Nodes, " members")}
	for _, step := range s.Faults.At {
		features = append(features, step.Do)
	}
	for _, name := range s.Load.Workloads {
		features = append(features, "workload "+name)
	}
	for operation := range s.Load.Mix {
		features = append(features, "operation "+operation)
	}
	return union(features)
}

// countRepeats counts a run for each of its features.
func (s *State) countRepeats(scenario *scenarios.Scenario, repeated bool) {
	if s.Repeats == nil {
		s.Repeats = map[string]Repeats{}
	}
	for _, name := range featuresOf(scenario) {
		r := s.Repeats[name]
		if r.Runs++; repeated {
			r.Repeated++
		}
		s.Repeats[name] = r
	}
}

// promise returns the chance with which a drawn scenario should be run. It is low if one of its features mostly leads to violations that the
// hunt already has, because those hide other bugs. It is never zero, because that feature may have other bugs, too.
func (s *State) promise(scenario *scenarios.Scenario) float64 {
	const doubt, least = 4, .1 // as if every feature had some runs without a violation
	worst := 0.0
	for _, name := range featuresOf(scenario) {
		worst = max(worst, float64(s.Repeats[name].Repeated)/float64(s.Repeats[name].Runs+doubt))
	}
	return max(least, (1-worst)*(1-worst)*(1-worst))
}

// dropExamples ends the strikes that repeat the run with some seed, because one of them has only shown what the hunt already had. The others
// have the same load and settings, and would mostly do the same. Their activities go on with the next run that has them.
func (s *State) dropExamples(seed uint64) {
	for _, a := range s.Activities {
		if a.example != nil && a.example.scenario.Seed == seed {
			a.example = nil
		}
	}
}
