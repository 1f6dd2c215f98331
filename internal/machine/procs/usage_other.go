//go:build !linux || whitewater_portable

package procs

import "github.com/whitewater-kv/whitewater/cluster/levers"

// ReadUsage returns false, because this system doesn't provide the usage.
func ReadUsage() (Usage, bool) { return Usage{}, false }

// ReadOwnUsage returns false, for the same reason.
func ReadOwnUsage() (Usage, bool) { return Usage{}, false }

// ReadProcessors returns zeros, for the same reason.
func ReadProcessors() Usage { return Usage{} }

// ReadActivity returns none, for the same reason.
func ReadActivity([]int) Activity { return Activity{} }

// Totals returns zeros, for the same reason.
func (*Process) Totals() levers.Totals { return levers.Totals{} }

// Listening returns none, for the same reason.
func Listening(uint16) []int { return nil }
