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
// The findings are:
//
//   - "two-holders": the lock was granted while another client's older key existed. For a mutex in an imported history, which has no leases
//     or revisions: two clients held it at the same time.
//   - "granted-without-key": the lock was granted after the holder's key was deleted, as etcd did before 3.5.
//   - "kept-waiting": a client was still waiting a second after its member had deleted its key, although no fault was active. For etcd,
//     this is a known bug, and only counts with --strict.
//   - "left-behind": a client gave up waiting, and a second later its key was still in line. Only simulated runs without proxies, sites, or
//     added delays are judged.
//
// # election
//
// The answer to a campaign has the revision at which the campaign began, not the one at which it was won, so the check doesn't use that
// revision.
//
// The findings are:
//
//   - "won-without-key": a candidate won, although its key had been deleted while it waited behind an older candidate.
//   - "won-too-early": a candidate won while an older candidate still existed, or before an older candidate proclaimed a value.
//   - "two-leaders": a proclamation succeeded while an older candidate existed.
//   - "proclaimed-without-key": a proclamation succeeded after the candidate's key was deleted.
//   - "wrong-leader", "leader-gone", "leader-not-shown", "wrong-election", "wrong-leader-key": an answer doesn't name the oldest candidate
//     as the leader.
//   - "leader-refused": a proclamation was refused, although the leader's key existed throughout the request.
//   - "kept-waiting", "left-behind": as for "lock".
package locks
