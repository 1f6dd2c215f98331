package main

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/cluster/etcd/releases"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/clocks"
	"github.com/whitewater-kv/whitewater/internal/netns"
	"github.com/whitewater-kv/whitewater/internal/procs"
	"github.com/whitewater-kv/whitewater/internal/units"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// override is a flag that sets a field of the scenario. It takes what the file would, and refuses what it would.
type override struct {
	flag, short, path string
	doc               string // in place of the field's
	alias             string // another name for it, as other tools call it
}

// targetFlags choose and configure the system under test.
var targetFlags = []override{
	{flag: "target", path: "target.name"},
	{flag: "binary", path: "target.binary"},
	{flag: "etcd", path: "target.etcd"},
	{flag: "upgrades", path: "target.upgrades", doc: "etcd releases to upgrade to, separated by commas; the scenario's upgrades are adapted to them"},
	{flag: "from", path: "target.from", doc: "start from a snapshot (plain, zip, gzip, zlib, or LZW), or from the data directories of all voting members; the originals are only read"},
	{flag: "reveal", path: "target.reveal", doc: "allow keys and values of --from in the run's directory: whole logs, the output of commands, and the members' data"},
	{flag: "nodes", path: "target.nodes"},
	{flag: "tls", path: "target.tls"},
	{flag: "auth-token", path: "target.auth-token"},
	{flag: "heartbeat-interval", path: "target.heartbeat-interval"},
	{flag: "election-timeout", path: "target.election-timeout"},
	{flag: "snapshot-count", path: "target.snapshot-count"},
	{flag: "vary", path: "target.vary"},
	{flag: "unsafe-no-fsync", path: "target.unsafe-no-fsync"},
	{flag: "assertions", path: "target.assertions"},
	{flag: "node-arg", path: "target.args", doc: "extra server flag, NAME=VALUE; may be repeated"},
	{flag: "client", path: "target.client"},
	{flag: "front", path: "target.front"},
	{flag: "net", path: "target.net"},
	{flag: "direct", path: "target.direct"},
}

// loadFlags say what the clients do.
var loadFlags = []override{
	{flag: "workload", short: "w", path: "load.workload"},
	{flag: "mix", path: "load.mix", doc: "relative weights of the operation types: read=60,write=30,cas=10"},
	{flag: "rate", short: "r", path: "load.rate"},
	{flag: "stage", path: "load.stages", doc: "change of the rate during the measured load: 30s:1000/s changes it evenly to 1000/s within 30 s; may be repeated"},
	{flag: "arrival", path: "load.arrival"},
	{flag: "clients", path: "load.clients", alias: "concurrency"},
	{flag: "conns", path: "load.conns"},
	{flag: "duration", path: "load.duration", alias: "time-limit"},
	{flag: "warmup", path: "load.warmup"},
	{flag: "total", path: "load.total", doc: "measure exactly this many operations; the run is unknown if --duration ends it first"},
	{flag: "timeout", path: "load.timeout"},
	{flag: "consistency", path: "load.consistency"},
	{flag: "judge", path: "load.judge"},
	{flag: "level", path: "load.level"},
	{flag: "live-keys", path: "load.keys.live"},
	{flag: "ops-per-key", path: "load.keys.ops-per-key"},
	{flag: "key-size", path: "load.keys.key-size"},
	{flag: "val-size", path: "load.keys.val-size"},
	{flag: "key-space-size", path: "load.keys.key-space"},
	{flag: "sequential-keys", path: "load.keys.sequential"},
	{flag: "fill", path: "load.fill"},
	{flag: "fill-sizes", path: "load.fill-sizes"},
	{flag: "fill-versions", path: "load.fill-versions"},
	{flag: "ttl", path: "load.ttl"},
	{flag: "hold", path: "load.hold"},
	{flag: "limit", path: "load.limit"},
	{flag: "watchers", path: "load.watchers"},
}

// faultFlags say what breaks.
var faultFlags = []override{
	{flag: "nemesis", path: "faults.random", doc: "faults to choose from at random, separated by commas; or none, or all"},
	{flag: "nemesis-interval", path: "faults.interval"},
	{flag: "nemesis-hold", path: "faults.hold"},
	{flag: "fault", path: "faults.at", doc: "fault at a fixed time: kill:leader@20s+4s kills the leader after 20 s, for 4 s; " +
		"delay:n2,n3:35ms..55ms@5s+10s has its own members and amount; run@20s+1m=COMMAND runs a command; may be repeated"},
	{flag: "file-system", path: "target.file-system"},
}

// abortFlags say what ends the load early.
var abortFlags = []override{
	{flag: "stop-on-violation", path: "abort.on", doc: "check during the run, and stop the load at the first violation"},
	{flag: "stop-grace", path: "abort.grace"},
}

// judgeFlags say what the run is judged by.
var judgeFlags = []override{
	{flag: "seed", path: "seed"},
	{flag: "expect", path: "expect"},
	{flag: "checks", path: "checks", doc: "checks to run, separated by commas; default: all"},
	{flag: "checker-timeout", path: "checker.timeout"},
	{flag: "checker-memory", path: "checker.memory"},
	{flag: "evidence", path: "checker.evidence"},
	{flag: "power-cuts", path: "checker.power-cuts"},
	{flag: "strict", path: "checker.strict"},
	{flag: "lifetimes", path: "checker.lifetimes"},
	{flag: "claim", path: "claims", doc: "claim to judge, such as 'read.p99{quiet} < 25ms', in addition to the scenario's; may be repeated"},
	{flag: "stop-on-missed-claim", path: "abort.claims"},
}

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

// add gives the flags to a command.
func (o *overrides) add(cmd *cobra.Command, list ...override) {
	o.cmd = cmd
	for _, f := range list {
		form, doc := scenarios.Describe(f.path)
		if f.doc != "" {
			doc = f.doc
		}
		if f.path == "abort.on" {
			form = "true or false" // the one word that the field may be is the flag's name
		}
		if list, ok := map[string]string{"target.upgrades": "releases", "target.from": "path"}[f.path]; ok {
			form = list
		}
		v := &overrideValue{o: o, flag: f.flag, path: f.path, form: form}
		flag := cmd.Flags().VarPF(v, f.flag, f.short, doc)
		if form == "true or false" {
			flag.NoOptDefVal = "true"
		}
		if f.alias != "" {
			cmd.Flags().VarPF(&overrideValue{o: o, flag: f.alias, path: f.path, form: form, seconds: f.alias == "time-limit"}, f.alias, "", "the same as --"+f.flag).Hidden = true
		}
		o.complete(cmd, f)
	}
}

// complete offers the words that a flag may be, where they are known.
func (o *overrides) complete(cmd *cobra.Command, f override) {
	words := map[string][]string{
		"target.name": o.names.Targets, "load.workload": o.names.Workloads, "faults.random": append([]string{"none", "all"}, o.names.Faults...),
		"checks": o.names.Checks, "expect": {scenarios.Pass, scenarios.Violation}, "load.arrival": {"poisson", "constant"},
		"load.consistency": {"l", "s"}, "load.judge": {"linearizable", "serializable"},
	}[f.path]
	if words != nil {
		must(cmd.RegisterFlagCompletionFunc(f.flag, cobra.FixedCompletions(words, cobra.ShellCompDirectiveNoFileComp)))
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
	if slices.Contains([]string{"load.workload", "load.mix", "checks", "faults.random", "target.upgrades"}, v.path) { // a repeated flag adds names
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
	case "target.args":
		name, value, ok := strings.Cut(strings.TrimLeft(text, "-"), "=")
		if !ok {
			return fmt.Errorf("expected NAME=VALUE, got %q", text)
		}
		s.Target.Args = maps.Clone(s.Target.Args)
		if s.Target.Args == nil {
			s.Target.Args = map[string]string{}
		}
		s.Target.Args[name] = value
		return nil
	case "target.upgrades":
		s.Target.Upgrades = strings.Split(text, ",")
		for _, release := range s.Target.Upgrades {
			if _, err := releases.Parse(release); err != nil {
				return err
			}
		}
		return nil
	case "load.mix":
		return setMix(s, text)
	case "abort.on":
		is, err := strconv.ParseBool(text)
		if err != nil {
			return fmt.Errorf("%q must be true or false", text)
		}
		s.Abort.On = map[bool]string{true: scenarios.Violation}[is]
		return nil
	case "faults.at":
		step, err := nemesis.ParseFaultFlag(text)
		s.Faults.At = append(slices.Clone(s.Faults.At), harness.StepOf(step))
		return err
	case "load.stages":
		stage, err := parseStage(text)
		s.Load.Stages = append(slices.Clone(s.Load.Stages), stage)
		return err
	case "claims":
		if v.o.differences != nil {
			*v.o.differences = append(*v.o.differences, text)
			return nil
		}
		s.Claims = append(slices.Clone(s.Claims), scenarios.Claim{Expr: text})
		_, err := parseClaims(s.Claims[len(s.Claims)-1:])
		return err
	case "faults.random":
		return v.nemesis(s, text)
	}
	return s.Set(v.path, text, v.o.names)
}

// nemesis sets the kinds of random faults; none also leaves out the file's exact ones, so that a run is calm.
func (v *overrideValue) nemesis(s *scenarios.Scenario, text string) error {
	v.o.left = nil // what a target file left out of the faults that are replaced here doesn't matter
	switch text {
	case "none":
		s.Faults.Random, s.Faults.At = nil, nil
		return nil
	case "all":
		s.Faults.Random = slices.DeleteFunc(slices.Clone(v.o.names.Faults), func(fault string) bool { return impossible(fault) != nil })
		return nil
	}
	return s.Set(v.path, text, v.o.names)
}

// impossible returns why no run on this machine can have the fault, or nil.
func impossible(fault string) error {
	f, err := nemesis.Find(fault)
	switch {
	case err == nil && f.Needs(nemesis.Clocks):
		return clocks.Supported()
	case err == nil && f.Needs(nemesis.Limits):
		return procs.CanLimit()
	case err == nil && f.Needs(nemesis.Packets):
		return netns.CanTunnel()
	}
	return err
}

func parseStage(text string) (stage scenarios.Stage, err error) {
	length, target, ok := strings.Cut(text, ":")
	if !ok {
		return stage, fmt.Errorf("expected DURATION:RATE, such as 30s:1000/s, got %q", text)
	}
	if stage.For, err = units.ParseDuration(length); err != nil {
		return stage, err
	}
	stage.Rate, err = units.ParseRate(target)
	return stage, err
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

// defaultStore is where runs are kept unless a call says otherwise.
const defaultStore = "runs"

// storeFlag adds the flag that says where runs are kept.
func storeFlag(cmd *cobra.Command) *string {
	return cmd.Flags().String("store", defaultStore, "directory with the stored runs")
}
