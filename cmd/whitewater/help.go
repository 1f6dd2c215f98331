package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
)

// group is a heading in help, with the names of the commands or flags below it.
type group struct {
	title string
	names string // separated by spaces, in the order in which they are shown
}

var commandGroups = []group{
	{"Test and measure", "run hunt bench claims matrix replay check"},
	{"Look at results", "ls show serve report compare export prune"},
	{"Set up", "doctor list scenario cluster cleanup completion version help"},
	{"For store developers", "target etcd bisect shrink specimens selftest"},
}

// firstFlags are the flags that people need first, by command.
var firstFlags = map[string]string{
	"run":   "duration rate nodes nemesis fault etcd binary target seed junit",
	"hunt":  "budget runs etcd binary target base workload nemesis seed simulate",
	"bench": "rate duration claim find-max clients nodes etcd endpoints target junit",
}

// flagGroups has every flag of the commands with many. A test checks that none is missing.
var flagGroups = []group{
	{"Load", namesOf(runner.LoadFlags, without(runner.BenchFlags, "prefix")) + "watchers-per-stream watched-key-total load generators"},
	{"Faults", namesOf(runner.FaultFlags)},
	{"Cluster", namesOf(runner.ClusterFlags) + "maelstrom simulate settings hosts kube namespace image pods"},
	{"An existing cluster", "endpoints prefix allow-writes quota cacert cert key insecure-skip-tls-verify user password password-file"},
	{"Checks", namesOf(without(runner.CheckFlags, "seed"), runner.AbortFlags) + "no-claims find-max stream allow"},
	{"Several runs", "seed repeat runs parallel until-fail budget corpus programs base same-answers tolerance"},
	{"Output", "store keep open verbose quiet progress output color json junit markdown html bench metrics-file metrics-addr no-github"},
}

func namesOf(lists ...[]runner.Flag) (names string) {
	for _, f := range slices.Concat(lists...) {
		names += f.Name + " "
	}
	return names
}

// manyFlags is how many flags a command needs for its help to have headings.
const manyFlags = 20

// helpColumns is the width at which the descriptions of flags are wrapped.
const helpColumns = 120

// brief reports whether help should fit on a screen: that of "run --help" does, and "help run" has the rest.
func brief(cmd *cobra.Command) bool {
	return firstFlags[commandName(cmd)] != "" && cmd.Flags().Changed("help")
}

func writeHelp(cmd *cobra.Command, _ []string) {
	description := cmp.Or(cmd.Long, cmd.Short)
	if brief(cmd) {
		description, _, _ = strings.Cut(description, "\n\n")
	}
	fmt.Fprintf(cmd.OutOrStdout(), "%s\n\n%s", description, cmd.UsageString())
}

// writeUsage writes the part of a command's help that follows its description.
func writeUsage(cmd *cobra.Command) error {
	out := cmd.OutOrStderr()
	fmt.Fprint(out, "Usage:\n  ")
	if cmd.HasAvailableSubCommands() {
		fmt.Fprintln(out, cmd.CommandPath(), "COMMAND")
	} else {
		fmt.Fprintln(out, cmd.UseLine())
	}
	if cmd.HasExample() {
		fmt.Fprintf(out, "\nExamples:\n%s\n", cmd.Example)
	}
	writeCommands(out, cmd)
	for _, section := range flagSections(cmd) {
		fmt.Fprintf(out, "\n%s:\n%s", section.title, section.flags.FlagUsagesWrapped(helpColumns))
		if brief(cmd) {
			fmt.Fprintln(out)
			if cmd.Name() != "hunt" { // a hunt generates its scenarios
				fmt.Fprintln(out, `Defaults come from the scenario: see "whitewater scenario show NAME --resolved".`)
			}
			fmt.Fprintf(out, "\"whitewater help %s\" has the details, and all other flags.\n", cmd.Name())
			break
		}
	}
	if !cmd.HasParent() {
		fmt.Fprint(out, "\n\"whitewater COMMAND --help\" describes a command, and \"whitewater help flags\" lists all flags.\n")
	}
	return nil
}

func writeCommands(out io.Writer, cmd *cobra.Command) {
	byName := map[string]*cobra.Command{}
	var all []string
	for _, sub := range cmd.Commands() {
		if sub.IsAvailableCommand() || sub.Name() == "help" {
			byName[sub.Name()], all = sub, append(all, sub.Name())
		}
	}
	if len(all) == 0 {
		return
	}
	groups := []group{{"Commands", strings.Join(all, " ")}}
	if !cmd.HasParent() {
		groups = commandGroups
	}
	for _, g := range groups {
		fmt.Fprintf(out, "\n%s:\n", g.title)
		for name := range strings.FieldsSeq(g.names) {
			fmt.Fprintf(out, "  %-11s %s\n", name, byName[name].Short)
		}
	}
}

// flagSection is a heading in a command's help, with its flags.
type flagSection struct {
	title string
	flags *pflag.FlagSet
}

// flagSections puts each flag of a command under one heading.
func flagSections(cmd *cobra.Command) (sections []flagSection) {
	var left []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden && f.Name != "help" {
			left = append(left, f.Name)
		}
	})
	groups := []group{{"Flags", strings.Join(left, " ")}}
	if first, ok := firstFlags[cmd.Name()]; ok && cmd.Parent() == cmd.Root() {
		groups = slices.Concat([]group{{"Common flags", first}}, flagGroups, []group{{"Other flags", groups[0].names}})
	} else if len(left) > manyFlags {
		groups = append([]group{{"Flags", ungrouped(left)}}, flagGroups...)
	}
	for _, g := range groups {
		set := pflag.NewFlagSet(g.title, pflag.ContinueOnError)
		set.SortFlags = false
		for name := range strings.FieldsSeq(g.names) {
			if at := slices.Index(left, name); at >= 0 {
				left = slices.Delete(left, at, at+1)
				f := *cmd.Flags().Lookup(name)
				f.Usage = strings.ReplaceAll(f.Usage, "`", `"`) // pflag would take a word in back quotes for the flag's type
				if f.DefValue == "[]" || f.DefValue == "0s" {   // there is none
					f.DefValue = ""
				}
				f.Value = namedValue{f.Value, flagPlaceholder(&f)}
				set.AddFlag(&f)
			}
		}
		if set.HasFlags() {
			sections = append(sections, flagSection{g.title, set})
		}
	}
	return sections
}

// namedValue is a flag's value with the placeholder that help shows for it.
type namedValue struct {
	pflag.Value
	placeholder string
}

func (v namedValue) Type() string { return v.placeholder }

// stringFlags lists the flags that take a string, by placeholder. A test checks that none is missing.
var stringFlags = map[string]string{
	"file":       "accepted bench cacert cert file hosts html json junit key markdown metrics-file password-file write-baseline",
	"directory":  "corpus store",
	"path":       "binary",
	"version":    "bad etcd good",
	"revision":   "base",
	"address":    "addr metrics-addr",
	"name":       "image level member namespace user",
	"name|file":  "from",
	"command":    "client",
	"context":    "kube",
	"claim":      "claim",
	"password":   "password",
	"prefix":     "prefix",
	"percentage": "tolerance",
	"value":      "initial",
	"time|op":    "stop-at",
	"FIELD=A,B":  "axis",
	"N/TOTAL":    "shard",
}

// listPlaceholders has the placeholders of the list flags whose items aren't names.
var listPlaceholders = map[string]string{"endpoints": "addresses", "etcd": "versions"}

// flagPlaceholder returns the word that stands for a flag's value in help.
func flagPlaceholder(f *pflag.Flag) string {
	switch kind := f.Value.Type(); kind {
	case "string", "stringArray", "text":
		for word, names := range stringFlags {
			if slices.Contains(strings.Fields(names), f.Name) {
				return word
			}
		}
		return "text"
	case "stringSlice":
		return cmp.Or(listPlaceholders[f.Name], "names")
	case "uint16", "uint32", "uint64":
		return "int"
	default:
		return kind
	}
}

// ungrouped returns those of some flags that no group has: the ones that are special to a command.
func ungrouped(flags []string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(flags), func(name string) bool {
		return slices.ContainsFunc(flagGroups, func(g group) bool { return slices.Contains(strings.Fields(g.names), name) })
	}), " ")
}

// nameArguments makes every command say which arguments it takes when it gets too few or too many.
func nameArguments(cmd *cobra.Command) {
	for _, sub := range cmd.Commands() {
		nameArguments(sub)
	}
	_, wanted, takesSome := strings.Cut(cmd.Use, " ")
	count := cmd.Args
	if !takesSome || count == nil {
		return
	}
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		if count(cmd, args) == nil {
			return nil
		}
		name := commandName(cmd)
		if len(args) == 0 {
			return usagef("%s needs %s\n   see: %s --help", name, wanted, cmd.CommandPath())
		}
		return usagef("%s takes %s, but got %q\n   see: %s --help", name, wanted, args, cmd.CommandPath())
	}
}

// flagsTopic is the page of "help flags": every flag of every command, once.
func flagsTopic(root *cobra.Command) *cobra.Command {
	topic := &cobra.Command{Use: "flags", Short: "All flags, with the environment variable for each"}
	topic.SetHelpFunc(func(cmd *cobra.Command, _ []string) {
		out := cmd.OutOrStdout()
		fmt.Fprint(out, "A flag overrides its environment variable, and both override the scenario.\n\n")
		all := pflag.NewFlagSet("all", pflag.ContinueOnError)
		visit(root, func(cmd *cobra.Command) {
			cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
				if f.Hidden || f.Name == "help" || f.Name == "version" {
					return
				}
				if all.Lookup(f.Name) == nil {
					all.AddFlag(f)
				}
			})
		})
		var rows [][]string
		all.VisitAll(func(f *pflag.Flag) {
			name := "--" + f.Name
			if f.Shorthand != "" {
				name += ", -" + f.Shorthand
			}
			rows = append(rows, []string{name, variable(f.Name), f.Usage})
		})
		fmt.Fprint(out, layout.Columns(rows))
	})
	return topic
}
