package main

import (
	"maps"
	"slices"
)

// scenarioNotes are sentences for the results of a command, by the name of the scenario that they concern.
type scenarioNotes map[string][]string

// everyScenario is the key of the sentences that concern all of a command's runs.
const everyScenario = ""

// add adds sentences for a scenario, unless it has them already.
func (n scenarioNotes) add(scenario string, sentences ...string) {
	n[scenario] = appendNew(n[scenario], sentences)
}

// of returns the sentences for the runs of a scenario.
func (n scenarioNotes) of(scenario string) []string {
	return appendNew(slices.Clone(n[everyScenario]), n[scenario])
}

// all returns the sentences of all scenarios, each once.
func (n scenarioNotes) all() (all []string) {
	for _, scenario := range slices.Sorted(maps.Keys(n)) {
		all = appendNew(all, n[scenario])
	}
	return all
}

// take removes and returns all sentences, for a result that shows them itself.
func (n scenarioNotes) take() []string {
	defer clear(n)
	return n.all()
}

func appendNew(list, sentences []string) []string {
	for _, sentence := range sentences {
		if !slices.Contains(list, sentence) {
			list = append(list, sentence)
		}
	}
	return list
}
