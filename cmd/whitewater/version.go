package main

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/internal/machine/platform"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// release is the version of the program; a build may add its commit.
const release = "0.8.0"

// program is the program's name and version, for reports.
func program() string { return "whitewater " + release }

// later reports whether a version such as 0.10.2 comes after another. What is not a number counts as 0.
func later(version, than string) bool {
	numbers := func(version string) (parts []int) {
		version, _, _ = strings.Cut(version, "-")
		for part := range strings.SplitSeq(version, ".") {
			n, _ := strconv.Atoi(part)
			parts = append(parts, n)
		}
		return parts
	}
	return slices.Compare(numbers(version), numbers(than)) > 0
}

func builds() followup.Build {
	b := followup.Build{
		Whitewater: release, Go: runtime.Version(), Platform: platform.Name + "/" + runtime.GOARCH,
		Etcd: member.Version(), Scenario: scenarios.Version,
	}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return b
	}
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			b.Commit = s.Value
		case "vcs.modified":
			b.Modified = s.Value == "true"
		}
	}
	for _, dep := range info.Deps {
		if strings.HasSuffix(dep.Path, "/porcupine") {
			b.Porcupine = strings.TrimPrefix(dep.Version, "v")
		}
	}
	return b
}

func versionCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{Use: "version", Short: "Print the versions of whitewater and its main parts", Args: cobra.NoArgs}
	format := wordFlag(cmd, "output", "o", "output format", "text", "json")
	cmd.RunE = func(*cobra.Command, []string) error {
		b := builds()
		if format.value == "json" {
			return layout.JSON(a.out, b)
		}
		rows := [][]string{{"whitewater", b.Whitewater}, {"etcd", b.Etcd + " (built in)"}, {"porcupine", b.Porcupine}, {"go", b.Go + " " + b.Platform}}
		if b.Commit != "" {
			rows = append(rows, []string{"commit", b.Commit + map[bool]string{true: " and changes"}[b.Modified]})
		}
		fmt.Fprint(a.out, layout.Columns(rows))
		return nil
	}
	return cmd
}

func completionCommand(a *app) *cobra.Command {
	shells := []string{"bash", "zsh", "fish", "powershell"}
	return &cobra.Command{
		Use:       "completion bash|zsh|fish|powershell",
		Short:     "Print a shell completion script",
		Long:      "Print a shell completion script. For bash: source <(whitewater completion bash)",
		Args:      cobra.MatchAll(cobra.ExactArgs(1), cobra.OnlyValidArgs),
		ValidArgs: shells,
		RunE: func(cmd *cobra.Command, args []string) error {
			root := cmd.Root()
			switch args[0] {
			case "bash":
				return root.GenBashCompletionV2(a.out, true)
			case "zsh":
				return root.GenZshCompletion(a.out)
			case "fish":
				return root.GenFishCompletion(a.out, true)
			}
			return root.GenPowerShellCompletionWithDesc(a.out)
		},
	}
}
