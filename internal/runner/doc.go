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
// A flag either takes effect, or is refused with the reason and exit code 64:
//
//   - An empty value is refused, so --endpoints "$UNSET" can't test something else by accident. An empty "WHITEWATER_" variable counts as
//     not set.
//   - A flag is refused if it needs another one, as --stop-grace needs --stop-on-violation, or if the run has no use for it, as with --ttl
//     and a workload without leases.
//   - If such a setting comes from a variable, an axis of a matrix, or the user's scenario file, the run goes ahead, and its result says
//     that the setting had no effect.
//   - Members don't inherit the user's environment. If it has "ETCD_" variables, the result names them, and the flags to use instead, such
//     as "--election-timeout 3s" or "--node-arg quota-backend-bytes=8589934592".
//   - Whitewater chooses the names, paths, and addresses of its members, so it refuses server flags such as "data-dir".
//     "--node-arg config-file=etcd.yml" takes only the tuning from that file, and the result names what was left out. Flags count more than
//     the file.
//   - If --workload or a matrix replaces a scenario's workloads, the scenario's mix is only kept if the new workloads have all of its
//     operations.
//   - If a flag that takes a list is repeated, such as --workload, --nemesis, or --checks, the lists are joined. Otherwise, the last value
//     counts.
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
