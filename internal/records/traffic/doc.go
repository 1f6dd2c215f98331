// Package traffic records what a simulation sees beside the history: the messages between members, and when their logs grew.
//
// For etcd, the record has each Raft message with its type, term, and indexes. For other stores, it only has the size of each transfer. The
// sizes of the logs serve to date lines that have no precise timestamp, or that come from a member with a skewed clock.
//
// No check reads this record. It is only there for the timeline and the story of a violation.
package traffic
