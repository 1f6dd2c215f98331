// Package runner is the one way from a scenario to a run, for all commands and for Go tests.
//
// Check applies what a caller asks for to a scenario, and decides whether the result can run. Prepare builds its programs
// and asks its client. It also holds the scenarios that a hunt or a shrink derives to the rules of Check. Ready.Run carries
// the run out and judges it. Errors have exit codes; see package failure.
//
// # Flags
//
// If --duration shortens the load, Whitewater leaves out the faults of "faults.at" that no longer fit, unless none of them would be left.
//
// # A fixed number of operations
//
//   - With a built-in scenario, "bench --total" runs a closed loop without a warm-up, unless --rate or --warmup is given. A scenario file
//     keeps its own rate and warm-up, and so does any scenario with "run".
//   - The load has no time limit, unless --duration is given, or it has faults or stages, or it is simulated. If the duration ends the load
//     first, the verdict is UNKNOWN, and the result says how many operations were sent.
//
// A run that has measured no operation at all is UNKNOWN, too. Operations of the warm-up that still wait for a client halfway through the
// load are dropped.
package runner
