package checker

import (
	"math/rand/v2"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/powercuts"
	"github.com/whitewater-kv/whitewater/history"
)

// The check "power-cuts" judges experiments that the harness carries out after a run. This file says which are worth it.

// PowerCut is a moment at which to cut the power of all members, and an acknowledged write that they must have afterwards.
type PowerCut = powercuts.PowerCut

// PowerCuts returns the power cuts that are worth trying with members whose files can be read.
func PowerCuts(h *history.History) []PowerCut { return powercuts.Cuts(h) }

// FileStep is a file operation that matters to a power cut: a sync, or a change of a file's name or size.
type FileStep = powercuts.FileStep

// SamplePowerCuts chooses moments for a store whose files can't be read. The steps must be in order of time.
func SamplePowerCuts(h *history.History, steps []FileStep, most int, rng *rand.Rand) []powercuts.Moment {
	return powercuts.Sample(h, steps, most, rng)
}

// Promise is what a key may hold after a power cut.
type Promise = powercuts.Promise

// Promises returns those for a power cut at a moment, for the keys that were written last.
func Promises(h *history.History, at time.Duration, most int) []*Promise {
	return powercuts.Promises(h, at, most)
}
