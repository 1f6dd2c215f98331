package main

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/units"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// overrides are the flags of one command that change its scenario, in the order in which they were given.
type overrides struct {
	cmd       *cobra.Command
	simulated bool // the scenario will be

	names scenarios.Names
	// A target file is applied first, but after target.net, which decides what is possible with it. random comes before the others,
	// wherever they stood: "none" leaves out the file's faults, never a flag's.
	target, random, set []func(*scenarios.Scenario) error
	from                []string                  // the paths of --from
	left                []string                  // what a target file left out of the scenario
	late                []string                  // what no longer fits the scenario that flags have changed
	ineffective         []string                  // fields and variables that have no effect
	given               map[string]string         // the flags that were given, by the paths of their fields
	adapt               func(*scenarios.Scenario) // the command's own changes, after those of flags; nil = none
	differences         *[]string                 // takes the claims of flags if they compare two builds; nil = the scenario does
}

func newOverrides(names scenarios.Names) *overrides {
	return &overrides{names: names, given: map[string]string{}}
}

// override names a flag that a command takes, with a description of its own.
type override struct{ flag, short, path, doc string }

// add gives some flags to a command.
func (o *overrides) add(cmd *cobra.Command, list ...override) {
	for _, own := range list {
		f := runner.FlagOf(own.path)
		f.Doc = cmp.Or(own.doc, f.Doc)
		o.addAll(cmd, []runner.Flag{f})
	}
}

// addAll gives lists of flags to a command.
func (o *overrides) addAll(cmd *cobra.Command, lists ...[]runner.Flag) {
	o.cmd = cmd
	for _, f := range slices.Concat(lists...) {
		if f.Name == "" {
			continue
		}
		form, doc := scenarios.Describe(f.Path)
		value := &overrideValue{o: o, flag: f.Name, path: f.Path, form: cmp.Or(f.Form, form)}
		flag := cmd.Flags().VarPF(value, f.Name, f.Short, cmp.Or(f.Doc, doc))
		if value.Type() == "bool" {
			flag.NoOptDefVal = "true"
		}
		if f.Alias != "" {
			alias := &overrideValue{o: o, flag: f.Alias, path: f.Path, form: form, seconds: f.Alias == "time-limit"}
			cmd.Flags().VarPF(alias, f.Alias, "", "the same as --"+f.Name).Hidden = true
		}
		o.complete(cmd, f)
	}
}

// without returns a list of flags without some of them.
func without(list []runner.Flag, names ...string) []runner.Flag {
	return slices.DeleteFunc(slices.Clone(list), func(f runner.Flag) bool { return slices.Contains(names, f.Name) })
}

var hasFaults, impossible = runner.HasFaults, runner.ImpossibleHere

// complete offers the words that a flag may be, where they are known.
func (o *overrides) complete(cmd *cobra.Command, f runner.Flag) {
	words := map[string][]string{
		"target.name": o.names.Targets, "load.workload": o.names.Workloads, "faults.random": append([]string{"none", "all"}, o.names.Faults...),
		"checks": o.names.Checks, "expect": {scenarios.Pass, scenarios.Violation}, "load.arrival": {"poisson", "constant"},
		"load.consistency": {"l", "s"}, "load.judge": {"linearizable", "serializable"},
	}[f.Path]
	if words != nil {
		must(cmd.RegisterFlagCompletionFunc(f.Name, cobra.FixedCompletions(words, cobra.ShellCompDirectiveNoFileComp)))
	}
}

// scenario is the named scenario with the flags applied, valid as a whole; "" is the default settings alone. With
// noClaims, only the claims of flags count.
func (o *overrides) scenario(name string, noClaims bool) (*scenarios.Scenario, error) {
	s := scenarios.Default()
	if name != "" {
		var err error
		if s, err = load(name); err != nil {
			return nil, err
		}
	}
	if noClaims {
		s.Claims = nil
	}
	planned, own, ownWorkloads := slices.Clone(s.Faults.At), s.Target, slices.Clone(s.Load.Workloads)
	var file *scenarios.Scenario
	if name != "" && !builtIn(name) {
		file = new(*s)
	}
	if o.has("target.etcd") || o.has("target.binary") { // either takes the place of the scenario's server
		s.Target.Etcd, s.Target.Binary = "", ""
	}
	if err := o.apply(s); err != nil {
		return nil, err
	}
	if o.adapt != nil {
		o.adapt(s)
	}
	if o.has("load.total") && s.Load.Total > 0 && !o.has("load.duration") && !hasFaults(s) && len(s.Load.Stages) == 0 && !o.simulated {
		s.Load.Duration = 0
	}
	if o.simulated && scenarios.IsTargetFile(s.Target.Name) {
		store, _ := scenarios.LoadTarget(s.Target.Name, vetting(o.names)) // storeOf reports an error
		harness.Separate(s, store)
	}
	o.dropLate(s, planned)
	if !slices.Equal(ownWorkloads, s.Load.Workloads) {
		if notes := dropForeignMixes(&s.Load, o.has); file != nil {
			o.late = append(o.late, notes...)
		}
	}
	if err := o.followData(s, own); err != nil {
		return nil, err
	}
	if !slices.Equal(own.Upgrades, s.Target.Upgrades) {
		o.fitUpgrades(s)
	}
	if err := errors.Join(s.Validate(o.names), checkNames(s)); err != nil {
		return nil, usage(err)
	}
	_, err := storeOf(s)
	if err == nil {
		o.ineffective, err = o.idle(s, file)
	}
	return s, err
}

// has reports whether a flag or its variable sets the field with a path.
func (o *overrides) has(path string) bool {
	_, given := o.given[path]
	return given
}

// dropLate leaves out the scenario's own faults that no longer fit into a load that a flag has shortened, if any fault is left.
func (o *overrides) dropLate(s *scenarios.Scenario, planned []scenarios.Step) {
	var kept []scenarios.Step
	var late []string
	for _, step := range s.Faults.At {
		if step.T+step.For > s.Load.Duration && slices.Contains(planned, step) {
			late = append(late, step.String())
		} else {
			kept = append(kept, step)
		}
	}
	if o.late = nil; len(late) > 0 && len(kept) > 0 {
		s.Faults.At = kept
		o.late = []string{fmt.Sprintf("left out, because the load ends after %s: %s", units.FormatDuration(s.Load.Duration), strings.Join(late, ", "))}
	}
}

// fitUpgrades adapts the scenario's upgrades and downgrades to other releases than its own.
func (o *overrides) fitUpgrades(s *scenarios.Scenario) {
	var left []string
	for _, step := range s.FitUpgrades() {
		left = append(left, step.String())
	}
	if len(left) > 0 {
		o.late = append(o.late, "left out, because there is no release to go to: "+strings.Join(left, ", "))
	}
}

// apply sets what the flags say.
func (o *overrides) apply(s *scenarios.Scenario) error {
	for _, set := range slices.Concat(o.target, o.random, o.set) {
		if err := set(s); err != nil {
			return usage(err)
		}
	}
	return nil
}

// limitsOf returns the checks' limits that a command's flags set, or else the default ones.
func limitsOf(cmd *cobra.Command) checker.Limits {
	s := scenarios.Default()
	if flag := cmd.Flags().Lookup("checker-timeout"); flag != nil {
		if v, ok := flag.Value.(*overrideValue); ok {
			_ = v.o.apply(s) // the command reports an error when it applies the flags itself
		}
	}
	return harness.LimitsOf(s)
}

// overrideValue is the value of a flag that sets a field.
type overrideValue struct {
	o                *overrides
	flag, path, form string
	list             string // the names so far, if the field is a list of names
	seconds          bool   // bare numbers are seconds
}

func (v *overrideValue) String() string { return "" }

func (v *overrideValue) Type() string {
	return strings.ReplaceAll(strings.ReplaceAll(v.form, " or ", "|"), "true|false", "bool")
}

// Set tries the value on a scenario of its own, so that what is wrong with it is said as a wrong flag, and keeps it.
func (v *overrideValue) Set(text string) error {
	if strings.TrimSpace(text) == "" {
		return errors.New("it is empty: give the flag a value, or leave it out")
	}
	v.o.given[v.path] = v.flag
	if v.path == "target.from" {
		v.o.from = append(v.o.from, text)
		return nil
	}
	if runner.FlagOf(v.path).List {
		if whole := []string{"", "none", "all"}; !slices.Contains(whole, v.list) && !slices.Contains(whole, text) {
			text = v.list + "," + text
		}
		v.list = text
	}
	if v.seconds {
		var s units.Seconds
		if err := s.Set(text); err != nil {
			return err
		}
		text = s.String()
	}
	set := func(s *scenarios.Scenario) error { return v.apply(s, text) }
	if err := set(scenarios.Default()); err != nil && !v.mayCompare(text) {
		return err
	}
	switch v.path {
	case "target.name":
		v.o.target = append(v.o.target, set)
	case "target.net":
		v.o.target = slices.Insert(v.o.target, 0, set)
	case "faults.random":
		v.o.random = append(v.o.random, set)
	default:
		v.o.set = append(v.o.set, set)
	}
	return nil
}

// apply sets the field. Flags that may be repeated are in addition to what the file says: claims, exact faults, the
// server's flags.
func (v *overrideValue) apply(s *scenarios.Scenario, text string) error {
	switch v.path {
	case "target.name":
		if scenarios.IsTargetFile(text) {
			store, err := scenarios.LoadTarget(text, vetting(v.o.names))
			if err == nil && v.o.simulated {
				harness.Separate(s, store)
			}
			if err == nil {
				v.o.left, err = harness.Retarget(s, text, store)
			}
			return err
		}
	case "claims":
		if v.o.differences != nil {
			*v.o.differences = append(*v.o.differences, text)
			return nil
		}
	case "faults.random":
		v.o.left = nil // what a target file left out of the faults that are replaced here doesn't matter
	}
	return runner.FlagOf(v.path).Apply(s, text, v.o.names)
}

// defaultStore is where runs are kept unless a call says otherwise.
const defaultStore = "runs"

// storeFlag adds the flag that says where runs are kept.
func storeFlag(cmd *cobra.Command) *string {
	return cmd.Flags().String("store", defaultStore, "directory with the stored runs")
}
