package excuse

// The excuses for leases and lists for which checks plead.
const (
	DeposedLeader    = "deposed-leader"
	LeaderClock      = "leader-clock"
	LeaseByDate      = "lease-by-date"
	OtherRevoker     = "other-revoker"
	LocalMembers     = "local-member-list"
	FullTransactions = "transaction-over-quota"
)

var ofLeases = []Excuse{
	{
		Name:     DeposedLeader,
		Reason:   "keep-alives and TTL queries don't go through Raft, and the leader had just been replaced, or a fault was holding it up",
		Symptoms: "lease: vanished, lease-not-found, lease-not-listed, wrong-remaining-time, renewed-after-revoke; discovery: vanished",
	},
	{
		Name:     LeaderClock,
		Reason:   "leases run on the leader's clock, and a fault had changed that clock; --lifetimes turns this excuse off",
		Symptoms: "lease: vanished, vanished-by-old-leader, lease-not-found, lease-not-listed, wrong-remaining-time, never-expired; discovery: vanished, vanished-by-old-leader, never-expired",
	},
	{
		Name:     LeaseByDate,
		Reason:   "etcd 3.4 expires leases by the wall clock, so they last longer if a fault sets that clock back",
		Etcd:     true,
		Releases: []string{"3.4"},
		Symptoms: "lease: never-expired; discovery: never-expired",
	},
	{
		Name:     OtherRevoker,
		Reason:   "there are signs of another client, which may have revoked the lease; a simulation has no other clients, so it never gets this excuse",
		Guess:    true,
		Symptoms: "lease: vanished, vanished-by-old-leader, lease-not-found, lease-not-listed; discovery: vanished, vanished-by-old-leader",
	},
	{
		Name:     LocalMembers,
		Reason:   "etcd 3.4 can't list its members linearizably, so a member that is behind may not know of the last change",
		Etcd:     true,
		Releases: []string{"3.4"},
		Symptoms: "lists: wrong-members",
	},
	{
		Name:     FullTransactions,
		Reason:   "these releases reject every transaction while the database is over its quota",
		Etcd:     true,
		Releases: []string{"3.4.0–3.4.19", "3.5.0–3.5.6"},
		Symptoms: "lists: refused-cleanup",
	},
}
