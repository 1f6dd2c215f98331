// Package simulation carries out runs in simulated time, where the same seed gives the same history, byte for byte.
//
// It builds the store's programs and the harness itself with package overlay, and starts that harness (package inside) as a process. What
// comes back is an ordinary run, which harness.Judge judges. docs/SIMULATION.md says what that is worth.
//
// # Timing
//
// If the line of a slow place no longer has a call that takes a lock, sends on a channel, or selects, all such calls of the function are
// slow. If the function is gone, nothing pauses. The result warns about both cases.
//
// "timing.branch" repeats a run exactly up to a moment, and goes on from there with another seed and other disturbances. Requests and
// faults stay as planned. "timing.trace" writes "trace.json", which lists the run's pauses and file operations with their stacks, and what
// killed members were doing.
//
// "timing.crash" changes how one of the scenario's faults kills one process. The run stays exactly the same until then.
//
//	timing:
//	  crash: { member: n2, process: 1, at: 1.912s, synced: data/member/snap }
//
// With "at", the process dies at that time. If the fault comes earlier, its kill waits. If it comes later, the process stands still until
// then, which leaves the same files. The run ends as ENVIRONMENT if no fault kills the process within 15 s. With "synced", that file or
// directory keeps its changes when the power fails. "member: all" applies "synced" to every member.
//
// # What the seed chooses
//
// Computing takes almost no simulated time, so races would never happen by themselves. Besides the requests and the faults, each seed
// therefore chooses:
//
//   - slow places. The seed picks some of the calls in the server's own code that take a lock, send on a channel, or select. Now and then,
//     a goroutine that reaches one of these calls pauses for a few milliseconds, so that other goroutines can overtake it.
//   - the order in which goroutines run, and everything that the server draws at random.
//   - which messages are late, and how long syncs take.
//
// # Data races
//
// With "timing.races", a goroutine pauses now and then just before it accesses memory that goroutines seem to share without a common lock.
// If another goroutine accesses the same memory during the pause, and one of the two writes, nothing can have ordered them. The member logs
// both stacks in the format of Go's race detector, and the check "crashes" reports "race". Every report is therefore a real race, and a
// replay repeats it.
//
// Most pauses last a few milliseconds. If one of the two accesses held a lock and the other didn't, code that rarely runs pauses for up to
// 120 ms, because it gets few chances. These long pauses take at most a fifth of a member's time. They can still cause timeouts and
// elections.
//
// The search watches the server's own packages, its Raft library, and etcd's modules, and not the standard library or other dependencies.
//
// # Holds
//
// Two accesses that are seconds apart never meet in such a pause. So the run also writes "conflicts.json". A conflict is a pair of accesses
// to the same memory, of which one writes and one holds a lock, but which have no lock in common. Most conflicts are harmless, because a
// channel or something else orders the two. To find out, repeat the run with the same seed, and hold the earlier access until the later one
// is due:
//
//	timing:
//	  races: true
//	  hold:
//	    - { function: main.(*store).size, line: 90, member: n2, from: 3.1s, until: 3.5s, pause: 1s }
//
// If the later access still comes, the member reports a race. Hunts do all of this by themselves. A hold keeps at most three goroutines at
// a time, each at other memory. Even one can stall its member, so a run with holds only has the check "crashes", unless its scenario lists
// others. If the line has changed, nothing is held, and the result warns about that. Times in "conflicts.json" are nanoseconds from the
// start of the simulation.
//
// # Busy loops
//
// The finding "busy-loop" takes three simulated seconds in a row, each with at least 250,000 switches between goroutines, and at least 200
// switches for each system call. Only etcd is judged. Other stores aren't, because they may poll on purpose.
//
// # Variables
//
// Whitewater writes the value of one of "target.variables" into a copy of the binary.
//
// # Replays
//
// A run's "simulation.json" names the release of Go, and has checksums of the scenario and of each binary. "replay" builds with the same
// release of Go. If a checksum has changed, "replay" first says that it can't be exact. Otherwise, it compares the two histories
// afterwards. A difference is a bug in Whitewater: "replay" shows the first line that differs, and exits with 70.
//
// The checksums don't cover files that a server reads below {here}, the directory of its target file. Every simulation begins on 1 January
// 2000.
//
// # Processes that grow without end
//
// Each process may have 128 MiB of its own. Beyond that, they share 640 MiB, plus 8 KiB and eight copies of a value for each operation and
// member. Whitewater looks once a second, and names the largest process. Garbage counts, too, but a process collects it once it has 96 MiB
// of it, or half as much as the memory in use if that is more.
package simulation
