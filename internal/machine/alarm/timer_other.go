//go:build !linux || whitewater_portable

package alarm

// openTimer returns nil. On macOS and FreeBSD, Go waits in kevent, whose timeout is in nanoseconds.
func openTimer() kernelTimer { return nil }
