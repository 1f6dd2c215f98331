package pairedruns

import (
	"cmp"
	"errors"
	"maps"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/internal/reporting/listing"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// selector matches the start of FIELD=VALUE,FIELD=VALUE.
var selector = regexp.MustCompile(`^[a-z][a-z.-]*=`)

// selected returns the judged runs of a store that have all settings of a selector, the oldest first. They are from the latest experiment
// that has any, because an earlier one may have tested another build.
func selected(root, ref string) ([]string, error) {
	folders, err := stored(root)
	if err != nil {
		return nil, err
	}
	settings := map[string]map[string]string{}
	for _, folder := range folders {
		settings[folder] = listing.SettingsOf(folder)
	}
	for _, term := range termsOf(ref) {
		path, value, _ := strings.Cut(term, "=")
		spellings, s := []string{value}, scenarios.Default()
		invalid := s.Set(path, value, scenarios.Names{})
		if usual, stored := s.Settings()[path]; invalid == nil && (stored || reflect.DeepEqual(s, scenarios.Default())) {
			spellings = append(spellings, usual) // 1000ms is stored as 1s, and a default such as none may not be stored
		}
		others := map[string]bool{}
		folders = slices.DeleteFunc(folders, func(folder string) bool {
			has := settings[folder][path]
			others[cmp.Or(has, "not set")] = true
			return settings[folder] == nil || !slices.Contains(spellings, has) && !samePath(value, has)
		})
		switch {
		case !isField(path):
			return nil, failure.Usagef("%s: %w", ref, invalid)
		case len(folders) == 0:
			return nil, failure.Usagef("no run in %s has %s; values of %s: %s", root, ref, path, verdict.ClipLine(strings.Join(slices.Sorted(maps.Keys(others)), "; "), 300))
		}
	}
	return latestExperiment(root, folders, settings), nil
}

// latestExperiment returns the last of some runs, with those that its command has stored before. Separate commands with a run each can't
// be told from those of an earlier experiment, so only as many of them count as a comparison needs.
func latestExperiment(root string, folders []string, settings map[string]map[string]string) (latest []string) {
	experiments, sizes := map[string]string{}, map[string]int{}
	for _, folder := range folders {
		experiments[folder] = folder
		if run, err := store.Open(root, folder); err == nil { // loading reports the error
			experiments[folder] = cmp.Or(followup.Read(run).Experiment, folder)
		}
		sizes[experiments[folder]]++
	}
	last := folders[len(folders)-1]
	if sizes[experiments[last]] > 1 {
		return slices.DeleteFunc(folders, func(folder string) bool { return experiments[folder] != experiments[last] })
	}
	for _, folder := range slices.Backward(folders) {
		if sizes[experiments[folder]] > 1 || !maps.Equal(settings[folder], settings[last]) || len(latest) == compare.LeastRuns {
			break
		}
		latest = append(latest, folder)
	}
	slices.Reverse(latest)
	return latest
}

// fieldsOf returns the paths of the fields that a selector names.
func fieldsOf(ref string) (paths []string) {
	for _, term := range termsOf(ref) {
		path, _, _ := strings.Cut(term, "=")
		paths = append(paths, path)
	}
	return paths
}

// samePath reports whether two values are the relative and the absolute path of the same file.
func samePath(a, b string) bool {
	if filepath.IsAbs(a) {
		a, b = b, a
	}
	absolute, err := filepath.Abs(a)
	return a != "" && err == nil && absolute == b
}

// termsOf splits a selector at the commas that a field follows. Other commas, and all within braces, belong to values.
func termsOf(ref string) (terms []string) {
	depth := 0
	for i, part := range strings.Split(ref, ",") {
		path, _, assigns := strings.Cut(part, "=")
		section, _, _ := strings.Cut(path, ".")
		startsTerm := depth <= 0 && assigns && isField(section)
		depth += strings.Count(part, "{") - strings.Count(part, "}")
		if i == 0 || startsTerm {
			terms = append(terms, part)
		} else {
			terms[len(terms)-1] += "," + part
		}
	}
	return terms
}

// isField reports whether scenarios have a field with this path.
func isField(path string) bool {
	unknown, isUnknown := errors.AsType[*spelling.UnknownError](scenarios.Default().Set(path, "", scenarios.Names{}))
	return !isUnknown || unknown.Word != path
}
