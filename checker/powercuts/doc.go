// Package powercuts checks what a power cut at any moment would have left on the members' disks.
//
// The section "Power cuts" of docs/maintainers/INTERNALS.md describes the whole method, of which this package has the verdicts and the
// choice of moments. The summary and the charts show the intervals in which a power cut would have lost data. Like a crash, "no-start" is
// identified by the member's last words.
//
// The replay keeps unsynced data in a temporary file, which keeps growing if members never sync. A suspected loss isn't confirmed if
// only some members lack the write, and the cluster elects a leader that has it.
//
// # Stores of target files
//
// For each moment that it tries, the harness rebuilds the disks of all members, starts the members, and writes a key. It then reads the 64
// most recently written keys through each member. Each must have its last acknowledged value, or the value of a write that was in flight;
// see [Promise]. Every start needs an election, so only a few moments are tried, and the first failure ends the search. This works in real
// and in simulated time.
//
// The record of file operations is incomplete if a member wrote outside of its data directory, or if its real files differ from the
// recorded ones, as they do after writes through mmap. The record also wouldn't show that the fault "remove" deletes a member's files, so
// that fault is refused.
package powercuts
