package main

import (
	"cmp"
	"errors"
	"os"
	"reflect"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// overrides are the flags of one command that change its scenario.
type overrides struct {
	unnamed     bool // the command was given no scenario, and runs the default one
	search      bool // the scenario is the base of a hunt
	cmd         *cobra.Command
	names       scenarios.Names
	changes     []runner.Change                   // in the order in which they were given, with the names of their flags
	set         []func(*scenarios.Scenario) error // the command's own changes, before those of flags
	adapt       func(*scenarios.Scenario)         // and after them; nil = none
	differences *[]string                         // takes the claims of flags if they compare two builds; nil = the scenario does
}

func newOverrides(names scenarios.Names) *overrides {
	return &overrides{names: names}
}

// add gives some flags to a command, by their names, each with a description of its own or "".
func (o *overrides) add(cmd *cobra.Command, docs map[string]string) {
	for _, f := range runner.Flags {
		if doc, wanted := docs[f.Name]; wanted {
			f.Doc = cmp.Or(doc, f.Doc)
			o.addAll(cmd, []runner.Flag{f})
		}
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
		if f.Path == "target.name" {
			node := &overrideValue{o: o, flag: "maelstrom", path: f.Path, form: "command", prefix: scenarios.MaelstromPrefix}
			cmd.Flags().Var(node, node.flag, "Maelstrom lin-kv node to test, such as ./node; it is only killed if --nemesis or --fault requests that")
		}
		o.complete(cmd, f)
	}
}

// without returns a list of flags without some of them.
func without(list []runner.Flag, names ...string) []runner.Flag {
	return slices.DeleteFunc(slices.Clone(list), func(f runner.Flag) bool { return slices.Contains(names, f.Name) })
}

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

// request asks for the named scenario with the flags applied. With noClaims, only the claims of flags count.
func (o *overrides) request(name string, noClaims bool) runner.Request {
	req := runner.Request{Name: name, Default: o.unnamed, NoClaims: noClaims, Presets: o.set, Adapt: o.adapt, Search: o.search}
	for _, c := range o.changes {
		switch {
		case c.Path == "claims" && o.differences != nil:
			*o.differences = append(*o.differences, c.Value)
			continue
		case o.cmd != nil && typed(o.cmd, c.Name):
			c.Name = "--" + c.Name
		default:
			c.Origin, c.Name = runner.FromVariable, variable(c.Name)
		}
		req.Changes = append(req.Changes, c)
	}
	return req
}

// has reports whether a flag or its variable sets the field with a path.
func (o *overrides) has(path string) bool {
	return slices.ContainsFunc(o.changes, func(c runner.Change) bool { return c.Path == path })
}

// apply gives the flags to the scenario of a stored run, or of a history.
func (o *overrides) apply(s *scenarios.Scenario, noClaims bool) error {
	return newRunner().Apply(new(o.request("", noClaims)), s)
}

// limitsOf returns the checks' limits that a command's flags set, or else the default ones.
func limitsOf(cmd *cobra.Command) checker.Limits {
	s := scenarios.Default()
	if flag := cmd.Flags().Lookup("checker-timeout"); flag != nil {
		if v, ok := flag.Value.(*overrideValue); ok {
			_ = v.o.apply(s, false) // the command reports an error when it applies the flags itself
		}
	}
	return harness.LimitsOf(s)
}

// overrideValue is the value of a flag that sets a field.
type overrideValue struct {
	o                *overrides
	flag, path, form string
	list             string // the names so far, if the field is a list of names
	prefix           string // comes before the value in the field
	differs          bool   // it was set to something other than the default
}

func (v *overrideValue) String() string { return "" }

func (v *overrideValue) Type() string {
	return strings.ReplaceAll(strings.ReplaceAll(v.form, " or ", "|"), "true|false", "bool")
}

// Set tries the value on a scenario of its own, so that what is wrong with it is said as a wrong flag, and keeps it.
func (v *overrideValue) Set(text string) error {
	if strings.TrimSpace(text) == "" {
		return errors.New("it is empty: give the flag a value, or omit it")
	}
	if v.path == "target.name" && v.setByOtherFlag(v.path) {
		return errors.New("--target and --maelstrom can't be used together")
	}
	if v.flag == "target" && isStoreList(text) {
		return errors.New("a run tests one store")
	}
	if v.path == "load.mix" && v.setByOtherFlag(v.path) {
		return runner.ErrTwoMixes
	}
	if v.path == "load.rate" && strings.Contains(text, "=") {
		var err error
		if text, err = v.addNamedRates(text); err != nil {
			return err
		}
	}
	text = v.prefix + text
	if runner.FlagOf(v.path).List {
		if whole := []string{"", "none", "all"}; !slices.Contains(whole, v.list) && !slices.Contains(whole, text) {
			text = v.list + "," + text
		}
		v.list = text
	}
	tried := scenarios.Default()
	err := runner.FlagOf(v.path).Apply(tried, text, v.o.names)
	if err != nil && !v.mayCompare(text) {
		return err
	}
	v.differs = v.differs || err != nil || !reflect.DeepEqual(tried, scenarios.Default())
	v.o.changes = append(v.o.changes, runner.Change{Path: v.path, Value: text, Name: v.flag})
	return nil
}

// setByOtherFlag reports whether another flag has set the field with a path.
func (v *overrideValue) setByOtherFlag(path string) bool {
	return slices.ContainsFunc(v.o.changes, func(c runner.Change) bool { return c.Path == path && c.Name != v.flag })
}

// storeFlag adds the flag that says where runs are kept.
func storeFlag(cmd *cobra.Command) *string {
	return cmd.Flags().String("store", followup.DefaultStore, "directory in which runs are stored")
}

// splitFolders separates the arguments that are further folders of --from, as in `--from copies/*`, from the others.
func (o *overrides) splitFolders(args []string) (folders, rest []string) {
	for _, arg := range args {
		if info, err := os.Stat(arg); o.has("target.from") && err == nil && info.IsDir() {
			folders = append(folders, arg)
		} else {
			rest = append(rest, arg)
		}
	}
	return folders, rest
}
