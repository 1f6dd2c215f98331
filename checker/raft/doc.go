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
// # hashes
//
// A hash covers what compaction has left, so two hashes of etcd can only be compared if they have the same revision and the same compacted
// revision. The hashes in the statuses of a target file's store are compared by applied index. Only the first difference is reported,
// because all later hashes differ for the same reason.
package raft
