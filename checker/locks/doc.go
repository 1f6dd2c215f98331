// Package locks checks the locks and elections that clients contend for.
//
// # lock
//
// The rules are those of etcd's concurrency/mutex.go. At the revision at which a lock is granted, the holder's key must exist, and no other
// client may have an older key. "two-holders" needs proof that the older key still existed at the grant: it was deleted at a later
// revision, or a watch of all keys covered the time and showed no deletion.
//
// That two clients believe at the same time that they hold a lock is what fencing is for (Kleppmann, "How to do distributed locking",
// 2016), so it is only counted.
//
// "left-behind" needs a client that gave up after waiting for at least 500 ms, because it may otherwise still have been waiting for its key
// to be created. It isn't judged within 10 s of a fault.
//
// # election
//
// The answer to a campaign has the revision at which the campaign began, not the one at which it was won, so the check doesn't use that
// revision.
package locks
