package sync

import "runtime"

// simPlace must be inlined, so that the place is the call of the lock's method.
func simPlace() { runtime.SimPlace() }
