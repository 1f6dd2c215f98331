package main

import (
	"fmt"

	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// idle returns an error if a flag has no effect on a scenario. It returns a note for each such field of a file, which was as in file before
// flags changed it; nil = it is built in. Files aren't refused, because flags may need their fields, and stored runs have all of them.
func (o *overrides) idle(s, file *scenarios.Scenario) (notes []string, err error) {
	reasons, values, usual := runner.Ineffective(s), s.Settings(), scenarios.Default().Settings()
	for _, f := range runner.Flags {
		flag, given := o.given[f.Path]
		switch why := reasons[f.Path]; {
		case why == "":
		case given && o.cmd != nil && typed(o.cmd, flag):
			return nil, usagef("--%s would have no effect: %s", flag, why)
		case given:
			notes = append(notes, fmt.Sprintf("%s had no effect: %s", variable(flag), why))
		case file != nil && len(s.Load.Requests) == 0 && values[f.Path] != usual[f.Path] && runner.Ineffective(file)[f.Path] != "":
			notes = append(notes, fmt.Sprintf("%s had no effect: %s", f.Path, why))
		}
	}
	return notes, nil
}
