// Package harness runs a scenario: [Run] launches a cluster, sends the load while it injects faults, and records the history.
// [Judge] then checks that history, and writes the reports:
//
//	recorded, err := harness.Run(ctx, harness.Config{Scenario: s, Driver: memkv.Driver, Store: "runs"})
//	…
//	summary, err := harness.Judge(ctx, recorded, s, harness.KeepFailed, reports.Options{})
//
// Most programs need nothing else. The module's root package has a tour of the API, with examples. The other names serve rarer needs:
//
//   - [Open] reads a stored run, to judge it again.
//   - [Resolve] turns a scenario into a [Plan], with every choice made.
//   - [Names] returns what scenarios.Find needs to load a scenario, and [DrawSeed] gives it a seed.
//   - [Provide] builds the programs of a target file.
//
// # Inside a run
//
// This package only puts the steps in order, in the function carryOut. Each has a package below harness/internal:
//
//   - plans makes the choices that a scenario leaves to its seed.
//   - live has what the other parts share during a run: the cluster, the clock, and the way to send and record an operation.
//   - load sends the load, faults carries out the schedule with its probes, and watches keeps the watches open.
//   - monitor writes the history, shows the progress, and may end the load early. quota keeps it from filling an existing cluster.
//   - footprint measures Whitewater's own use of the machine, and survey notes the members' files and leaks.
//   - final heals the cluster, reads all its data, and collects the evidence.
//   - powercut starts members from what power cuts would have left, and judge runs the checks.
package harness
