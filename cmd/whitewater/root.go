package main

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/whitewater-kv/whitewater/scenarios"
)

const start = `Whitewater tests and benchmarks Raft key-value clusters, such as etcd, while it injects faults.

  whitewater run                      test 3 etcd members that are killed, paused, and partitioned; takes a minute
  whitewater run calm --nodes 5       another scenario and cluster size;  see: whitewater list scenarios
  whitewater bench --rate 2000/s --claim 'read.p99 < 25ms'   measure without faults
  whitewater claims                   test what etcd's documentation claims
  whitewater check latest             check a stored run again;  see also: whitewater ls, show, serve
  whitewater cluster up               start a cluster to experiment with
  whitewater doctor                   check whether this machine is ready for runs

  whitewater help                     all commands;  whitewater help flags: all flags
`

func newRoot(a *app) *cobra.Command {
	root := &cobra.Command{
		Use:               "whitewater",
		Version:           release,
		Short:             "Test and benchmark Raft key-value clusters, such as etcd, under faults",
		SilenceUsage:      true,
		SilenceErrors:     true,
		CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true},
		Args:              cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			_, err := fmt.Fprint(a.out, start)
			return err
		},
		PersistentPreRunE: func(cmd *cobra.Command, args []string) error {
			return cmp.Or(complete(cmd, a.flags, args), available(cmd, a.flags), fromEnvironment(cmd.Flags(), a.getenv), sensible(cmd),
				checkReportPaths(cmd))
		},
	}
	root.SetVersionTemplate(program() + "\n")
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		return usagef("%s%s\n   see: %s --help", plainly(err), cmp.Or(seriesHint(cmd, err), meantFlag(cmd, err)), cmd.CommandPath())
	})
	root.AddCommand(commands(a)...)
	root.AddCommand(flagsTopic(root))
	root.SetHelpFunc(writeHelp)
	root.SetUsageFunc(writeUsage)
	root.InitDefaultHelpCmd()
	strict(root)
	nameArguments(root)
	settle(root)
	return root
}

// strict lets no command take a word that means nothing to it, and then succeed: a call that was mistyped must not pass.
func strict(cmd *cobra.Command) {
	for _, sub := range cmd.Commands() {
		strict(sub)
	}
	switch {
	case cmd.Name() == "help":
		help := cmd.Run
		cmd.Run, cmd.RunE = nil, func(cmd *cobra.Command, args []string) error {
			found, rest, err := cmd.Root().Find(args)
			if err != nil {
				return err
			}
			if len(rest) > 0 {
				return noCommand(found, rest[0])
			}
			help(cmd, args)
			return nil
		}
	case cmd.HasSubCommands() && cmd.RunE == nil:
		cmd.RunE = func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return noCommand(cmd, args[0])
			}
			return cmd.Help()
		}
	}
}

// numberError is what package strconv says of a value that it cannot read.
var numberError = regexp.MustCompile(`strconv\.Parse(\w+): parsing ("(?:[^"\\]|\\.)*"): (invalid syntax|value out of range)`)

// plainly is a flag's error without the names of Go's functions.
func plainly(err error) string {
	return numberError.ReplaceAllStringFunc(err.Error(), func(text string) string {
		m := numberError.FindStringSubmatch(text)
		switch {
		case m[1] == "Bool":
			return "expected true or false"
		case m[3] == "value out of range":
			return m[2] + " is too large"
		}
		return m[2] + " is not a whole number"
	})
}

// meantFlag suggests a flag for one that does not exist.
func meantFlag(cmd *cobra.Command, err error) string {
	name, unknown := strings.CutPrefix(err.Error(), "unknown flag: --")
	if !unknown {
		return ""
	}
	var known []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			known = append(known, f.Name)
		}
	})
	if near := scenarios.Nearest(name, known); near != "" {
		return fmt.Sprintf(" (did you mean --%s?)", near)
	}
	return ""
}

// variable is the environment's name of a flag.
func variable(flag string) string {
	return "WHITEWATER_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// fromEnvironment sets the flags that the command line did not, from variables of the environment.
func fromEnvironment(flags *pflag.FlagSet, getenv func(string) string) (err error) {
	flags.VisitAll(func(f *pflag.Flag) {
		value := getenv(variable(f.Name))
		if f.Changed || value == "" || f.Name == "help" || f.Name == "version" || f.Annotations[unavailable] != nil || err != nil {
			return
		}
		if bad := f.Value.Set(value); bad != nil {
			err = usagef("%s=%s: %s", variable(f.Name), value, plainly(bad))
		}
		f.Changed = true
		must(flags.SetAnnotation(f.Name, fromVariable, []string{value}))
	})
	return err
}

// visit calls f for every command that a person may call.
func visit(cmd *cobra.Command, f func(*cobra.Command)) {
	f(cmd)
	for _, sub := range cmd.Commands() {
		if sub.IsAvailableCommand() {
			visit(sub, f)
		}
	}
}

// sensible refuses what a flag's type allows but makes no sense.
func sensible(cmd *cobra.Command) error {
	flags := cmd.Flags()
	is := func(name, value string) bool { return typed(cmd, name) && flags.Lookup(name).Value.String() == value }
	if is("quiet", "true") && typed(cmd, "progress") && !is("progress", "none") {
		return usagef("--progress cannot be used with --quiet, which shows no progress")
	}
	if typed(cmd, "password") && typed(cmd, "password-file") {
		return usagef("--password cannot be used with --password-file")
	}
	if user := flags.Lookup("user"); user != nil && strings.Contains(user.Value.String(), ":") {
		if err := refuse(cmd, "cannot be used with --user NAME:PASSWORD", "password", "password-file"); err != nil {
			return err
		}
	}
	for _, name := range []string{"budget", "keep", "younger", "attempts"} {
		if f := flags.Lookup(name); f != nil && strings.HasPrefix(f.Value.String(), "-") {
			return usagef("--%s %s: cannot be negative", name, f.Value)
		}
	}
	return nil
}
