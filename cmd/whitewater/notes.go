package main

import (
	"maps"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/text/distinct"
)

// byScenario holds the notes or the gaps for the results of a command, by the name of the scenario that they concern.
type byScenario[T comparable] map[string][]T

// everyScenario is the key of the items that concern all of a command's runs.
const everyScenario = ""

// add adds items for a scenario, unless it has them already.
func (b byScenario[T]) add(scenario string, items ...T) {
	b[scenario] = distinct.Append(b[scenario], items...)
}

// of returns the items for the runs of a scenario.
func (b byScenario[T]) of(scenario string) []T {
	return distinct.Append(slices.Clone(b[everyScenario]), b[scenario]...)
}

// all returns the items of all scenarios, each once.
func (b byScenario[T]) all() (all []T) {
	for _, scenario := range slices.Sorted(maps.Keys(b)) {
		all = distinct.Append(all, b[scenario]...)
	}
	return all
}

// take removes and returns all items, for a result that shows them itself.
func (b byScenario[T]) take() []T {
	defer clear(b)
	return b.all()
}
