// Package keys checks what the store answers about its keys: order, revisions, isolation, and durability.
//
// # durable
//
// For every key with an acknowledged write, each final read must show that write or a later one. With revisions, a later write is one with a
// higher revision. Without them, it is any write that hadn't returned when the acknowledged write was called. A key may only be absent if it
// had a lease, or if there was a delete that was acknowledged or has an unknown outcome. The final reads of a key must agree on all members,
// unless the key was written between them.
//
// If a store only promises stale reads, the harness repeats a final read until all members show the same one of the key's newest values, or
// until they have had their time to recover. Only the last answer is recorded and judged.
//
// # revisions
//
// Each rule takes O(n log n). If no rule is broken, the replay of package certificate compares every answer.
//
// An answer about a lease, a lock, or a compaction has whatever revision the member had reached. It proves that this revision existed, but no
// rule applies to it. Once one member has refused a revision as compacted, all members must refuse it: etcd waits until a member has applied
// the commit index before any read that isn't serializable (linearizableReadNotify), whichever revision the read asks for.
//
// # linearizable
//
// Package linearizable decides. A finding begins with the keys concerned, and says how many reads were stale, which members served them,
// and how far behind the worst one was. With "judge: linearizable", serializable reads are judged, too. That serves as a negative control,
// because the check must then fail.
//
// # serializable
//
// The rules are those of etcd's "KV API guarantees". A member also answers a transaction alone if both of its branches are empty or contain
// only serializable reads. A transaction with a nested transaction always goes through the Raft log. A range that was truncated by its
// limit is judged up to the last key that it returned.
//
// # transactions
//
// Package txn decides.
package keys
