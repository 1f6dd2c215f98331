// Package lists checks what a cluster says about its own members and alarms, the backups that it hands out, and that requests only change
// what they name.
//
// The operation "maintain" of the workload "api" downloads backups, as "etcdctl snapshot save" does. One of more than 16 MiB is broken off.
// A backup isn't judged after a fault may have damaged the member's files, and it may lack puts from before a restart, because the new
// process may still be catching up.
//
// "wrong-change" means that etcd promoted a learner that had never run, gave two members one address, or answered an update or a removal
// with a list that lacks the change. The fault "remove" notices that, and this package only reports it.
//
// With the workload "edges", the check compares successive lists of everything that a member can list. A change is "unnamed-change" if no
// request in between names it, as when an update of a member's address also promotes the member. A request without an answer explains any
// later change of what it names. The lists leave out leases that may expire during the run, and their keys.
//
// # Findings
//
//   - "wrong-members": a list lacks the member that answered, or differs from an earlier list although no fault changed the membership.
//   - "wrong-change": during the fault "remove" with the shape "fumbled", etcd accepted an invalid change of the members, or answered with
//     a list that lacks the change.
//   - "alarm-missing": no alarm was listed while a fault kept the store full.
//   - "alarm-without-effect": the alarm "NOSPACE" was listed, and a later put succeeded before the alarm was cleared.
//   - "healthy-despite-alarm": a member listed that alarm, and then answered "/health" with success.
//   - "refused-cleanup": etcd refused a request for lack of space, although it only reads, deletes, revokes, or compacts.
//   - "damaged-backup": a backup of a store that promises backups has a wrong checksum or unreadable pages.
//   - "stale-backup": a backup lacks a put that the same member had acknowledged since its last start.
//   - "unnamed-change": something changed, although no request names it.
//   - "refused-change": something changed, although every request that names it was refused.
//
// The check doesn't judge "/health" behind a proxy, serializable lists of members once the membership has changed, or leases that may
// expire during the run.
package lists
