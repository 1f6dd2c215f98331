package main

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
)

// shownTests is the length of the list of the slowest tests.
const shownTests = 20

// timing is the elapsed time of a test in one pass.
type timing struct {
	test
	pass    string
	seconds float64
}

// printSlowest prints the slowest tests of some passes. Each pass is named after its file.
func printSlowest(out io.Writer, paths []string) error {
	var all []timing
	for _, path := range paths {
		results, err := readPass(path)
		if err != nil {
			return err
		}
		all = append(all, timings(results, strings.TrimSuffix(filepath.Base(path), ".json"))...)
	}
	slices.SortFunc(all, func(a, b timing) int {
		return cmp.Or(cmp.Compare(b.seconds, a.seconds), strings.Compare(a.String(), b.String()))
	})
	for _, t := range all[:min(len(all), shownTests)] {
		fmt.Fprintf(out, "%6.1f s  %-5s  %s\n", t.seconds, t.pass, strings.TrimPrefix(t.String(), modulePrefix))
	}
	return nil
}

const modulePrefix = "github.com/whitewater-kv/whitewater/"

// timings leaves out a test if one of its subtests has taken most of its time, so that the list doesn't show the same work twice.
func timings(results pass, name string) (all []timing) {
	explained := map[test]bool{}
	for t, r := range results {
		for parent, exists := t.parent(); exists; parent, exists = parent.parent() {
			explained[parent] = explained[parent] || r.seconds > results[parent].seconds/2
		}
	}
	for t, r := range results {
		if !explained[t] {
			all = append(all, timing{t, name, r.seconds})
		}
	}
	return all
}
