package main

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

// One golden file lists all commands, flags, and excuses, so that each addition shows in review.
func TestSurface(t *testing.T) {
	const golden = "testdata/surface.txt"
	commands, flags := commandsAndFlags(newRoot(&app{}))
	var excuses []string
	for _, e := range excuse.All {
		excuses = append(excuses, e.Name)
	}
	section := func(title string, lines []string) string {
		slices.Sort(lines)
		return fmt.Sprintf("# %d %s\n%s\n", len(lines), title, strings.Join(lines, "\n"))
	}
	want := section("commands", commands) + "\n" + section("flags", flags) + "\n" + section("excuses", excuses)
	if have, _ := os.ReadFile(golden); string(have) == want { // a missing file is out of date
		return
	}
	if !tier.Updating() {
		t.Fatalf("%s is not up to date; run this test with WHITEWATER_UPDATE=1, and check that no command or flag is gone", golden)
	}
	if err := os.WriteFile(golden, []byte(want), 0o644); err != nil {
		t.Fatal(err)
	}
}

// commandsAndFlags returns a line for each command, and one for each flag with the commands that declare it. Hidden ones count, too.
func commandsAndFlags(root *cobra.Command) (commands, flags []string) {
	declaredBy := map[string][]string{}
	var add func(*cobra.Command)
	add = func(cmd *cobra.Command) {
		commands = append(commands, cmd.CommandPath())
		cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
			name := "--" + f.Name
			if f.Shorthand != "" {
				name += ", -" + f.Shorthand
			}
			declaredBy[name] = append(declaredBy[name], strings.TrimPrefix(cmd.CommandPath(), root.Name()+" "))
		})
		for _, sub := range cmd.Commands() {
			add(sub)
		}
	}
	add(root)
	for _, name := range slices.Sorted(maps.Keys(declaredBy)) {
		flags = append(flags, name+": "+strings.Join(declaredBy[name], ", "))
	}
	return commands, flags
}
