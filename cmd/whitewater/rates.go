package main

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

var errTwoMixes = errors.New("--mix can't be used with a --rate for each operation; omit --mix, or set --rate to the total rate")

// setRates takes a value of --rate such as read=900/s,write=2700/s, which stands for a total rate and a mix. The flag may be repeated.
func (v *overrideValue) setRates(text string) error {
	if v.setByOtherFlag("load.mix") {
		return errTwoMixes
	}
	v.list = strings.TrimPrefix(v.list+","+text, ",")
	total, mix, err := splitRates(v.list)
	if err != nil {
		return err
	}
	v.o.changes = append(v.o.changes, runner.Change{Path: "load.mix", Value: mix, Name: v.flag})
	return v.Set(total.String())
}

// splitRates returns the sum of some operations' rates, and their weights in the form of --mix.
func splitRates(text string) (total units.Rate, mix string, err error) {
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
