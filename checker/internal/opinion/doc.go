// Package opinion asks Porcupine whether a history is linearizable. It looks at no revision, and uses no search of ours.
//
// A history is linearizable if each of its independent parts is (Herlihy and Wing, "Linearizability", 1990). Most keys are registers:
// requests read, write, swap, or delete them one at a time. They have a model of their own here, which shares no code with other checks.
// Keys that transactions, ranges, or leases join go to Porcupine together, with the model of the whole store, which is far slower.
//
// # Limits
//
// Porcupine decides keys that are read, written, swapped, and deleted one at a time, even during faults. It is often too slow for keys that
// transactions, ranges, or leases join, and for a key with over 15,000 writes that overlap without a break. It can't judge requests that
// name revisions.
//
// For a second opinion, it gets a fifteenth of the load's time, but at least 250 ms, and about 64 MiB. The report links to its picture of
// up to 1,000 operations.
package opinion
