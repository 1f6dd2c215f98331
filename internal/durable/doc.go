// Package durable is the model of what a power cut leaves of changes to files. It does no I/O. Package disk uses it to undo what a running
// member loses, in real and in simulated time, and package images uses it to rebuild a disk from a log.
//
// A change is either certain to survive, or pending. Which pending changes survive is drawn from a seed, within the rules of a FileSystem:
//
//   - Each sector of a file survives in any of the versions that it has had since it was last certain, whatever happens to the others.
//   - A file has one of the sizes that it has gone through. What lies within that size, and didn't survive, reads as zeros.
//   - A change of names survives as a whole, and only with the earlier changes that it builds on.
//
// ext4 and XFS add a journal, which takes changes in order. It has the changes of names, the explicit changes of sizes, and the writes that
// need a new block or make a file longer. One of those only survives if all earlier names and explicit sizes do. A block that is written for
// the first time survives as a whole or not at all, because the journal only points to it once it is on the disk.
//
// The test of package images holds these rules to real file systems.
package durable
