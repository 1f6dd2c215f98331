package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/scenarios"
)

// axisFlags are the flags that add axes to a matrix, or make one without a file.
type axisFlags struct {
	cmd   *cobra.Command
	etcd  *[]string
	axes  *[]string
	seeds *int
}

func addAxes(cmd *cobra.Command) *axisFlags {
	f := &axisFlags{
		cmd:   cmd,
		etcd:  cmd.Flags().StringSlice("etcd", nil, "etcd releases to compare, like --axis target.etcd=…"),
		axes:  cmd.Flags().StringArray("axis", nil, "vary a field, such as target.nodes=3,5 or faults.random=none,kill; may be repeated"),
		seeds: cmd.Flags().Int("seeds", 0, "number of runs of each combination; default: the file's seeds, or 1"),
	}
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		if f.hasAxes() {
			return nil
		}
		return cobra.MinimumNArgs(1)(cmd, args)
	}
	return f
}

func (f *axisFlags) hasAxes() bool { return len(*f.etcd)+len(*f.axes) > 0 }

// read returns the matrix of a file or of the named scenarios, with the flags applied.
func (f *axisFlags) read(args []string) (*scenarios.Matrix, error) {
	m, err := f.base(args)
	if err != nil {
		return nil, err
	}
	if len(*f.etcd) > 0 {
		if err := setReleases(m, *f.etcd); err != nil {
			return nil, err
		}
	}
	var paths []string
	for _, axis := range *f.axes {
		path, list, _ := strings.Cut(axis, "=")
		if list == "" {
			return nil, fmt.Errorf("--axis %s: expected FIELD=VALUE,VALUE, such as target.nodes=3,5", axis)
		}
		if slices.Contains(paths, path) || path == "target.etcd" && len(*f.etcd) > 0 {
			return nil, fmt.Errorf("--axis %s: another flag already sets %s; list all values in one flag", axis, path)
		}
		paths = append(paths, path)
		if err := m.SetAxis(path, strings.Split(list, ","), names()); err != nil {
			return nil, fmt.Errorf("--axis %s: %w", axis, err)
		}
	}
	if f.cmd.Flags().Changed("seeds") {
		const maxSeeds = 1000
		if *f.seeds < 1 || *f.seeds > maxSeeds {
			return nil, fmt.Errorf("--seeds %d: expected 1 to %d", *f.seeds, maxSeeds)
		}
		m.Seeds = nil
		for n := range uint64(*f.seeds) {
			m.Seeds = append(m.Seeds, n+1)
		}
	}
	return m, nil
}

// matrixField matches the fields that tell an invalid matrix file from a scenario file.
var matrixField = regexp.MustCompile(`(?m)^(scenarios|axes|seeds|include|exclude|budget):`)

// base returns the matrix that the arguments name. In one made of scenarios, all cells get the same seed, and so the same requests.
func (f *axisFlags) base(args []string) (*scenarios.Matrix, error) {
	for _, arg := range args {
		data, err := scenarios.ReadFile(arg)
		if err != nil { // it may be the name of a built-in scenario
			continue
		}
		m, err := scenarios.ParseMatrix(arg, data, names())
		if err != nil && !matrixField.Match(data) {
			continue
		}
		if len(args) > 1 {
			return nil, fmt.Errorf("%s is a matrix file, so it must be the only argument; list further scenarios in that file", arg)
		}
		return m, err
	}
	if len(args) == 0 {
		args = []string{scenarios.DefaultName}
	}
	return &scenarios.Matrix{Version: scenarios.Version, Scenarios: args, Seeds: []uint64{1}}, nil
}

func setReleases(m *scenarios.Matrix, etcd []string) error {
	versions, _, err := parseReleases(etcd)
	if err != nil {
		return err
	}
	var values []string
	for _, v := range versions {
		values = append(values, string(v))
	}
	if err := m.SetAxis("target.etcd", values, names()); err != nil {
		return fmt.Errorf("--etcd: %w", err)
	}
	return nil
}

// title names the matrix in its result.
func (f *axisFlags) title(args []string) string {
	switch {
	case len(args) > 0:
		return strings.Join(args, " ")
	case len(*f.etcd) > 0:
		return "releases"
	}
	return scenarios.DefaultName
}
