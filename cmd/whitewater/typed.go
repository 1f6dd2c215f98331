package main

import (
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// argument is a flag with its value, as it was typed.
type argument struct{ flag, value string }

// typedFlags returns the flags of a command line in their order, even if some of them are unknown or have invalid values.
func typedFlags(cmd *cobra.Command, args []string) (all []argument) {
	lenient := pflag.NewFlagSet("", pflag.ContinueOnError)
	lenient.SetOutput(io.Discard)
	lenient.ParseErrorsAllowlist.UnknownFlags = true
	cmd.InitDefaultHelpFlag()
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		lenient.VarPF(&word{}, f.Name, f.Shorthand, "").NoOptDefVal = f.NoOptDefVal
	})
	_ = lenient.ParseAll(args, func(f *pflag.Flag, value string) error { // the command reports what is wrong
		all = append(all, argument{f.Name, value})
		return nil
	})
	return all
}

// complete refuses what a variable that isn't set leaves of a command line: an empty value, or a flag in the place of a value. Taking the
// default instead would test something other than what was meant.
func complete(cmd *cobra.Command, flags []argument, args []string) error {
	for _, a := range flags {
		if strings.TrimSpace(a.value) == "" {
			return usagef("--%s is empty: give it a value, or omit it\n   see: %s --help", a.flag, cmd.CommandPath())
		}
		long, short := strings.TrimPrefix(a.value, "--"), strings.TrimPrefix(a.value, "-")
		if long != a.value && cmd.Flags().Lookup(long) != nil || len(a.value) == 2 && len(short) == 1 && cmd.Flags().ShorthandLookup(short) != nil {
			return usagef("--%s has no value: it is followed by %s", a.flag, a.value)
		}
	}
	if commandName(cmd) == "bench" && len(args) > 0 && args[0] == "txn-mixed" {
		return nil // it ignores its arguments, and etcd's own scripts give it an empty one
	}
	if at := slices.IndexFunc(args, func(arg string) bool { return strings.TrimSpace(arg) == "" }); at >= 0 && !cmd.DisableFlagParsing {
		return usagef("argument %d is empty\n   see: %s --help", at+1, cmd.CommandPath())
	}
	return nil
}

// The annotations of flags.
const (
	fromVariable = "from a variable" // the environment has set it
	unavailable  = "unavailable"     // its value is the reason
)

// typed reports whether a flag is on the command line. A variable is set for all commands, so it may be of no use to some of them.
func typed(cmd *cobra.Command, name string) bool {
	f := cmd.Flags().Lookup(name)
	return f != nil && f.Changed && f.Annotations[fromVariable] == nil
}

// refuse returns an error if one of some flags is on the command line, and doesn't just spell out its default. why follows the flag's name.
func refuse(cmd *cobra.Command, why string, flags ...string) error {
	for _, name := range flags {
		if typed(cmd, name) && !hasDefault(cmd.Flags().Lookup(name)) {
			return usagef("--%s %s", name, why)
		}
	}
	return nil
}

// hasDefault reports whether a flag that was set has its default value.
func hasDefault(f *pflag.Flag) bool {
	if v, ok := f.Value.(*overrideValue); ok {
		return !v.differs
	}
	return f.DefValue != "" && f.Value.String() == f.DefValue
}

// withhold hides flags that a command shares with others but has no use for, and has them refused with the reason.
func withhold(cmd *cobra.Command, why string, flags ...string) {
	for _, name := range flags {
		must(cmd.Flags().MarkHidden(name))
		must(cmd.Flags().SetAnnotation(name, unavailable, []string{why}))
	}
}

// available returns an error if the command line has a flag that its command withholds.
func available(cmd *cobra.Command, flags []argument) error {
	for _, a := range flags {
		if why := cmd.Flags().Lookup(a.flag).Annotations[unavailable]; why != nil {
			return usagef("--%s is not available for %s; %s", a.flag, commandName(cmd), why[0])
		}
	}
	return nil
}

// commandName is what follows the program's name: "matrix run".
func commandName(cmd *cobra.Command) string {
	return strings.TrimPrefix(cmd.CommandPath(), cmd.Root().Name()+" ")
}
