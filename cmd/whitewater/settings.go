package main

import (
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/internal/reporting/listing"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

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
			all = append(all, listing.SettingsOf(run.Path))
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
