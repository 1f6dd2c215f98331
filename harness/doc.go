// Package harness carries out one run from start to end: launch, drive, break, heal, prove, judge, report.
//
// # Ending early
//
// With "abort.on: violation", the load usually stops within two seconds of the violation. Whitewater then heals and reads the cluster as
// usual, and the checks after the run decide the exit code.
//
// With "abort.claims", Whitewater judges a claim about a part of the load when that part is over. It judges the other claims from time to
// time, beginning after 10 s plus "load.timeout".
package harness
