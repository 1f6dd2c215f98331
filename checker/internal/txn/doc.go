// Package txn judges transactions by the graph of their dependencies, without looking at revisions: Adya's anomalies, as
// Elle finds them (Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies from Experimental Observations", 2020),
// for lists that transactions append to and for registers with unique values.
//
// docs/CHECKING.md has the rules and limits.
//
// A version is a key with a value. Values are unique, so it is known which transactions wrote and read it. Which version replaced which is
// known for lists because a list shows its past, and for registers from transactions that read one version and wrote another, and from
// real time. A transaction that saw a version comes before the writer of the next one. No order is possible if that leads back to the same
// transaction, or to one that had returned before.
//
// The order of versions rests on these assumptions:
//
//   - A list that contains an appended element shows the order of all appends up to that element.
//   - An append that no read shows came after the longest list that was read.
//   - Of two versions of a register, the older one is the one that was there before the other was last asked for (Gibbons and Korach,
//     "Testing Shared Memories", 1997). So a contradiction that only appears among three or more versions is missed.
//
// If the graph has a cycle, one is found, in linear time. The anomalies are defined in Adya, "Weak Consistency" (1999).
package txn
