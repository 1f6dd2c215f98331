// Package tracer defines the files through which a simulation talks to its tracers.
//
// A tracer runs an unmodified Linux program deterministically. To the conductor, it is an ordinary guest that speaks the protocol of
// package wire. The packages below this one implement it:
//
//   - sandbox starts the program in its own namespaces, under a seccomp filter.
//   - kernel schedules the program's threads, and emulates the system calls that would make runs differ.
//   - vdso lets the program read the simulated clock without a system call.
//   - ptrace controls a single thread.
package tracer

import "time"

// Paths below the root directory of a simulation.
const (
	// ConfigFile has a Config as JSON.
	ConfigFile = "/tracer.json"
	// ReportsDir gets a Report from each tracer, as PID.json, and its call log as PID.log.
	ReportsDir = "/tracers"
)

// Config is what all tracers of a simulation are told.
type Config struct {
	// Commands has the words that come before a tracer's own arguments, by the name under which it was started.
	Commands map[string][]string `json:"commands,omitempty"`
	// ConductorEnv lists the variables that the conductor adds for guests in Go. A traced program doesn't get them.
	ConductorEnv []string `json:"conductor_env"`
	// Env lists the variables that a program gets unless its command sets them.
	Env []string `json:"env"`
	// SharedTemp lists the entries of the host's temporary directories that programs can see. Apart from those, each host has its own.
	SharedTemp []string `json:"shared_temp,omitempty"`
	// Links are those beside HereLink that lead to the directories of other builds.
	Links []string `json:"links,omitempty"`
	// LogCalls has each tracer write a line for every system call that it traps.
	LogCalls bool `json:"log_calls,omitempty"`
	// SpinLimit is the CPU time after which a thread without a system call counts as spinning.
	SpinLimit time.Duration `json:"spin_limit_ns"`
	// RealCPUID leaves the CPUID instruction to the processor, as on machines that can't trap it.
	RealCPUID bool `json:"real_cpuid,omitempty"`
}

// TempDirs are the directories of which each simulated host has its own.
var TempDirs = []string{"/tmp", "/var/tmp", "/dev/shm"}

// Report is what a tracer has learned about its program.
type Report struct {
	// Process is the name of the member, or of the program if it belongs to none.
	Process string `json:"process"`
	// Inputs are the host's files and directories that the program has read or looked for.
	Inputs []string `json:"inputs,omitempty"`
	// Written is a file of the host that the program has opened for writing; "" = there is none.
	Written string `json:"written,omitempty"`
	// Mapped is a data file whose mapping the program has made writable with mprotect; "" = there is none.
	Mapped string `json:"mapped,omitempty"`
	// Problem says why the simulation isn't faithful, and Hint what to do about it; "" = it is faithful.
	Problem string `json:"problem,omitempty"`
	Hint    string `json:"hint,omitempty"`
}
