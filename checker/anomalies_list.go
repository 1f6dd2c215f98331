package checker

// anomalies has every kind of finding of every check.
var anomalies = []Anomaly{
	// Reads and writes.
	{
		"Stale read", "a client read an old state, although a newer write had finished",
		"A read that starts after a write has finished must see that write or a later one. Nothing wrote the old data again in between.",
		"linearizable: stale; set: stale; revisions: read went back",
	},
	{
		"Non-monotonic read", "a client read an older state than it had read before",
		"With monotonic reads, a session never sees a key go back to an earlier state.",
		"serializable: non-monotonic-read",
	},
	{
		"Own write not read", "a client read a state from before its own write",
		"With read-your-writes, a session sees each of its acknowledged writes, or a later one.",
		"serializable: missed-own-write",
	},
	{
		"Inconsistent session", "a client wrote a value, read another state, and then read its own value",
		"If the other state is older, the first read broke read-your-writes. If it is newer, the second one broke monotonic reads.",
		"serializable: inconsistent-session",
	},
	{
		"Lost write", "the store acknowledged a write, and later didn't have it",
		"An acknowledged write must stay until another one replaces or deletes it, whatever happens to the members.",
		"linearizable: lost; durable: lost; set: lost; objects: lost; raft: acknowledged-not-in-log",
	},
	{
		"Lost update", "a write was based on a value that another write had already replaced",
		"Only one write can replace a given value. The other one must see the new value, or fail.",
		"linearizable: lost-update; transactions: lost-update",
	},
	{
		"Read from the future", "a client saw a change before it was made",
		"A response can only contain data that had been written by the time it was sent.",
		"linearizable: future; revisions: from the future, foretold; serializable: from-the-future; watch: from-the-future; transactions: future-read; objects: early",
	},
	{
		"Value never written", "a client saw a value that no successful write put there",
		"A store can only return what was written to it. All writes were recorded, including those without a response.",
		"linearizable: never-written; serializable: never-written; durable: never written; set: unexpected; objects: unexpected; transactions: garbage-read; bank: no-number; revisions: unasked",
	},
	{
		"Failed write took effect", "a write was reported as failed, but a client saw its value",
		"A definite failure guarantees that nothing has changed. If that isn't certain, the outcome must be reported as unknown.",
		"linearizable: failed-write; serializable: failed-write; transactions: G1a, dirty-update; client: not-failed",
	},
	{
		"Dirty read", "a client saw data of a transaction that hadn't finished",
		"Others may only see the state before a transaction or after it, never one in between.",
		"linearizable: intermediate; transactions: G1b",
	},
	{
		"Contradicting answers", "clients got responses that can't all be true",
		"Each operation must take effect at one moment between its call and its return. Every such order of these operations makes a response wrong.",
		"linearizable: no-order; objects: impossible-sum",
	},
	{
		"Inconsistent snapshot", "a response doesn't match what the store held at its revision",
		"A revision names one state of the whole store. Everything that is read at that revision must come from that state.",
		"linearizable: answer; revisions: answer, effect, not as numbered, key went back; serializable: missing-key, stale-for-its-revision, wrong-value",
	},
	{
		"Revision went back", "a client got an older revision after a newer one had been returned",
		"Revisions only grow, so a later response can't have a lower one.",
		"linearizable: early; revisions: went back, early; serializable: went-back",
	},
	{
		"Revision wrongly refused", "a client was told that a revision doesn't exist yet, after it had been returned",
		"A revision that any client has seen exists for all later requests, until it is compacted.",
		"revisions: refused as future",
	},
	{
		"Key wrongly denied", "a request was rejected because of a missing key, although the key was there",
		"A key exists for all requests until it is deleted.",
		"revisions: refused as missing; election: leader-refused",
	},
	{
		"Conflicting revisions", "responses disagree about what was written at a revision",
		"Each revision belongs to one write, and never changes its meaning. A key is created before it is changed.",
		"revisions: two values, two keys, used twice, reused, created late; watch: contradiction",
	},
	{
		"Wrong compaction", "a response contradicts how far the store's history was compacted",
		"Revisions before a finished compaction must be rejected, and later ones must stay readable.",
		"linearizable: compaction; watch: wrongly-compacted",
	},
	{
		"Write applied twice", "a write that was sent once took effect more than once",
		"Each request was sent once, so it may take effect once at most.",
		"raft: twice-in-log; set: duplicated; objects: duplicated; transactions: duplicate-elements",
	},
	{
		"Retried write applied twice", "a write that was sent again with the same client and sequence number took effect more than once",
		"With exactly-once, every member must recognize a retry. The table of sessions is replicated state, and must survive snapshots, restarts, and leader changes.",
		"transactions: retry-applied-twice; linearizable: retry-applied-twice; durable: retry-applied-twice",
	},
	// Members.
	{
		"Members disagree", "members have different data for the same point in the log",
		"All members apply the same entries in the same order, so they must have the same data.",
		"durable: members differ; hashes: hash-mismatch, compaction-skipped; raft: log-matching, state-machine-safety",
	},
	{
		"Corruption alarm", "the store rejects requests because it considers its own data corrupt",
		"Unless files were damaged, either the members have come to disagree, or the store's own check is wrong.",
		"hashes: corruption-alarm",
	},
	{
		"Two leaders", "two members led in the same term",
		"A leader needs the votes of a majority, and each member votes once in a term. Two majorities always share a member.",
		"leader-terms: two leaders; raft: election-safety",
	},
	{
		"Voted twice", "a member voted for two candidates in one term",
		"A member must remember its vote, also after a restart. Otherwise, two candidates can both win.",
		"leader-terms: two votes; raft: voted-twice",
	},
	{
		"Leader without a majority", "a member led although too few members had voted for it",
		"Only the votes of a majority rule out a second leader in the same term.",
		"leader-terms: too few votes",
	},
	{
		"Commit without a majority", "an entry counted as committed although too few members had it",
		"An entry is only safe once a majority has it, because then every later leader has it too.",
		"leader-terms: committed too early; raft: not-on-majority",
	},
	{
		"Committed entry lost", "a new leader lacked an entry that had been committed",
		"Members may only vote for a candidate whose log is as new as their own, so every leader has all committed entries.",
		"raft: leader-completeness",
	},
	{
		"Raft state went back", "a member's term or commit index decreased",
		"Terms and commit indexes only grow. A member that forgets them can undo what it has promised.",
		"leader-terms: term went back; raft: term-went-back, commit-went-back",
	},
	{
		"Member crashed", "a member panicked or exited on its own",
		"A member must survive every request and every fault, except one that is meant to terminate it.",
		"crashes: panic, fatal, runtime, exit, exception",
	},
	{
		"Assertion failed", "an assertion in the server's own code failed",
		"The server's authors have stated that this must never happen.",
		"assertions: failed",
	},
	{
		"No recovery", "a member was still stuck long after it should have recovered",
		"Once a majority is running and connected, it must elect a leader, and each of its members must respond and catch up.",
		"recovery: no-answer, no-leader, behind, no-service",
	},
	{
		"Cluster stalled", "a healthy quorum served no request for many election timeouts",
		"A majority of members that run and can reach each other must elect a leader and serve, whatever happens to the others.",
		"availability: stall",
	},
	{
		"Member stalled", "a member served no request for a long time, although no fault was active",
		"While all members run and can reach each other, each of them must serve.",
		"availability: member-stall",
	},
	{
		"Membership change stuck", "a healthy cluster didn't remove, add, promote, or downgrade a member for over a minute",
		"A cluster with a leader must be able to change its members, or a lost machine can't be replaced.",
		"availability: stuck-change",
	},
	{
		"Member lists differ", "members that had caught up kept disagreeing about who is in the cluster",
		"All members must apply the same membership changes, or they count different quorums.",
		"recovery: member-lists-differ",
	},
	{
		"Join stuck", "a new member made no progress after a fault had interrupted its join, until its data was erased",
		"A member that is restarted or cut off while it joins should be able to go on.",
		"recovery: stuck-join",
	},
	{
		"Leadership transfer fails", "a healthy cluster carried out none of several leadership transfers",
		"A leader must be able to hand over to a member that has caught up, or each restart of the leader causes an outage.",
		"recovery: no-transfer",
	},
	{
		"No stable leader", "the members elected one leader after another although no fault was active, or one action caused needless elections again and again",
		"A leader that can reach all members must remain the leader, because every election interrupts the service.",
		"availability: needless-elections",
	},
	{
		"Shutdown hangs", "a member was still running a minute after it was asked to shut down",
		"A member must exit when it is asked to, or a restart or an upgrade can't go on.",
		"recovery: hung-shutdown",
	},
	{
		"Heal failed", "a correct recovery procedure didn't restore the cluster, although no other fault was active",
		"A store's recovery procedures must work, or a single failure becomes permanent.",
		"recovery: not-healed",
	},
	{
		"Unrequested change", "something changed although no request, or only a rejected request, asked for that change",
		"A request may only change what it names, and a rejected request must have no effect.",
		"lists: unnamed-change, refused-change",
	},
	{
		"Contender left behind", "a client gave up waiting for a lock or a leadership, but its key stayed",
		"A request that fails must leave nothing behind, or a contender that no longer exists blocks all later ones.",
		"lock: left-behind; election: left-behind",
	},
	{
		"Leak", "a member's use of a resource kept growing, and stayed high after its clients had disconnected",
		"A member must release what it no longer needs, or it runs out of memory, descriptors, or disk space in the end.",
		"leaks: leak",
	},
	{
		"Data lost", "a member no longer has all of the run's initial data",
		"Every key, revision, and lease that a cluster starts with must survive, except what a compaction removes.",
		"survival: data-lost",
	},
	{
		"Data race", "the race detector reported a data race in a member",
		"Two threads used the same memory without synchronization, so the result is undefined.",
		"crashes: race",
	},
	{
		"Sanitizer report", "a sanitizer found an error in a member, such as undefined behavior",
		"The program did something that its language forbids, or that can make it hang.",
		"crashes: sanitizer",
	},
	{
		"Busy loop", "a member kept a core busy for seconds without doing any work",
		"A member that has nothing to do must wait, so that it leaves the CPU to others.",
		"crashes: busy-loop",
	},
	{
		"Write lost in a power cut", "the store acknowledged a write, and wouldn't have had it after a power cut",
		"A write may only be acknowledged after a majority has synced it to disk.",
		"power-cuts: lost, not-durable, skipped",
	},
	{
		"No restart after a power cut", "a member can't start from the files that a power cut leaves",
		"Files must be written in an order that leaves them usable at every moment.",
		"power-cuts: no-start",
	},
	{
		"No writes after a power cut", "the members start from the files that a power cut leaves, but don't accept writes again",
		"Files must be written in an order that leaves them usable at every moment.",
		"power-cuts: no-writes",
	},
	// Transactions.
	{
		"Dirty write", "transactions overwrote each other's writes in different orders",
		"Transactions must appear to run one after another, so their writes have the same order on every key and for every reader.",
		"transactions: G0, incompatible-order",
	},
	{
		"Circular information flow", "each of several transactions depends on the writes of another of them",
		"Transactions must appear to run one after another. Here, each would have to come before the next, in a cycle.",
		"transactions: G1c",
	},
	{
		"Read skew", "a transaction missed a write that must have come before it",
		"Transactions must appear to run one after another. Here, each would have to come before the next, in a cycle.",
		"transactions: G-single, G-nonadjacent",
	},
	{
		"Write skew", "transactions each missed a write of the other",
		"Transactions must appear to run one after another. Here, each would have to come before the next, in a cycle.",
		"transactions: G2-item",
	},
	{
		"Transaction contradicts itself", "a transaction read something other than what it had just read or written",
		"Nothing else may change the data while a transaction runs.",
		"transactions: internal",
	},
	{
		"Bank doesn't balance", "a client saw accounts that no series of transfers can produce",
		"Transfers are atomic, and only move money that is there. So all accounts stay, their total is constant, and none is negative.",
		"bank: accounts-vanished, account-missing, wrong-total, below-zero; objects: wrong-total, below-zero",
	},
	// Watches.
	{
		"Missed watch event", "a watcher never received a change to a watched key",
		"A watch must deliver every change of its keys, or end with an error.",
		"watch: unreliable, silent; objects: skipped",
	},
	{
		"Watch events out of order", "a watcher got changes or progress notifications in the wrong order",
		"A watch must deliver changes in the order of their revisions. A progress notification promises that all earlier ones were delivered.",
		"watch: unordered, behind-bookmark, bookmark-went-back; objects: out-of-order, diverged",
	},
	{
		"Duplicate watch event", "a watcher got the same change twice",
		"A watch must deliver each change once.",
		"watch: duplicate",
	},
	{
		"Transaction split by a watch", "a watcher got the changes of one revision in several parts",
		"The changes of a revision must arrive together, or the watcher sees a state that never existed.",
		"watch: not-atomic",
	},
	{
		"Wrong watch event", "a watcher got an event that it hadn't asked for, or one with wrong contents",
		"A watch must deliver the changes that it was asked for, as they were made.",
		"watch: filter, before-start, wrong-version, no-previous, wrong-previous",
	},
	// Leases, locks, and elections.
	{
		"Lease expired early", "a key disappeared while its lease was still valid",
		"A grant or renewal promises that the lease's keys stay for its time to live.",
		"lease: vanished, vanished-by-old-leader; discovery: vanished, vanished-by-old-leader",
	},
	{
		"Key outlived its lease", "a key was still there after its lease had ended",
		"When a lease ends, all its keys are deleted at once, and it can't get new ones.",
		"lease: alive-after-revoke, put-after-revoke, ended-in-parts; discovery: listed-after-leaving",
	},
	{
		"Lease never expired", "a key was still there long after its lease should have expired",
		"A lease that isn't renewed must expire soon after its time to live, or what it guards is never released.",
		"lease: never-expired; discovery: never-expired",
	},
	{
		"Wrong answer about a lease", "a client was told something about a lease that contradicts its grant, renewal, or revocation",
		"A lease exists from its grant until it expires or is revoked, and its remaining time follows from its last renewal.",
		"lease: lease-not-found, exists-after-revoke, renewed-after-revoke, wrong-remaining-time, lease-not-listed, listed-after-revoke",
	},
	{
		"Lease changed its length", "a client was told a different TTL than the lease was granted with",
		"A lease keeps the time to live with which it was granted.",
		"lease: granted-changed",
	},
	{
		"Lock held twice", "a client got a lock that another client held",
		"A lock belongs to the client that has waited longest, until its key is deleted.",
		"lock: two-holders",
	},
	{
		"Lock granted after its session ended", "a client was told that it holds a lock that it had already lost",
		"A client only holds a lock while its key exists. After that, the next client gets it.",
		"lock: granted-without-key",
	},
	{
		"Waiter never told", "a client kept waiting for its turn after it had lost its place",
		"A client whose key was deleted can't get its turn any more, so its request must fail.",
		"lock: kept-waiting; election: kept-waiting",
	},
	{
		"Two election winners", "a client was told that it leads while another one did",
		"The oldest candidate is the only leader, and only while its key exists.",
		"election: two-leaders, won-too-early",
	},
	{
		"Leader without a lease", "a client was told that it leads, although its lease had ended",
		"The oldest candidate is the only leader, and only while its key exists.",
		"election: won-without-key, proclaimed-without-key",
	},
	{
		"Wrong leader reported", "a client saw the wrong leader of an election",
		"The oldest candidate is the only leader, and only while its key exists.",
		"election: wrong-leader, wrong-leader-key, wrong-election, leader-gone, leader-not-shown",
	},
	// The cluster.
	{
		"Wrong list of members", "a client got a member list that doesn't match the cluster",
		"The members only change when one is added or removed.",
		"lists: wrong-members",
	},
	{
		"Wrong change of members", "the cluster accepted an unsafe membership change, or didn't apply one that it had accepted",
		"A cluster must reject membership changes that endanger its quorum, and apply those that it accepts.",
		"lists: wrong-change",
	},
	{
		"Bad backup", "a member sent a backup that is damaged, or that lacks writes",
		"A backup must be readable, and contain every write that its member had acknowledged.",
		"lists: damaged-backup, stale-backup",
	},
	{
		"Wrong list of alarms", "an alarm list included an inactive alarm, or omitted an active one",
		"An alarm is listed from when it is raised until it is cleared, and the store rejects writes during that time.",
		"lists: alarm-missing, alarm-without-effect, healthy-despite-alarm",
	},
	{
		"Cleanup refused", "a full store rejected a request that needs no space",
		"A full store must still allow reads, deletions, and compactions, or nobody can make room.",
		"lists: refused-cleanup",
	},

	// Permissions.
	{
		"Permission bypassed", "a user performed an operation without permission",
		"Every part of a request needs the permissions and the password that are valid at that time.",
		"auth: allowed, allowed-nested, allowed-previous, allowed-lease, allowed-watch, old-password",
	},
	{
		"Access wrongly denied", "a user was denied an operation despite having permission",
		"A permission or password is valid from the moment at which its change was acknowledged.",
		"auth: refused, login-refused",
	},
	{
		"Wrong list of users or roles", "an administrator received an incorrect list of users, roles, or permissions",
		"The users and roles that the store reports must match the changes that it has acknowledged.",
		"auth: wrong-list",
	},
	// Programs.
	{
		"Members answer differently", "members that had caught up gave different responses to the same request",
		"Once a member has applied all writes, its responses must match those of every other member.",
		"program: members-differ",
	},
	{
		"Maintenance changes an answer", "a response differs from the response to the same requests in a cluster without maintenance",
		"Clients must not be able to tell from later responses that a member was restarted, fell behind, or was replaced.",
		"program: disturbed",
	},
	{
		"Changed answer", "a response differs from the one that the test program expects",
		"The test program's expect line holds the response of another build, or the response that its author intended.",
		"program: unexpected",
	},
	{
		"Request hangs", "a member never responded to a request, although the cluster had a quorum",
		"A member that can reach a quorum must respond, even if only with an error.",
		"program: hangs",
	},
	// Client programs.
	{
		"Client sent a write twice", "the client program repeated a write by itself",
		"A write without a response may have taken effect. Sending it again can apply it twice.",
		"client: repeated",
	},
	{
		"Client gave a wrong answer", "the client program returned something that the store hadn't sent",
		"A client must pass on the store's responses. If it responds by itself, as from a cache, it must give the same guarantees as the store.",
		"client: own-answer, made-up",
	},
	{
		"Client broke the protocol", "the client program didn't respond as the protocol requires",
		"A client program must send one valid response to each request, and no others.",
		"client: protocol, extra-answer",
	},
}
