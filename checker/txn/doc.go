// Package txn judges transactions by the graph of their dependencies, without looking at revisions: Adya's anomalies, as
// Elle finds them (Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies from Experimental Observations", 2020),
// for lists that transactions append to and for registers with unique values.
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
//
// # Findings
//
// The check doesn't use revisions, so it gives a second opinion on stores that have them.
//
//   - Cycles of write-write, write-read, and read-write dependencies are "G0", "G1c", "G-single", "G-nonadjacent", and "G2-item". The name
//     gets the suffix -process or -realtime if the cycle depends on the order of one client's operations, or on real time.
//   - Anomalies without a cycle are "G1a" (aborted read), "G1b" (intermediate read), "dirty-update", "lost-update", "incompatible-order",
//     "duplicate-elements", "internal", "future-read", and "garbage-read".
//
// The check assumes that no value is written twice.
//
// It leaves contradictions among three or more versions of a register to "linearizable". It is unknown if a key is deleted, or if a list is
// both appended to and overwritten.
package txn
