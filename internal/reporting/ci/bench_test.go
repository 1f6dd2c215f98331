package ci

import (
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// benchstat takes lines with one name for repetitions, so settings must be in the name, and seeds must not.
func TestRunNames(t *testing.T) {
	for variant, want := range map[string]string{
		"":                                     "scenario=calm",
		"seed=2":                               "scenario=calm",
		"build=new,seed=2":                     "scenario=calm",
		"load.clients=8,load.rate=10/s,seed=2": "scenario=calm/load.clients=8/load.rate=10-s",
		"load.workload=[set,,bank],seed=2":     "scenario=calm/load.workload=[set,bank]",
	} {
		if got := runName(&summary.Summary{Meta: history.Meta{Scenario: "calm"}, Variant: variant}); got != want {
			t.Errorf("%q: got %s, want %s", variant, got, want)
		}
	}
}
