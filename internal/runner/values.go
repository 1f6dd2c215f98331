package runner

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/findings/accepted"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Apply sets the flag's field. Claims, stages, faults at fixed times, and the server's flags are added to the scenario's.
// With none, a list is emptied instead.
func (f Flag) Apply(s *scenarios.Scenario, text string, names scenarios.Names) error {
	if f.set != nil && (text != "none" || f.Path == "faults.random") { // --nemesis none removes other faults, too
		return f.set(s, text)
	}
	return s.Set(f.Path, text, names)
}

func addArg(s *scenarios.Scenario, text string) error {
	name, value, ok := strings.Cut(strings.TrimLeft(text, "-"), "=")
	if !ok {
		return fmt.Errorf("expected NAME=VALUE, got %q", text)
	}
	args := map[string]string{}
	maps.Copy(args, s.Target.Args)
	args[name] = value
	s.Target.Args = args
	return nil
}

func addSource(s *scenarios.Scenario, path string) error {
	s.Target.From = append(s.Target.From, path)
	return nil
}

// addAccepted adds a file of accepted findings, by a path that also works in a stored scenario. None discards the scenario's own files.
func addAccepted(s *scenarios.Scenario, path string) error {
	if path == accepted.None {
		s.Accepted = nil
		return nil
	}
	s.Accepted = append(s.Accepted, path)
	return resolveAccepted(s)
}

// resolveAccepted checks a scenario's files of accepted findings, and makes their paths absolute.
func resolveAccepted(s *scenarios.Scenario) (err error) {
	s.Accepted = slices.Clone(s.Accepted)
	for i, path := range s.Accepted {
		if path == accepted.Known || path == accepted.None {
			continue
		}
		if _, err := accepted.Load(path); err != nil {
			return err
		}
		if s.Accepted[i], err = filepath.Abs(path); err != nil {
			return err
		}
	}
	return nil
}

func setUpgrades(s *scenarios.Scenario, text string) error {
	s.Target.Upgrades = strings.Split(text, ",")
	if slices.Contains(s.Target.Upgrades, "") {
		return fmt.Errorf("expected builds, separated by commas, got %q", text)
	}
	return nil
}

func setMix(s *scenarios.Scenario, text string) error {
	mix, sum := map[string]int{}, 0
	for part := range strings.SplitSeq(text, ",") {
		kind, number, ok := strings.Cut(part, "=")
		weight, err := strconv.Atoi(number)
		if !ok || err != nil || weight < 0 || weight > 1e6 {
			return fmt.Errorf("expected OPERATION=WEIGHT, separated by commas, got %q", part)
		}
		mix[strings.TrimSpace(kind)] = weight
		sum += weight
	}
	if sum == 0 {
		return fmt.Errorf("%q: at least one weight must be above 0", text)
	}
	s.Load.Mix = mix
	return nil
}

func addStage(s *scenarios.Scenario, text string) error {
	lengthText, rateText, ok := strings.Cut(text, ":")
	if !ok {
		return fmt.Errorf("expected DURATION:RATE, such as 30s:1000/s, got %q", text)
	}
	length, err := units.ParseDuration(lengthText)
	if err != nil {
		return err
	}
	rate, err := units.ParseRate(rateText)
	s.Load.Stages = append(slices.Clone(s.Load.Stages), scenarios.Stage{For: length, Rate: rate})
	return err
}

// setRandomFaults also leaves out all other faults for "none", so that the run is calm. In a scenario that only has a storm, it chooses the
// storm's faults.
func setRandomFaults(s *scenarios.Scenario, text string) error {
	s.Faults.Variants = nil
	switch onlyStorm := len(s.Faults.Storm.Of) > 0 && len(s.Faults.Random) == 0; {
	case text == "none":
		s.Faults.Random, s.Faults.At = nil, nil
		s.Faults.Repeat, s.Faults.Storm = scenarios.Repeat{}, scenarios.Storm{}
	case onlyStorm && text == "all":
		s.Faults.Storm.Of = nemesis.UsualStormNames()
	case onlyStorm:
		return s.Set("faults.storm.of", text, harness.Names())
	case text == "all":
		s.Faults.Random = harness.Names().Faults
	default:
		return s.Set("faults.random", text, harness.Names())
	}
	return nil
}

func addFault(s *scenarios.Scenario, text string) error {
	step, err := nemesis.ParseFaultFlag(text)
	s.Faults.At = append(slices.Clone(s.Faults.At), harness.StepOf(step))
	return err
}

func addClaim(s *scenarios.Scenario, text string) error {
	s.Claims = append(slices.Clone(s.Claims), scenarios.Claim{Expr: text})
	_, err := claims.Parse(text)
	return err
}

func setAbort(s *scenarios.Scenario, text string) error {
	on, err := strconv.ParseBool(text)
	if err != nil {
		return fmt.Errorf("%q must be true or false", text)
	}
	s.Abort.On = when(on, scenarios.Violation)
	return nil
}
