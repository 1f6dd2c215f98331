// Package keys checks what the store answers about its keys: order, revisions, isolation, and durability.
//
// docs/CHECKING.md has the rules and limits.
//
// # revisions
//
// Each rule takes O(n log n). If no rule is broken, the replay of package certificate compares every answer.
//
// All members must refuse a revision that one has refused as compacted, because etcd waits until a member has applied the commit index
// before any read that isn't serializable (linearizableReadNotify), whichever revision the read asks for.
//
// # linearizable
//
// Package linearizable decides.
package keys
