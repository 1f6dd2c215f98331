// Package objects checks data structures that clients build in a store: sets, bank accounts, counters, and queues.
//
// The check "bank" follows Jepsen's bank workload, and learns the total from the transaction that created all accounts. The check "set"
// follows Jepsen's set-full. An element of a queue isn't lost if a dequeue or a drain without an answer may have taken it.
//
// # bank
//
// The check is unknown unless one transaction created all accounts.
//
// # set
//
// The findings are:
//
//   - "lost": an element disappeared and never came back.
//   - "stale": an element was missing for a while.
//   - "duplicated": a read has an element twice.
//   - "unexpected": a read has an element that no client can have added successfully.
//
// # objects
//
//   - A read of a counter shows the sum of the additions before it. Findings: "impossible-sum".
//   - A queue returns each element once, in any order. Findings: "lost", "duplicated", "early", "unexpected".
//   - The total of all accounts never changes, and no balance is negative. Findings: "wrong-total", "below-zero".
//   - All watchers of a register see its writes in the same order, and without gaps. Findings: "out-of-order", "skipped", "diverged".
package objects
