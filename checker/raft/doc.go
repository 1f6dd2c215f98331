// Package raft checks that the members agree with each other and follow Raft's rules, by their logs, messages, and hashes.
//
// # leader-terms
//
// etcd's leaders are taken from the members' logs and messages. Statuses can't prove that a term had two leaders, because a status can briefly
// show a new leader with the old term. The term in a status is that of the last applied entry, and starts low again after a restart. So terms
// are only compared within one life of a process.
//
// The links between members see every Raft message before they deliver it, so an acknowledgment is recorded before a leader can act on it. An
// entry that a member has acknowledged once counts as stored there forever, even if the member loses it later. That can hide a commit without
// a majority, but can never invent one. If a message can't be parsed, no votes or commits are judged.
//
// When a member is removed or added, the size of a majority changes at some time between the request and its answer. During that time, a
// leader only needs the smaller majority. A removed member's vote doesn't count, and commits are only judged until the first such change.
//
// The store of a target file has neither logs nor messages that can be read, so a member counts as the leader of a term once its statuses
// have said so for a second.
//
// The findings are:
//
//   - "two leaders": two members were the leader of the same term.
//   - "term went back": a member returned to an earlier term without having been restarted.
//   - "two votes": a member voted for two candidates in the same term.
//   - "too few votes": a member became the leader without the votes of a majority.
//   - "committed too early": a leader announced that an entry was committed before a majority had it.
//
// Votes and commits are judged from the members' Raft messages, which benchmarks don't record.
//
// # raft
//
// The rules are those of Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014), figure 3. The check assumes:
//
//   - When an entry is overwritten, all entries after it are discarded.
//   - Entries that a member removed after a snapshot were correct. Writes that are older than the oldest write in the logs aren't looked
//     for.
//   - Entries that were committed after the last status needn't be on a majority yet.
//   - Nothing is known about a log that can't be read.
//
// A write is recognized in the logs by its unique value. The fault "restore" starts a new cluster, so this check and "leader-terms" judge
// the time before and after it separately.
//
// The findings are:
//
//   - "election-safety": a term had two leaders.
//   - "voted-twice", "term-went-back", "commit-went-back": the hard states (term, vote, and commit index) that a member saved contradict
//     each other, or an entry has a lower term than the one before it.
//   - "log-matching": two logs have different entries with the same index and term, or differ before an entry that they share.
//   - "state-machine-safety": two members committed different entries at the same index.
//   - "leader-completeness": a later leader lacks a committed entry.
//   - "not-on-majority": a majority of the members lacks a committed entry.
//   - "acknowledged-not-in-log": an acknowledged write is missing from all logs.
//   - "twice-in-log": an acknowledged write is in the log twice.
//
// If a log can't be read, the result names it.
//
// # hashes
//
// A hash covers what compaction has left, so two hashes of etcd can only be compared if they have the same revision and the same compacted
// revision. The hashes in the statuses of a target file's store are compared by applied index. Only the first difference is reported,
// because all later hashes differ for the same reason.
//
// The findings are:
//
//   - "hash-mismatch": two hashes of the same revision and compacted revision, or of the same applied index, differ.
//   - "compaction-skipped": a member has applied the log entry of a compaction, but isn't compacted as far as the others.
//   - "corruption-alarm": the hashes don't differ, but the store refused a request as a "corrupt cluster". That is allowed after a fault
//     has damaged files, and if the run started from existing data.
//
// The check compares the hashes of etcd's members ("Maintenance.HashKV") after the run, and those that the load asked for. For the store of
// a target file, it compares the hashes in the statuses, unless the consistency level may lose writes.
//
// If a member's final hash can't be compared with any other, the check is unknown.
package raft
