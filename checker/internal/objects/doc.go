// Package objects checks data structures that clients build in a store: sets, bank accounts, counters, and queues.
//
// docs/CHECKING.md has the rules and limits.
//
// The check "bank" follows Jepsen's bank workload, and learns the total from the transaction that created all accounts. The check "set"
// follows Jepsen's set-full. An element of a queue isn't lost if a dequeue or a drain without an answer may have taken it.
package objects
