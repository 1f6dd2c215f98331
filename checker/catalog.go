package checker

import (
	"context"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/assertions"
	"github.com/whitewater-kv/whitewater/checker/internal/auth"
	"github.com/whitewater-kv/whitewater/checker/internal/client"
	"github.com/whitewater-kv/whitewater/checker/internal/health"
	"github.com/whitewater-kv/whitewater/checker/internal/keys"
	"github.com/whitewater-kv/whitewater/checker/internal/leaks"
	"github.com/whitewater-kv/whitewater/checker/internal/leases"
	"github.com/whitewater-kv/whitewater/checker/internal/lists"
	"github.com/whitewater-kv/whitewater/checker/internal/locks"
	"github.com/whitewater-kv/whitewater/checker/internal/objects"
	"github.com/whitewater-kv/whitewater/checker/internal/powercuts"
	"github.com/whitewater-kv/whitewater/checker/internal/programs"
	"github.com/whitewater-kv/whitewater/checker/internal/raft"
	"github.com/whitewater-kv/whitewater/checker/internal/watches"
	"github.com/whitewater-kv/whitewater/history"
)

// All is the catalog of checkers, in the order in which they are reported. docs/EXTENDING.md explains how to add one.
var All = []Checker{
	incremental("linearizable", "every operation takes effect at one moment between its call and its return", keys.Linearizable),
	incremental("durable", "no acknowledged write is missing at the end, on any member", keys.Durable),
	incremental("revisions", "revisions never decrease, none is used twice, and every response matches the store's contents at its revision", keys.Revisions),
	incremental("leader-terms", "each term has at most one leader, and no member's term decreases", raft.LeaderTerms),
	whole("crashes", "no member panicked, logged a fatal error, or exited on its own", health.Crashes, never),
	incremental("activity", "enough operations succeeded for the other verdicts to be meaningful", health.Activity),
	incremental("serializable", "a read that may be stale returns only written values, matches its revision, and keeps the promised session guarantees", keys.Serializable),
	incremental("watch", "every watch delivers all changes once, in order, and whole transactions together, also after it resumes", watches.Watches),
	incremental("raft", "each term has one leader, the members' logs match, and contain every committed or acknowledged write", raft.Logs),
	incremental("hashes", "all members have the same hash of the store at the same revision", raft.Hashes),
	whole("survival", "every key, revision, and lease that the run started from is still there, on every member", keys.Survival, never),
	whole("power-cuts", "no power cut at any moment loses an acknowledged write, or leaves disks from which members can't start", powercuts.Check, hasDisks),
	incremental("transactions", "transactions are strictly serializable: their dependencies and real-time order have no cycle", keys.Transactions),
	whole("bank", "the total of all accounts never changes, and no balance is negative", ofWorkload(objects.Bank), namesKeys(objects.BankPrefix)),
	whole("set", "sets contain every element that was added, once, and no others; reads aren't stale", ofWorkload(objects.Sets), namesKeys(objects.SetPrefixes...)),
	incremental("lease", "no lease expires early or long after its time, no key outlives its lease, and lease responses are correct", leases.Leases),
	incremental("discovery", "services are listed while they keep their leases alive, and not after they have left", leases.Discovery),
	incremental("lock", "each lock has one holder at a time: the client that has waited longest, while its key exists", locks.Locks),
	incremental("election", "at each revision, the oldest candidate is the only leader", locks.Elections),
	incremental("lists", "the member and alarm lists are accurate, and requests have no unintended side effects", lists.Lists),
	whole("auth", "users can do what they are permitted to do, and nothing else", auth.Check, hasUsers),
	whole("objects", "counters, queues, banks, and watch logs in imported histories behave correctly", objects.Imported, hasObjects),
	whole(client.Name, "the client program sent each write once, introduced no wrong responses, and followed the protocol", client.Check, hasClientProgram),
	whole("recovery", "once all faults are healed, every member responds, has a leader, and catches up within 30 s; no shutdown hangs", health.Recovery, never),
	incremental("availability", "a healthy quorum keeps serving requests, and so does every member while no fault is active", health.Availability),
	whole("leaks", "no goroutines, sockets, files, or memory keep growing and outlive the clients", leaks.Check, never),
	whole(programs.Name, "all members return the same, expected responses to a test program, and no request hangs", programs.Check, hasProgram),
	whole("assertions", "none of the server's Antithesis SDK assertions failed", assertions.Check, never),
}

// ofWorkload skips a check for a list of requests.
func ofWorkload(judge check.Func) check.Func {
	return func(ctx context.Context, h *history.History, limits Limits) Result {
		if h.Meta.Listed() {
			return Result{Verdict: Skipped, Why: check.NeedsWorkload}
		}
		return judge(ctx, h, limits)
	}
}

func namesKeys(prefixes ...string) func(*check.Window) bool {
	return func(w *check.Window) bool { return w.Rules.Names(prefixes...) }
}

func hasDisks(w *check.Window) bool {
	return slices.ContainsFunc(w.History.Evidence, func(e history.Evidence) bool { return e.Disk != nil })
}

func hasProgram(w *check.Window) bool       { return w.History.Meta.Programmed() }
func hasUsers(w *check.Window) bool         { return w.Seen.Users }
func hasObjects(w *check.Window) bool       { return w.Seen.Objects }
func hasClientProgram(w *check.Window) bool { return w.History.Meta.HasClientProgram() }
