package listing

import (
	"io/fs"
	"maps"
	"os"
	"regexp"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// SettingsOf returns the settings of the scenario of a stored run; nil = it has none that this version can read.
func SettingsOf(folder string) map[string]string { return parseSettings(scenarioIn(os.DirFS(folder))) }

// scenarioIn returns the text of a run's scenario without its seed, which is not a setting; "" = there is none.
func scenarioIn(files fs.FS) string {
	data, err := fs.ReadFile(files, harness.ScenarioFile)
	if err != nil {
		return ""
	}
	if seed := seedLine.FindIndex(data); seed != nil {
		data = slices.Delete(data, seed[0]+1, seed[1])
	}
	return string(data)
}

var seedLine = regexp.MustCompile(`\nseed: \d+\n`)

func parseSettings(scenario string) map[string]string {
	if scenario == "" {
		return nil
	}
	s, err := scenarios.Parse(harness.ScenarioFile, []byte(scenario), scenarios.Names{})
	if err != nil {
		return nil
	}
	return s.Settings()
}

// settingsOf is SettingsOf, but parses a scenario only once. Most runs differ from an earlier one in nothing but their seed.
func (d *Directory) settingsOf(folder string) map[string]string {
	scenario := scenarioIn(os.DirFS(folder))
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.settings == nil {
		d.settings = map[string]map[string]string{}
	}
	if _, parsed := d.settings[scenario]; !parsed {
		d.settings[scenario] = parseSettings(scenario)
	}
	return d.settings[scenario]
}

// tellApart gives each run the settings in which the runs of its scenario differ.
func tellApart(runs []Run) {
	alike := map[string][]map[string]string{}
	for _, r := range runs {
		alike[r.Scenario] = append(alike[r.Scenario], r.read.settings())
	}
	varying := map[string][]string{}
	for scenario, settings := range alike {
		varying[scenario] = compare.Varying(settings)
	}
	for i, r := range runs {
		runs[i].Settings = map[string]string{}
		for _, path := range varying[r.Scenario] {
			if value := r.read.settings()[path]; value != "" {
				runs[i].Settings[path] = value
			}
		}
	}
}

// Terms writes settings as FIELD=VALUE. It returns at most so many short ones for a run's row in a list, and the others.
func Terms(settings map[string]string, most int) (brief, others []string) {
	const longest = 60
	for _, path := range slices.Sorted(maps.Keys(settings)) {
		if term := path + "=" + settings[path]; len(brief) < most && (len(term) <= longest || len(settings) == 1) {
			brief = append(brief, verdict.ClipLine(term, 2*longest))
		} else {
			others = append(others, term)
		}
	}
	return brief, others
}
