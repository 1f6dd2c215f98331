// Package traffic records what a simulation sees beside the history: the messages between members, and when their logs grew.
//
// No check reads this record. It is only there for the timeline and the story of a violation.
//
// Every simulated run writes the record to "traffic.tsv.zst". Runs without that file still get a timeline.
//
//   - For etcd, the record has each Raft message with its type, term, and indexes. For other stores, it has the size of each transfer
//     between two members, so the timeline can't tell votes from heartbeats.
//   - An arrow shows what the link between two members did with a message. The receiver may read the message later, for example if it is
//     paused, or if the simulation makes the message late.
//   - The record also has the size of each log, every 10 ms. This dates log lines that have no exact timestamp, and those of a member whose
//     clock is wrong.
//   - A record holds at most 250,000 routine messages, 50,000 that were held back or lost, and 20,000 votes and snapshots. The report says
//     when a limit was reached.
package traffic
