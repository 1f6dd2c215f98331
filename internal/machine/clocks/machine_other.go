//go:build !linux || whitewater_portable

package clocks

import "time"

// Machine isn't known to other processes of the machine.
func Machine(time.Time) (time.Duration, bool) { return 0, false }
