// Package faultnames translates operators' names for faults into a fault and a shape, for flags, schedules, and scenario files alike.
package faultnames

import (
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"
)

// Graceful is the shape of a stop that lets the server drain.
const Graceful = "graceful"

// Bridge is the shape of a partition in which only the target reaches both halves.
const Bridge = "bridge"

// These storm steps break nothing. They only help the faults to show a bug.
const Checkpoint, Progress, Burst = "checkpoint", "progress", "burst"

// IsProbe reports whether a step with this name is one of those.
func IsProbe(name string) bool { return EndsEpisode(name) || name == Burst }

// IsCheckpoint reports whether a step with this name is a checkpoint.
func IsCheckpoint(name string) bool { return name == Checkpoint }

// IsProgress reports whether a step with this name is a progress check.
func IsProgress(name string) bool { return name == Progress }

// EndsEpisode reports whether a step with this name heals all earlier steps of its storm. Later steps wait for it.
func EndsEpisode(name string) bool { return name == Checkpoint || name == Progress }

type meaning struct{ fault, shape string }

var aliases = map[string]meaning{
	"graceful-stop": {"stop", Graceful},
	"loss":          {"packets", "loss"},
	"packet-loss":   {"packets", "loss"},
	"one-way-loss":  {"packets", "loss-out"},
}

// Resolve returns the fault and the shape that a name and its shape stand for. After an alias, the shape may be just an amount, so
// "loss" with "20%" is "packets" with "loss=20%". Other names are returned unchanged.
func Resolve(name, shape string) (fault, fullShape string) {
	alias, found := aliases[name]
	switch {
	case !found:
		return name, shape
	case shape == "":
		return alias.fault, alias.shape
	case isAmount(shape):
		return alias.fault, alias.shape + "=" + shape
	}
	return alias.fault, shape
}

// Vary is Resolve for a fault whose name or shape has been replaced. It keeps the other half of the earlier shape: after "loss=10%", the
// shape "20%" gives "loss=20%", and the name "one-way-loss" gives "loss-out=10%".
func Vary(earlierShape, name, shape string) (fault, fullShape string) {
	kind, amount, hasAmount := strings.Cut(earlierShape, "=")
	_, isAlias := aliases[name]
	fromAlias := slices.Contains(slices.Collect(maps.Values(aliases)), meaning{name, kind})
	switch {
	case isAlias && shape == earlierShape:
		shape = amount
	case !isAlias && isAmount(shape) && (hasAmount || fromAlias):
		shape = kind + "=" + shape
	}
	return Resolve(name, shape)
}

func isAmount(shape string) bool {
	return shape != "" && strings.IndexFunc(shape, unicode.IsLetter) != 0
}

// WithAliases returns the names of some faults, followed by their aliases.
func WithAliases(faults []string) []string {
	all := slices.Clone(faults)
	for _, name := range slices.Sorted(maps.Keys(aliases)) {
		if slices.Contains(faults, aliases[name].fault) {
			all = append(all, name)
		}
	}
	return all
}

// DefaultLength is how long a fault lasts if its flag or its step in a file doesn't say.
const DefaultLength = 3 * time.Second
