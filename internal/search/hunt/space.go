package hunt

import (
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/generate"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/workloads"
)

// Space is what the scenarios of a hunt are made of.
type Space = generate.Space

// The values of Space.Programs.
const (
	AlsoPrograms = generate.AlsoPrograms
	OnlyPrograms = generate.OnlyPrograms
)

// scenarioName is the name of every scenario of a hunt, and so of the directory with its runs.
const scenarioName = history.HuntScenario

// Workloads returns those that a correct store passes, with every operation that is safe.
func Workloads() []workloads.Workload { return generate.Workloads() }

// Faults returns those that a correct store survives, and that need no program but the server.
func Faults() []nemesis.Fault { return generate.Faults() }

// FaultsWithOtherPrograms returns the faults that need another release of the store, or its tool for snapshots.
func FaultsWithOtherPrograms() []nemesis.Fault { return generate.FaultsWithOtherPrograms() }

// IsSeed reports whether the text of a scenario has something that only seed files have.
func IsSeed(text []byte) bool { return generate.IsSeed(text) }

// CheckSeed returns what is wrong with the text of a seed file, for a store that only has the usual presets.
func CheckSeed(file string, text []byte) error { return generate.CheckSeed(file, text) }
