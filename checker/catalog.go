package checker

import (
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

// All is the catalog of checkers, in the order in which they are reported. docs/EXTENDING.md explains how to add one.
var All = []Checker{
	incremental("linearizable", "every operation takes effect at one moment between its call and its return", followLinearizable),
	incremental("durable", "no acknowledged write is missing at the end, on any member", followDurable),
	incremental("revisions", "revisions never decrease, none is used twice, and every answer matches the store's contents at its revision", followRevisions),
	incremental("leader-terms", "each term has at most one leader, and no member's term decreases", followLeaderTerms),
	whole("crashes", "no member panicked, logged a fatal error, or exited on its own", checkCrashes, never),
	incremental("activity", "enough operations succeeded for the other verdicts to be meaningful", followActivity),
	incremental("serializable", "every serializable read shows the store at one revision, and no client sees an older one later", followSerializable),
	incremental("watch", "every watch delivers all changes once, in order, and whole transactions together, also after it resumes", followWatches),
	incremental("raft", "each term has one leader, the members' logs match, and contain every committed or acknowledged write", followRaft),
	incremental("hashes", "all members have the same hash of the store at the same revision", followHashes),
	whole("survival", "every key, revision, and lease that the run started from is still there, on every member", checkSurvival, never),
	whole("power-cuts", "no power cut at any moment loses an acknowledged write, or leaves disks from which members can't start", checkPowerCuts, hasDisks),
	incremental("transactions", "transactions are strictly serializable: their dependencies and real-time order have no cycle", followTransactions),
	whole("bank", "the total of all accounts never changes, and no balance is negative", checkBank, namesKeys(bankPrefix)),
	whole("set", "sets contain every element that was added, once, and no others; reads aren't stale", checkSet, namesKeys(setPrefixes...)),
	incremental("lease", "no key disappears before its lease expires, and none remains after its lease has ended", followLeases),
	incremental("discovery", "services are listed while they keep their leases alive, and not after they have left", followDiscovery),
	incremental("lock", "each lock has one holder at a time: the client that has waited longest, while its key exists", followLocks),
	incremental("election", "at each revision, the oldest candidate is the only leader", followElections),
	whole("auth", "users can do what they are permitted to do, and nothing else", checkAuth, hasUsers),
	whole("objects", "counters, queues, banks, and watch logs in imported histories behave correctly", checkObjects, hasObjects),
	whole(clientCheck, "the client program sent each write once, gave no wrong answers of its own, and kept to the protocol", checkClient, hasClientProgram),
	whole("recovery", "once all faults are healed, every member answers, has a leader, and catches up within 30 s", checkRecovery, never),
	incremental("availability", "how long the store was unavailable around each fault; never affects the verdict", followAvailability),
}

func namesKeys(prefixes ...string) func(*window) bool {
	return func(w *window) bool { return w.rules.Names(prefixes...) }
}

func hasDisks(w *window) bool {
	return slices.ContainsFunc(w.h.Evidence, func(e history.Evidence) bool { return e.Disk != nil })
}

func hasUsers(w *window) bool         { return w.seen.users }
func hasObjects(w *window) bool       { return w.seen.objects }
func hasClientProgram(w *window) bool { return w.h.Meta.Client != "" }
