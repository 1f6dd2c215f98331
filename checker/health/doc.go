// Package health checks that members keep running and serving.
//
// Many limits are multiples of history.Tempo, which is the election timeout, but at least a second.
//
// # crashes
//
// Package lastwords reads the logs, and package crash makes one finding of all lines that report the same crash. If a fault has changed a
// member's date, the timestamps in its log are corrected. An exit without a crash is quoted by its uncaught exception, its last error, or
// its last line. A member that panics while it leaves or joins the cluster has a bug, unless it is etcd refusing to start because of its
// membership. No fault excuses a data race or a busy loop.
//
// # activity
//
//   - A kind of operation is only judged if it was sent ten times or more. An expected refusal counts as a success, such as "lease not
//     found" in answer to a revocation.
//   - A kind of phase is only judged if it lasted one Tempo, or two for the recovery from faults.
//   - Time in which faults provably left no quorum is reported, and isn't counted. Neither is the first planned stage of at least 30 s
//     without any request.
//   - A fault that runs a command counts as lasting at least a second.
//   - If earlier faults took longer than planned, no time may be left for the last ones. So the harness lets a tenth of the random faults
//     be missing.
//   - A load that is a list of requests only needs one success, and its faults needn't overlap with a request.
//
// A hunt counts an unknown run by the first condition that it didn't meet.
//
// # recovery
//
// A member is stuck if it shows the same problem throughout the last two thirds of its time to recover. "not-healed" is only reported if no
// other fault was in the way. The summary of a stuck member's stacks starts with the goroutines that wait for a lock.
//
// # availability
//
// A member is undisturbed if it is running, and no fault affects it or its proxy. After a fault, it gets time to reconnect: as long as the
// fault lasted, up to two minutes. A partial partition, a membership change, a full store, a script, and the fault "run" count as
// disturbing all members.
//
// Clients "kept asking" if at least three plain reads or writes failed throughout the outage, with no gap longer than a fifth of the
// shortest stall. A request doesn't count if it was never sent, or if its client gave up within a second. If the election timeout isn't
// known, an outage of less than a minute makes the check unknown if it would count with a timeout of 1 s.
//
// "stuck-change" needs the fault "remove", "replace", or "downgrade" to have given up after more than a minute, while the other members had
// a leader and no other fault was active. "needless-elections" needs an election timeout of at least 300 ms, and a scenario whose timing
// adds no delays and doesn't look for races.
//
// The times around each fault are measured for any operation, and for writes. Serializable reads and requests that wait for a lock or an
// election don't count.
//
// # Busy machines
//
// The excuse "busy-machine" applies if most members didn't answer status requests, if no status was recorded for 5 s, or if a sync took
// more than half a second without a fault. The machine's load can't affect simulated time, so simulations don't get it.
package health
