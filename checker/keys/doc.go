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
// The findings are:
//
//   - "lost": a final read shows neither the last acknowledged write of a key nor a later write.
//   - "never written": a final read shows a value that no operation wrote.
//   - "members differ": final reads through two members show different values.
//
// The check only sees the last write of each key, and leaves overwritten ones to "watch".
//
// # revisions
//
// Each rule takes O(n log n). If no rule is broken, the replay of package certificate compares every answer.
//
// An answer about a lease, a lock, or a compaction has whatever revision the member had reached. It proves that this revision existed, but no
// rule applies to it. Once one member has refused a revision as compacted, all members must refuse it: etcd waits until a member has applied
// the commit index before any read that isn't serializable (linearizableReadNotify), whichever revision the read asks for.
//
// The findings are:
//
//   - "went back": an answer has a lower revision than some client had already seen before the call.
//   - "refused as future": the store refused a revision as a future one, although a client had already seen it.
//   - "used twice": two writes were acknowledged with the same revision.
//   - "key went back": an answer shows an old state of a key, although the answer's revision includes a newer change.
//   - "refused as missing": a put that keeps a key's value or lease was refused with "key not found", although the key existed throughout
//     the request.
//   - "from the future": an answer shows a change that is newer than the answer's revision, or a read in a transaction names a newer
//     revision than the transaction does.
//   - "created late": a key's create revision is higher than the revision of its last change.
//   - "two values": answers show two different changes of a key at the same revision.
//   - "two keys": an answer shows a key as changed at a revision whose write changed a different key.
//   - "not as numbered": an answer differs from the store's contents at its revision.
//
// # linearizable
//
// Package linearizable decides. A finding begins with the keys concerned, and says how many reads were stale, which members served them,
// and how far behind the worst one was. With "judge: linearizable", serializable reads are judged, too. That serves as a negative control,
// because the check must then fail.
//
// If the store has revisions, the whole store is checked at once. Otherwise, keys are only checked together if they appear in the same
// request.
//
// A member may only refuse a revision as "compacted" if the store was compacted that far. After such a refusal or an acknowledged
// compaction, only serializable reads may still show an older revision.
//
// The check assumes that all clients share one clock, or use keys of their own. A key doesn't exist before its first write. If the load
// asks for the number of keys in a range, no other client writes keys in that range.
//
// Without revisions, reads of past revisions and comparisons with a revision make the check unknown. It is also unknown if the search for
// an order runs out of time, or if one group of keys has more than 2 million operations.
//
// # serializable
//
// The rules are those of etcd's "KV API guarantees". A member also answers a transaction alone if both of its branches are empty or contain
// only serializable reads. A transaction with a nested transaction always goes through the Raft log. A range that was truncated by its
// limit is judged up to the last key that it returned.
//
// The findings are:
//
//   - "from-the-future": a key-value is newer than the revision of the read.
//   - "stale-for-its-revision": a key-value had already been replaced at the revision of the read.
//   - "wrong-value": the value, create revision, or version differs from what other operations saw for the same change.
//   - "missing-key": a key that existed at the revision is missing, and no unobserved delete can explain that.
//   - "went-back": a member showed a client an older revision than it had shown before. A restart of the member, or a proxy's cache, is an
//     excuse.
//
// The check also judges transactions that only contain serializable reads, and reads of past revisions.
//
// # transactions
//
// Package txn decides.
package keys
