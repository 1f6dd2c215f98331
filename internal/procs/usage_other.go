//go:build !linux

package procs

// ReadUsage returns false, because this system doesn't provide the usage.
func ReadUsage() (Usage, bool) { return Usage{}, false }
