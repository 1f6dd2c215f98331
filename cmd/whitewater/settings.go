package main

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/reports/compare"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// settingsOf returns the settings of the scenario of a stored run; nil = it has none that this version can read.
func settingsOf(folder string) map[string]string {
	data, err := os.ReadFile(filepath.Join(folder, harness.ScenarioFile))
	if err != nil {
		return nil
	}
	s, err := scenarios.Parse(harness.ScenarioFile, data, scenarios.Names{})
	if err != nil {
		return nil
	}
	return s.Settings()
}

// selector matches the start of FIELD=VALUE,FIELD=VALUE.
var selector = regexp.MustCompile(`^[a-z][a-z.-]*=`)

// selected returns the judged runs of a store that have all settings of a selector, the oldest first.
func selected(root, ref string) ([]string, error) {
	folders, err := stored(root)
	if err != nil {
		return nil, err
	}
	settings := map[string]map[string]string{}
	for _, folder := range folders {
		settings[folder] = settingsOf(folder)
	}
	for _, term := range termsOf(ref) {
		path, value, _ := strings.Cut(term, "=")
		spellings, s := []string{value}, scenarios.Default()
		invalid := s.Set(path, value, scenarios.Names{})
		if usual, ok := s.Settings()[path]; ok && invalid == nil {
			spellings = append(spellings, usual) // 1000ms is stored as 1s
		}
		others := map[string]bool{}
		folders = slices.DeleteFunc(folders, func(folder string) bool {
			has := settings[folder][path]
			others[cmp.Or(has, "not set")] = true
			return settings[folder] == nil || !slices.Contains(spellings, has)
		})
		switch {
		case !isField(path):
			return nil, usagef("%s: %w", ref, invalid)
		case len(folders) == 0:
			return nil, usagef("no run in %s has %s; values of %s: %s", root, ref, path, summary.Clip(strings.Join(slices.Sorted(maps.Keys(others)), "; "), 300))
		}
	}
	return folders, nil
}

// termsOf splits a selector at the commas that a field follows. Other commas belong to values.
func termsOf(ref string) (terms []string) {
	for i, part := range strings.Split(ref, ",") {
		path, _, assigns := strings.Cut(part, "=")
		if i == 0 || assigns && (isField(path) || strings.Contains(path, ".")) {
			terms = append(terms, part)
		} else {
			terms[len(terms)-1] += "," + part
		}
	}
	return terms
}

// isField reports whether scenarios have a field with this path.
func isField(path string) bool {
	err := scenarios.Default().Set(path, "", scenarios.Names{})
	return err == nil || !strings.HasPrefix(err.Error(), "unknown field")
}

// tellApart gives each run the settings in which the runs of its scenario differ.
func tellApart(runs []listed) {
	all, alike := make([]map[string]string, len(runs)), map[string][]map[string]string{}
	for i, r := range runs {
		all[i] = settingsOf(r.Path)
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

// comparing returns the command that compares the first cell of a matrix with its neighbor on an axis, or "" if it has none.
func comparing(cells []scenarios.Cell, root string) string {
	side := func(c scenarios.Cell) string {
		settings, text := c.Scenario.Settings(), "name="+c.Scenario.Name
		for _, path := range slices.Sorted(maps.Keys(c.Settings)) {
			if value, ok := settings[path]; path != "name" && (ok || path != "seed" && path != "doc") {
				text += "," + path + "=" + value
			}
		}
		return quoted(text)
	}
	for _, c := range cells {
		first := cells[0]
		axes := compare.Varying([]map[string]string{first.Settings, c.Settings})
		neighbor := c.File == first.File && len(axes) == 1
		if neighbor && runner.Ineffective(c.Scenario)[axes[0]] == "" && side(c) != side(first) {
			return fmt.Sprintf("%s compare %s %s%s", invocation(), side(first), side(c), storeOption(root))
		}
	}
	return ""
}
