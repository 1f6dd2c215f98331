// Package leases checks leases and the keys that are attached to them.
//
// The rules are those of etcd's "Lease API", and of its lease/lessor.go. A key belongs to the lease of its newest put, and no two live
// leases have the same ID. The granted TTL may be longer than the requested one: etcd's minimum is one and a half election timeouts.
//
// # Early expiry
//
// A key must live for the TTL, unless a client deletes it, overwrites it without the lease, or revokes the lease. The TTL counts from the
// call of a grant or keep-alive, because the store may have processed the request at once. The key counts as expired from the moment at
// which a client saw that it was gone.
//
// A keep-alive doesn't go through Raft, so a leader that has been replaced can still acknowledge one, and the new leader never learns of
// it. The excuse "deposed-leader" applies if a higher term had been seen, if the term changed within two seconds plus two election timeouts
// before the keep-alive, or if a fault had stopped or delayed the leader. It never covers a grant. Nor does it apply if the log shows that
// a former leader revoked the lease in the term in which it was renewed ("vanished-by-old-leader").
//
// In the Raft log, an expiry looks the same as a client's revocation. So in real time, an early expiry is unknown if the revocation came
// through a member that had never been the leader, or if there is any other sign of another client.
//
// If the leader's monotonic clock jumps ahead by a minute, all of the load's leases expire at once. The excuse "leader-clock" covers that.
//
// # Late expiry
//
// Keep-alives aren't in the Raft log, so a new leader restarts every TTL, and adds an election timeout. The check therefore counts the TTL
// from the last keep-alive, fault, or election, and adds an election timeout, too. The store then has 30 s to delete the keys, or 5 s in
// simulated time. With 1,000 leases or more, a new leader spreads their expiry over a longer time, so there is no bound.
//
// # Answers about leases
//
// The leader answers keep-alives and TimeToLive by itself, and may be 4 s behind a revocation that another member has acknowledged. The
// remaining time is rounded down to seconds. A member's list of leases is its own view, so it only has to reflect the grants and
// revocations that went through that member.
//
// # Findings
//
//   - "vanished", "vanished-by-old-leader": a key disappeared within the TTL after the call of the last acknowledged grant or keep-alive,
//     although no client removed it.
//   - "ended-in-parts": the keys of a lease were deleted at different revisions.
//   - "alive-after-revoke", "put-after-revoke": after an acknowledged revocation, a linearizable read showed a key of the lease, or a put
//     with the lease succeeded.
//   - "renewed-after-revoke": more than 4 s after an acknowledged revocation, the lease was renewed or had time left.
//   - "exists-after-revoke": the ID of a revoked lease couldn't be granted again.
//   - "granted-changed": the granted TTL changed.
//   - "never-expired": a key outlived its lease by 30 s, or by 5 s in simulated time. Any keep-alive, fault, or election restarts the TTL.
//   - "lease-not-found": the store answered "lease not found" while the lease had to be alive.
//   - "wrong-remaining-time": "TimeToLive" reported a time outside of the earliest and the latest possible expiry.
//   - "lease-not-listed", "listed-after-revoke": a member's list lacks a lease that was granted through it, or has one that was revoked
//     through it.
//
// # Limits
//
// The check assumes that clocks agree within 1% and 10 ms. Late expiry isn't judged if the election timeout is unknown, or if the store
// started with data.
//
// etcd doesn't guarantee:
//
//   - That a key expires on time. It is usually about half a second late, and a new leader gives every lease its full TTL again (or less,
//     with "LeaseCheckpoint"). The check reports the longest delay.
//   - That the owner notices the expiry. A paused client still believes that it holds its lock. So a lock or election is unsafe without
//     fencing: each write must check the create revision of the lock's key. Compare the workloads "lock-set" and "lock-etcd-set".
//
// # Wrong clocks
//
// etcd measures a lease's TTL on the leader's monotonic clock. If that clock runs four times as fast, a lease of 10 s expires after 2.5 s.
// A wrong date never makes a lease expire early, but in etcd 3.4, setting the date back makes leases last longer.
package leases
