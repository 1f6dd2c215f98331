// Package levers has the values that levers take and return.
//
// It imports nothing of this module, so the interfaces in package cluster and the mechanisms behind them can use the same types.
package levers

// Traffic is the state of a link, with counters since the cluster started.
type Traffic struct {
	Passed int64 // bytes delivered
	Held   int64 // bytes that arrived at the link but aren't delivered yet
	Cut    bool
}

// Disturbance is the share of packets that are lost, repeated, and reordered; zeros = none.
type Disturbance struct{ Lose, Repeat, Reorder float64 }
