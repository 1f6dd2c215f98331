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
package leases
