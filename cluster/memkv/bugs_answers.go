package memkv

import (
	"github.com/whitewater-kv/whitewater/history"
)

// answerBugs leave the data right, and give wrong answers about keys, leases, revisions, members, and alarms.
var answerBugs = []Bug{
	answerBug("denies-lease", "a put is rejected because of its lease, although the lease exists", "lease", 3,
		func(req history.Request) bool { return req.Kind == history.Put && req.Lease != 0 }, refusal(errNoLease)),
	answerBug("denies-revision", "a read of a past revision is rejected as a future revision", "revisions", 3,
		func(req history.Request) bool { return req.Kind == history.Range && req.Revision > 0 }, refusal(errFuture)),
	answerBug("denies-key", "a put that keeps the value or the lease of its key is rejected, although the key exists", "revisions", 2,
		func(req history.Request) bool { return req.KeepsPart() }, refusal(errNoKey)),
	in("election", answerBug("denies-leader", "a leader's proclamation is rejected, although its key exists", "election", 2,
		func(req history.Request) bool { return req.Kind == history.Proclaim }, refusal(errNotLeader))),
	answerBug("remaining-time-grows", "a lease reports a minute more than it was granted", "lease", 1,
		func(req history.Request) bool { return req.Kind == history.TimeToLive },
		func(s *sim, n *node, req history.Request) history.Result {
			return history.Result{Outcome: history.OK, Header: s.header(n), Lease: req.Lease, TTL: 60}
		}),
	answerBug("lists-no-leases", "a member lists no leases", "lease", 1, inspects("leases"), listing()),
	answerBug("lists-a-stranger", "a member lists only a member that doesn't exist", "lists", 2, inspects("members"), listing("dead")),
	answerBug("lists-false-alarm", "a member lists an alarm that was never raised", "lists", 1, inspects("alarms"), listing(history.NoSpace)),
}

type answerer = func(*sim, *node, history.Request) history.Result

// answerBug returns a bug that gives an answer of its own to some requests of the workload api.
func answerBug(name, doc, check string, every int, asks func(history.Request) bool, answer answerer) Bug {
	intercept := func(s *sim, n *node, req history.Request) (history.Result, bool) {
		if !asks(req) || !s.strikes() {
			return history.Result{}, false
		}
		return answer(s, n, req), true
	}
	return Bug{Name: name, Doc: doc, Workload: "api", Caught: []string{check}, every: every, hooks: hooks{intercept: intercept}}
}

// in returns a bug that needs another workload.
func in(workload string, b Bug) Bug {
	b.Workload = workload
	return b
}

func inspects(what string) func(history.Request) bool {
	return func(req history.Request) bool { return req.Kind == history.Inspect && req.Value == what }
}

func refusal(reason string) answerer {
	return func(*sim, *node, history.Request) history.Result { return refuse(reason) }
}

func listing(keys ...string) answerer {
	return func(s *sim, n *node, _ history.Request) history.Result {
		return history.Result{Outcome: history.OK, Header: s.header(n), Keys: keys}
	}
}
