// Package raft checks that the members agree with each other and follow Raft's rules, by their logs, messages, and hashes.
//
// docs/CHECKING.md has the rules and limits.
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
// # raft
//
// The rules are those of Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014), figure 3.
package raft
