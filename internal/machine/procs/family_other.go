//go:build !linux || whitewater_portable

package procs

// family can't read other processes' environments here. Processes that a child started end with it, unless the harness was
// killed.
func family(string, map[string]bool) []string { return nil }
