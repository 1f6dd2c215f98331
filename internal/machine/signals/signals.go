// Package signals says what it means if a signal has ended a process.
package signals

import "syscall"

// Crashes are the signals that a process brings on itself.
var Crashes = []syscall.Signal{syscall.SIGILL, syscall.SIGTRAP, syscall.SIGABRT, syscall.SIGBUS, syscall.SIGFPE, syscall.SIGSEGV}
