package runner

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// The names in a value of --rate are those of workloads, or of operations, as in read=900/s,write=2700/s. This file is about the latter.

// ErrTwoMixes is the error of a request that has both a mix and rates of operations.
var ErrTwoMixes = errors.New("--mix can't be used with a --rate for each operation; omit --mix, or set --rate to the total rate")

// NamesOperations reports whether a value of --rate is about operations, whatever the run's workloads are. Some names, such as lock, belong
// to both a workload and an operation. If it only has those, Check decides.
func NamesOperations(text string) (found bool) {
	for _, name := range namesIn(text) {
		_, err := workloads.Find(name)
		isWorkload, isOperation := err == nil, hasOperation(workloads.All, name)
		if isWorkload && !isOperation {
			return false
		}
		found = found || isOperation && !isWorkload
	}
	return found
}

// namesIn returns the name of each item of a value such as reads=0,puts=50/s, and an item without one as it is.
func namesIn(text string) (names []string) {
	for item := range strings.SplitSeq(text, ",") {
		name, _, _ := strings.Cut(item, "=")
		names = append(names, strings.TrimSpace(name))
	}
	return names
}

func hasOperation(among []workloads.Workload, operation string) bool {
	return slices.ContainsFunc(among, func(w workloads.Workload) bool { _, has := w.Params.Mix[operation]; return has })
}

func workloadsOf(l *scenarios.Load) []workloads.Workload {
	return slices.DeleteFunc(slices.Clone(workloads.All), func(w workloads.Workload) bool { return !slices.Contains(l.Workloads, w.Name) })
}

// operationsOf returns the sorted names of the operations in a load's mixes.
func operationsOf(l *scenarios.Load) []string {
	all := map[string]int{}
	for _, w := range workloadsOf(l) {
		maps.Copy(all, w.Params.Mix)
	}
	return slices.Sorted(maps.Keys(all))
}

// takeAsOperations turns a request's rates into a total and a mix if all of their names are operations of the scenario's workloads.
func takeAsOperations(req *Request, s *scenarios.Scenario) error {
	change := req.last("load.rate")
	if change == nil || change.Origin == FromAxis {
		return nil
	}
	running, names := workloadsOf(&s.Load), namesIn(change.Value)
	if slices.ContainsFunc(names, func(name string) bool { return !hasOperation(running, name) }) {
		return nil
	}
	if req.Has("load.mix") {
		return ErrTwoMixes
	}
	total, mix, err := SplitRates(change.Value)
	if err != nil {
		return fmt.Errorf("%s %s: %w", change.Name, change.Value, err)
	}
	s.Load.Rate, s.Load.OwnRates = total, withoutKeys(s.Load.OwnRates, func(name string) bool { return slices.Contains(names, name) })
	req.Changes = append(slices.DeleteFunc(slices.Clone(req.Changes), func(c Change) bool { return c == *change }),
		Change{Path: "load.rate", Value: total.String(), Origin: change.Origin, Name: change.Name},
		Change{Path: "load.mix", Value: mix, Origin: change.Origin, Name: change.Name})
	return setMix(s, mix)
}

// SplitRates returns the sum of some operations' rates, and their weights in the form of --mix.
func SplitRates(text string) (total units.Rate, mix string, err error) {
	var operations []string
	var rates []float64
	for part := range strings.SplitSeq(text, ",") {
		operation, value, found := strings.Cut(part, "=")
		operation = strings.TrimSpace(operation)
		if !found || operation == "" {
			return 0, "", fmt.Errorf("expected OPERATION=RATE, such as read=900/s,write=2700/s, got %q", part)
		}
		if slices.Contains(operations, operation) {
			return 0, "", fmt.Errorf("%s has two rates", operation)
		}
		rate, err := units.ParseRate(strings.TrimSpace(value))
		if err != nil {
			return 0, "", fmt.Errorf("%s: %w", operation, err)
		}
		operations, rates = append(operations, operation), append(rates, float64(rate))
		total += rate
	}
	if total == 0 {
		return 0, "", errors.New("at least one rate must be above 0; for a closed loop, use --rate 0 with --mix")
	}
	var parts []string
	for i, weight := range weightsOf(rates) {
		parts = append(parts, fmt.Sprintf("%s=%d", operations[i], weight))
	}
	return total, strings.Join(parts, ","), nil
}

// weightsOf returns whole numbers in the ratio of some rates: the rates themselves, if a mix allows that.
func weightsOf(rates []float64) (weights []int) {
	const maxWeight = 1e6
	scale := 1.0
	if slices.ContainsFunc(rates, func(rate float64) bool { return rate != math.Trunc(rate) || rate > maxWeight }) {
		scale = maxWeight / slices.Max(rates)
	}
	for _, rate := range rates {
		weights = append(weights, int(min(math.Ceil(rate*scale), maxWeight)))
	}
	return weights
}
