package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/pairedruns"
	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// tellApart gives each run the settings in which the runs of its scenario differ.
func tellApart(runs []listed) {
	all, alike := make([]map[string]string, len(runs)), map[string][]map[string]string{}
	for i, r := range runs {
		all[i] = pairedruns.SettingsOf(r.Path)
		alike[r.Scenario] = append(alike[r.Scenario], all[i])
	}
	varying := map[string][]string{}
	for scenario, settings := range alike {
		varying[scenario] = compare.Varying(settings)
	}
	for i, r := range runs {
		runs[i].Settings = map[string]string{}
		for _, path := range varying[r.Scenario] {
			if value := all[i][path]; value != "" {
				runs[i].Settings[path] = value
			}
		}
	}
}

// brieflySet writes a few short settings in the form of a selector, and counts the others.
func brieflySet(settings map[string]string) string {
	const most, longest = 3, 60
	var terms []string
	for _, path := range slices.Sorted(maps.Keys(settings)) {
		if term := path + "=" + settings[path]; len(terms) < most && (len(term) <= longest || len(settings) == 1) {
			terms = append(terms, summary.Clip(term, 2*longest))
		}
	}
	text := strings.Join(terms, ",")
	if more := len(settings) - len(terms); more > 0 {
		text += fmt.Sprintf(" (%d more in -o json)", more)
	}
	return strings.TrimSpace(text)
}

// comparing returns the command that compares the first cell of a matrix with its neighbor on an axis, or "" if it has none. It only names
// a fixed setting if that excludes earlier runs.
func comparing(cells []scenarios.Cell, root string) string {
	var all []map[string]string
	for _, c := range cells {
		all = append(all, c.Scenario.Settings())
	}
	earlier, _ := store.List(root) // the run reports a store that can't be read
	for _, run := range earlier {
		if len(cells) > 0 && run.Scenario == cells[0].Scenario.Name {
			all = append(all, pairedruns.SettingsOf(run.Path))
		}
	}
	differing := compare.Varying(all)
	side := func(c scenarios.Cell) string {
		settings, text := c.Scenario.Settings(), "name="+c.Scenario.Name
		for _, path := range differing {
			if path != "name" && setByAxis(c, path) {
				text += "," + path + "=" + settings[path]
			}
		}
		return escape.Shell(text)
	}
	for _, c := range cells {
		first := cells[0]
		axes := compare.Varying([]map[string]string{first.Settings, c.Settings})
		neighbor := c.File == first.File && len(axes) == 1
		if !neighbor || runner.Ineffective(c.Scenario)[axes[0]] != "" {
			continue
		}
		if base, other := side(first), side(c); base != other {
			return fmt.Sprintf("%s compare %s %s%s", followup.Invocation(), base, other, followup.StoreOption(root))
		}
	}
	return ""
}

// setByAxis reports whether an axis of a cell sets a field, an item of it, or the section that contains it.
func setByAxis(c scenarios.Cell, path string) bool {
	for axis := range c.Settings {
		if axis == path || strings.HasPrefix(axis, path+"[") || strings.HasPrefix(path, axis+".") {
			return true
		}
	}
	return false
}
