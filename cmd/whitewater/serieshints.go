package main

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// seriesHint points to the right form if a refused flag asks for a baseline or for several runs. Otherwise, it returns "".
func seriesHint(cmd *cobra.Command, err error) string {
	if invalid, ok := errors.AsType[*pflag.InvalidValueError](err); ok {
		if v, ok := invalid.GetFlag().Value.(*overrideValue); ok {
			return axisHint(v.path, invalid.GetValue())
		}
	}
	name, unknown := strings.CutPrefix(err.Error(), "unknown flag: --")
	if !unknown {
		return ""
	}
	inMatrix := cmd.Flags().Lookup("axis") != nil
	field := slices.IndexFunc(runner.Flags, func(f runner.Flag) bool { return f.Name == name })
	switch {
	case name == "save-baseline" || name == "write-baseline":
		return "\n   to save stored runs as a baseline: whitewater compare runs --write-baseline FILE"
	case name == "baseline" || name == "base" && cmd.Name() == "compare":
		return "\n   to compare stored runs with a baseline: whitewater compare FILE runs"
	case inMatrix && name == "repeat":
		return "\n   to repeat each combination, use --seeds"
	case inMatrix && field >= 0:
		return fmt.Sprintf("\n   in a matrix, use --axis %s=VALUE,VALUE", runner.Flags[field].Path)
	}
	return ""
}

// axisHint points to a matrix if a field that takes one value was given a list of valid ones, as in --nodes 5,7.
func axisHint(path, list string) string {
	values := strings.Split(list, ",")
	if len(values) < 2 || new(scenarios.Matrix).SetAxis(path, values, names()) != nil {
		return ""
	}
	return "\n   to compare several values: whitewater matrix run SCENARIO --axis " + escape.Shell(path+"="+list)
}

// isStoreList reports whether the value of --target lists several stores, which would pass for the path of one target file.
func isStoreList(value string) bool {
	_, err := os.Stat(value)
	return err != nil && axisHint("target.name", value) != ""
}
