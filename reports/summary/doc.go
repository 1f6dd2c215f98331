// Package summary gathers all that a report shows of one run: it is built once, and rendered many times.
//
// A fault's time is when its injection began; only proofs and stories give the time at which it had taken full effect. Lease IDs are
// hexadecimal, as in etcd's tools.
//
// # Evidence for a violation
//
// The proof of a violation consists of the check's own sentence, the few operations that show the violation, the rule that they break, and
// the leader, term, and faults at that time. If several checks found the same thing, the report shows it once. Some checks add further
// evidence:
//
//   - linearizable, revisions, serializable: for a change that no operation made, the operations that saw it.
//   - transactions: a drawing of the cycle, with the reason for each step.
//   - watch: what every watch delivered of the change, the accused watch's responses around it, and the operation that wrote it.
//   - durable: the final reads of the key through every member.
//   - hashes: every member's hash, the first revision at which the replayed histories differ, and the write that made this revision.
//   - raft: the entry in every member's log, the saved hard states in order, or the leaders and votes of the term.
//   - leader-terms: the leaders and votes of the term, or the member's status around that time.
//   - crashes: the relevant lines of the member's log.
//   - bank: the wrong answer, and the last right one.
//   - set: the write that added the element, the reads with and without it, and the write that removed it.
//   - lease, discovery: the answer that promised the lease, and the watch or read which showed that the key was gone.
//   - lock, election: the answers which told two clients that they held the lock or were the leader.
//
// A table shows at most twelve rows around the marked one. Its title gives the full number.
//
// # Whether a measurement is reliable
//
// If operations had to wait for a client, a warning says who is to blame:
//
//   - "the store did not keep up" if there were no faults, and three quarters of the requests at the limit took five times as long as the
//     first ones (twice as long, with over 400 clients for a member), or got no answer. More clients would only make the store's queues
//     longer. This warning also comes below the limit, if the backlog keeps growing.
//   - "Whitewater was the limit" otherwise, with the remedy. A claim is then inconclusive if the waiting could explain its result.
//
// Whitewater also measures itself and the machine: how late it sent operations (called "slip" in files), its longest garbage collection
// pause, its share of the CPUs, the CPU time that a hypervisor stole, and how long the disk takes to sync. If one of these exceeds its
// limit, the report says that the latencies aren't reliable, and claims about latency are inconclusive. A missed claim about a rate is
// inconclusive, too, if Whitewater or its client programs used over half of the CPUs, if one process of a program used a whole core, or if
// 1 % of the requests were sent 100 ms late.
//
// A claim about speed that would be missed is inconclusive if the machine was busy. The machine counts as busy in any of these cases:
//
//   - Other programs used over 10 % of the CPUs, and the machine was at least half busy.
//   - Other programs used over half of the CPUs for two seconds.
//   - Over 5 % of the CPU time was stolen.
//
// Whitewater can only measure other programs on Linux, and only if it has started the members on this machine. The result is
// "fidelity.cpu_others" in "verdict.json".
//
// # Exit codes
//
// Whitewater doesn't use code 2: a Go program exits with 2 after an uncaught panic, and that must not look like a verdict.
//
// The order of precedence means that a proven violation is reported even if Whitewater crashes later, and an interrupted run never passes,
// even when it is checked again.
//
//   - If a report can't be written, the code is 5, but only if it would otherwise have been 0.
//   - If a member exits because the machine has run out of disk space, memory, or file descriptors, the code is 5, unless a fault caused
//     the shortage.
//   - "check" exits with the code of the stored run, unless it gets other flags or a check reaches its limit.
//   - If the disk has no room for the history, Whitewater first deletes the members' data, unless "--keep always" was given. If that isn't
//     enough, both the run and a later "check" judge the part of the history that was stored.
//
// # Refused requests
//
// If the store refuses most requests for one reason, a warning says so, and the result's next command is about that reason. The same goes
// for a missed claim, and for a refused preload. For the first four reasons below, it is enough if the store refuses most requests of one
// kind, such as writes. The next command repeats the run:
//
//   - request too large: with a smaller --val-size.
//   - too many operations: with a smaller --txn-ops.
//   - too many requests: with half the rate, or half the clients.
//   - no space: without a quota, if Whitewater started the cluster.
//   - permission denied, a refused login, or any other error: as it was; the line below "next" says what to fix first.
package summary
