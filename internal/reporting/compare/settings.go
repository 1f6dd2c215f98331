package compare

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
)

// Varying returns the paths of the fields that don't have the same value in all settings, sorted. Settings that are nil don't count.
func Varying(all []map[string]string) []string {
	all = slices.DeleteFunc(slices.Clone(all), func(settings map[string]string) bool { return settings == nil })
	varies := map[string]bool{}
	for _, settings := range all {
		for _, either := range []map[string]string{settings, all[0]} {
			for path := range either {
				if settings[path] != all[0][path] {
					varies[path] = true
				}
			}
		}
	}
	return slices.Sorted(maps.Keys(varies))
}

// otherSettings names the fields in which the scenarios of the sides differ, and those in which the runs of one side do. If the sides
// are different stores, it adds what makes that unfair.
func otherSettings(base, other []Run) (all []string) {
	before, after := settingsOf(base), settingsOf(other)
	varying := func(settings []map[string]string) []string { // these two have warnings of their own
		return slices.DeleteFunc(Varying(settings), func(path string) bool { return path == "name" || path == "target.nodes" })
	}
	var between []string
	for _, path := range varying(slices.Concat(before, after)) {
		if a, b := valuesOf(before, path), valuesOf(after, path); a != b && len(before) > 0 && len(after) > 0 {
			between = append(between, fmt.Sprintf("%s (%s against %s)", path, verdict.ClipLine(a, 200), verdict.ClipLine(b, 200)))
		}
	}
	if len(between) > 0 {
		all = append(all, "the sides differ in "+list(between))
	}
	if mixed := varying(before); len(mixed) > 0 {
		all = append(all, "the base runs differ among themselves in "+list(mixed))
	}
	if mixed := varying(after); len(mixed) > 0 {
		all = append(all, "the new runs differ among themselves in "+list(mixed))
	}
	return append(all, unfairness(slices.Concat(base, other))...)
}

// settingsOf returns the settings of the runs that have some.
func settingsOf(runs []Run) (all []map[string]string) {
	for _, r := range runs {
		if r.Settings != nil {
			all = append(all, r.Settings)
		}
	}
	return all
}

// valuesOf lists the values of a field.
func valuesOf(all []map[string]string, path string) string {
	value := func(settings map[string]string) string { return cmp.Or(settings[path], "not set") }
	return strings.Join(distinct.Sorted(all, value), " or ")
}
