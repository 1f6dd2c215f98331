// Package exchange reads histories that other tools recorded and writes Whitewater's for them: Jepsen's history.edn and
// history.txt, Jepsen's log lines, elle-cli's JSON, Porcupine's key-value logs, the reports of etcd's robustness tests,
// and CSV.
//
// Reading takes three steps, each of which knows nothing of the others. A format turns a file into events. The events of
// a process are paired into operations. Then the operations' functions and values show what they are about (a register, a
// list, a set, a counter, …), and each is put into the words of package history. Another format is one new file with a
// value in formats.
//
// # What is judged
//
// Values are compared by meaning, not by spelling: "{:a 1 :b 2}" equals "{:b 2 :a 1}", and "1" equals "1.0". A register can hold nil. If
// every value is a pair "[key value]", as with "jepsen.independent", each key is a separate object.
//
// If an operation without a model may have changed a key, Whitewater still judges the history up to that line.
//
// The check "activity" doesn't apply to these histories, and "durable" only applies if the history has final reads.
//
// # Initial values
//
// If a first read returns a value other than 0, and exactly one earlier or concurrent write has that value, Whitewater assumes that the
// value came from that write.
//
// # Reports of etcd's robustness tests
//
//   - Since etcd 3.7, these reports say which member answered. For older reports, Whitewater treats each client as a separate member.
//   - Whitewater refuses a report in which a request has an option that it doesn't know.
//   - Leases are assumed to last 7,200 s, which is the TTL that those tests ask for.
//   - The versions of keys that ever had a lease are ignored. Values of 20 bytes or more are identified by their hash.
//   - The members' data directories aren't read.
//
// # Exported histories
//
// "export" streams a run from its file, so the run may be larger than memory. The formats "csv" and "jsonl" read it once, and "text" reads
// it twice. "edn", "elle", and "jepsen" also read it twice, and keep the names of all keys in memory, because they must first learn how
// each key is used.
//
// An EDN export loses nothing. Besides the values that Jepsen, Knossos, and Elle expect, each invocation has its text form under
// ":whitewater". Records that aren't operations are written as operations of the nemesis. Other tools ignore both. When Whitewater reads
// the file back, it gets the same history and the same verdicts. If any invocation lacks its text form, the file is read like that of any
// other tool.
//
// The formats "elle" and "jepsen" contain only what other tools understand. The workload "append" becomes Elle's lists, "wr" becomes Elle's
// registers, and sets become "add" and "read".
//
// Other tools would mistake some correct operations for violations, so those are exported under different function names, such as
// "read-serializable" and "range-limited". This applies to reads that may be stale, reads of past revisions, reads without values, ranges
// that a limit truncated, and locks whose leases can expire.
package exchange
