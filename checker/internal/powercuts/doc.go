// Package powercuts checks what a power cut at any moment would have left on the members' disks.
//
// docs/CHECKING.md has the rules and limits.
//
// For etcd, the method has four steps. This package has the verdicts and the choice of moments.
//
//  1. The FUSE file system records every write, sync, and change to a directory.
//  2. After the run, these operations are replayed. What is certain to survive only changes at a sync, so it is enough to examine each
//     member's log and database after each sync.
//  3. An unsynced sector may survive in any state that it has had since the last sync. Random versions of the log's end and of the database
//     must therefore be readable, too.
//  4. Real members of the same release are started from the suspicious disks, and asked for the write.
//
// The replay keeps unsynced data in a temporary file, which keeps growing if members never sync.
//
// # Stores of target files
//
// Their files can't be read, so members are restarted from the disks at the moments that [Sample] chooses. If a member exits, the cluster is
// started again from that moment with all unsynced data, and the finding is only "no-start" if all members start then.
//
// [Promise] says what a key must hold after a power cut.
package powercuts
