package runner

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/search/regression"
	"github.com/whitewater-kv/whitewater/internal/search/settings"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// IsFindingDirectory reports whether the name of a scenario is that of a directory, whose files are then findings.
func IsFindingDirectory(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.IsDir() && !BuiltIn(name)
}

// Finding is a finding's file with what its caller asks for.
type Finding struct {
	File    string
	Written *scenarios.Scenario // as Load returns it

	OwnBuild  bool  // the caller has chosen the build to test
	OwnNet    bool  // the caller has set target.net, so no fallback drops it
	Simulated *bool // the kind of time that the caller has chosen; nil = the recorded one, if this machine has it
}

// CheckFunc checks a finding's file with its caller's changes, in one kind of time. adapt must be the last of those changes.
type CheckFunc func(simulated bool, adapt func(*scenarios.Scenario)) (*Checked, error)

// Test returns the finding's regression test. If this machine can't run it as it was recorded, the test falls back to the first other mode
// that has all of its faults. The last call of check is the one for that mode.
func (f *Finding) Test(check CheckFunc) (*regression.Test, error) {
	if !f.Written.IsFinding() {
		return nil, failure.Usagef("%s: finding: needs finding.symptoms, such as [\"data: lost-write\"]", f.File)
	}
	if err := regression.CheckCheckout(f.Written, f.File); err != nil && !f.OwnBuild {
		return nil, failure.Usage(err)
	}
	modes := f.modes()
	test, obstacle := f.testIn(modes[0], check)
	if !blamesMachine(obstacle) {
		return test, obstacle
	}
	var rejected []string
	for _, mode := range modes[1:] {
		test, err := f.testIn(mode, check)
		if err == nil {
			test.FallbackMode, test.FallbackReason = mode.String(), inOneLine(obstacle)
			return test, nil
		}
		if errors.Is(err, failure.ErrInterrupted) {
			return nil, err
		}
		if !mode.dropsNet { // the same mode with target.net has given the reason
			rejected = append(rejected, fmt.Sprintf("\n   %s can't fall back to %s: %v", f.File, mode, err))
		}
	}
	return nil, fmt.Errorf("%w%s", obstacle, strings.Join(rejected, ""))
}

// findingMode is one way to run a finding.
type findingMode struct {
	simulated bool
	dropsNet  bool // members share this machine's network, although the file has target.net
}

// modes lists the ways that the caller allows, from the most to the least similar to the recorded one.
func (f *Finding) modes() (modes []findingMode) {
	times := []bool{f.Written.Finding.Simulated, !f.Written.Finding.Simulated}
	if f.Simulated != nil {
		times = []bool{*f.Simulated}
	}
	for _, simulated := range times {
		modes = append(modes, findingMode{simulated: simulated})
		if !simulated && f.Written.Target.Net && !f.OwnNet {
			modes = append(modes, findingMode{dropsNet: true})
		}
	}
	return modes
}

// testIn returns the test in one mode, or why that mode can't run the whole scenario.
func (f *Finding) testIn(mode findingMode, check CheckFunc) (*regression.Test, error) {
	checked, err := check(mode.simulated, mode.adapt)
	if err != nil {
		return nil, err
	}
	s := checked.Scenario
	if lacking := capability.Lines(checked.Untested.Entries()); len(lacking) > 0 { // what is left of the scenario may well pass with the bug
		return nil, failure.Environment(fmt.Errorf("%s can't run on this machine, which lacks %s", f.File, strings.Join(lacking, "; ")))
	}
	if changed := regression.Altered(f.Written, s); changed != "" {
		return nil, failure.Usagef("%s: your settings change its %s, so its failure rate no longer applies; "+
			"remove the finding field from a copy to run it as an ordinary scenario", f.File, changed)
	}
	// Without target.net, traffic between members bypasses the proxies. That changes its timing, and how a dead peer appears.
	if mode.dropsNet && s.Target.Nodes > 1 {
		s.Finding.Failures, s.Finding.Runs = 0, 0
	}
	return &regression.Test{Name: f.File, Scenario: s, Simulated: mode.simulated, OtherSettings: !sameSettings(f.Written.Target, s.Target)}, nil
}

// sameSettings reports whether two targets give their servers the same settings.
func sameSettings(a, b scenarios.Target) bool {
	same := func(a, b settings.Setting) bool { return a.String() == b.String() }
	return slices.EqualFunc(settings.Changed(a, &profile.Profile{}), settings.Changed(b, &profile.Profile{}), same)
}

// adapt fits a scenario to the mode.
func (m findingMode) adapt(s *scenarios.Scenario) {
	if m.simulated != s.Finding.Simulated {
		s.Claims = nil // a regression test ignores them, but some only work in one kind of time
	}
	if m.dropsNet {
		s.Target.Net = false
	}
}

func (m findingMode) String() string {
	switch {
	case m.simulated:
		return "simulated time"
	case m.dropsNet:
		return "real time without target.net"
	}
	return "real time"
}

// inOneLine returns the reason for a fallback.
func inOneLine(obstacle error) string {
	if refusal, refused := errors.AsType[*refusal](obstacle); refused {
		return "this machine lacks " + strings.Join(capability.Lines(refusal.Gaps.Entries()), " · ")
	}
	return strings.Join(strings.Fields(obstacle.Error()), " ")
}

// blamesMachine reports whether an error says that this machine is in the way, and not the file or its caller.
func blamesMachine(err error) bool {
	if refusal, refused := errors.AsType[*refusal](err); refused && refusal.Gaps.Inconclusive() { // a failed probe is no reason to test less
		return false
	}
	coded, ok := errors.AsType[*campaign.Error](err)
	return ok && coded.Exit == reports.ExitEnvironment
}
