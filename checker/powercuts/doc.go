// Package powercuts checks what a power cut at any moment would have left on the members' disks.
//
// The section "Power cuts" of docs/maintainers/INTERNALS.md describes the whole method, of which this package has the verdicts and the
// choice of moments. The summary and the charts show the intervals in which a power cut would have lost data. Like a crash, "no-start" is
// identified by the member's last words.
//
// The replay keeps unsynced data in a temporary file, which keeps growing if members never sync. A suspected loss isn't confirmed if
// only some members lack the write, and the cluster elects a leader that has it.
//
// # Stores of target files
//
// For each moment that it tries, the harness rebuilds the disks of all members, starts the members, and writes a key. It then reads the 64
// most recently written keys through each member. Each must have its last acknowledged value, or the value of a write that was in flight;
// see [Promise]. Every start needs an election, so only a few moments are tried, and the first failure ends the search. This works in real
// and in simulated time.
//
// The record of file operations is incomplete if a member wrote outside of its data directory, or if its real files differ from the
// recorded ones, as they do after writes through mmap. The record also wouldn't show that the fault "remove" deletes a member's files, so
// that fault is refused.
//
//   - Consistency levels with "writes: lossy" are skipped.
//   - The members start all at once, at their old addresses, and with the target file's "restart-args". The client program gets its "setup"
//     request again, but the target file's "setup" only runs if the first member has no files.
//   - The run is unknown if members exit or refuse writes, and the power cut can't be shown to be the reason. That happens if the store
//     depends on the path of its directory or on the addresses of {peer.link}, which change.
//   - Writes outside of {data} or through "mmap" aren't recorded. If a member makes any, a lost write is unknown instead of a violation.
//
// # Findings
//
//   - "not-durable": for some time after a write was acknowledged, it wasn't certain to survive on a majority.
//   - "skipped": a member's database was marked as having applied a log entry, but lacked its change. After a power cut, the member would
//     never apply it.
//   - "lost": members that were started from the disks lacked a write, although their files seemed to contain it.
//   - "no-start": a member didn't start, and either its disk was found damaged or no majority started.
//   - "no-writes": the members of a target file's store started, but none of them acknowledged a write within the time allowed for
//     recovery.
//
// # Limits
//
//   - With etcd, the check only judges writes whose value is unique.
//   - Whatever members write before the first operation counts as durable.
//   - The record ("files.log.zst") takes about 0.3 MB for 15 s at 150 operations per second. With --unsafe-no-fsync, the check also needs a
//     temporary file as large as everything that the members wrote.
package powercuts
