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
package lists
