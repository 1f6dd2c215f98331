package scenarios

// Finding turns a scenario into a regression test for one bug. It records what the bug looks like, and how often the scenario failed
// while the store had it. The zero value means an ordinary scenario.
type Finding struct {
	Title string
	// Symptoms are the ways in which the bug has appeared, written as in files of accepted findings: "data: lost-write".
	Symptoms []string
	// Checks are the checks that reported it. A run only counts as free of the bug if they all reached a verdict.
	Checks []string
	// Failures of Runs seeds had the bug. These seeds were drawn after the scenario was chosen, so the rate isn't biased by that choice.
	Failures, Runs int
	// Simulated says that the rate was measured in simulated time.
	Simulated bool
	// Build is a checksum of a store that had the bug: its programs, its target file, and its settings; "" = not known.
	Build string
}

// IsFinding reports whether the scenario is a regression test for a finding.
func (s *Scenario) IsFinding() bool { return len(s.Finding.Symptoms) > 0 }

func findingTable(f *Finding, n Names) object {
	present := len(f.Symptoms) > 0
	return object{
		{"title", "name of the bug in results", optional{text{&f.Title}, f.Title != ""}},
		{"symptoms", "how the bug appears, such as `data: lost-write`; `*` matches any text", optional{textList{&f.Symptoms}, present}},
		{"checks", "checks that must reach a verdict for a run to count as free of the bug; default: all", optional{wordList{&f.Checks, "check", n.Checks}, len(f.Checks) > 0}},
		{"failures", "number of runs that had the bug when the failure rate was measured", optional{integer(&f.Failures), present || f.Failures != 0}},
		{"runs", "number of runs in that measurement, each with a different seed", optional{integer(&f.Runs), present || f.Runs != 0}},
		{"simulated", "the rate was measured in simulated time, so the test is simulated, too", optional{boolean{&f.Simulated}, f.Simulated}},
		{"build", "checksum of a store that had the bug; as long as it matches, the test can't confirm a fix", optional{text{&f.Build}, f.Build != ""}},
	}
}

// checkFinding reports what is wrong with the scenario's finding.
func (s *Scenario) checkFinding(say func(path, format string, args ...any)) {
	const maxRuns = 1_000_000
	f := &s.Finding
	described := f.Title != "" || len(f.Checks) > 0 || f.Failures != 0 || f.Runs != 0 || f.Simulated || f.Build != ""
	switch {
	case !s.IsFinding() && described:
		say("finding", "needs finding.symptoms, such as [\"data: lost-write\"]")
	case f.Runs < 0 || f.Runs > maxRuns:
		say("finding.runs", "expected 0 to %d, got %d", maxRuns, f.Runs)
	case f.Failures < 0 || f.Failures > f.Runs:
		say("finding.failures", "expected 0 to finding.runs (%d), got %d", f.Runs, f.Failures)
	case s.IsFinding() && len(s.Accepted) > 0:
		say("accepted", "can't be used with a finding's file, whose bug would then look fixed")
	case s.IsFinding() && s.Expect == Violation:
		say("expect", "can't be violation in a finding's file, which passes when the bug is gone")
	}
}
