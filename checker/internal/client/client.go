package client

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/doubt"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
	"github.com/whitewater-kv/whitewater/internal/findings/shortage"
)

// Check judges the program that sent the load, if it wasn't Whitewater's own client: it kept to the protocol, sent each
// write once, and gave no wrong answer of its own. All other checks judge the store by what it was really asked; see asked.
func Check(ctx context.Context, h *history.History, lim verdict.Limits) verdict.Result {
	return judge(ctx, h, len(h.Ops), lim)
}

// CheckProtocol is Check for the outline of a history with so many operations, whose responses are known to be consistent.
func CheckProtocol(ops int) check.Func {
	return func(ctx context.Context, outline *history.History, lim verdict.Limits) verdict.Result {
		return judge(ctx, outline, ops, lim)
	}
}

func judge(ctx context.Context, h *history.History, ops int, lim verdict.Limits) verdict.Result {
	f := check.NewFindings(Name, h, lim)
	if !h.Meta.HasClientProgram() {
		return f.Done(0, "", "Whitewater's own client sent the load")
	}
	judgeMisreported(f, findMisreported(h, lim))
	for i, what := range h.Meta.ClientFaults {
		kind := broken.Protocol
		if h.Meta.ClientFaultKind(i) == history.ClientMixedUp {
			kind = mixedUp
		}
		if why := shortage.OfClient(&h.Meta, i); why != "" {
			f.Doubt("shortage", "%s", why)
			continue
		}
		f.Fail(verdict.Of(kind), what, nil).Show(check.LinesTable("what the client did", h.Meta.ClientFaults))
	}
	if ops > 0 && h.Meta.ClientCPU > 0 {
		f.Note("CPU time of the client: %.1f s, %.0f µs for each operation", h.Meta.ClientCPU.Seconds(), float64(h.Meta.ClientCPU.Microseconds())/float64(ops))
	}
	for _, what := range h.Meta.ClientNotes {
		f.Note("%s", what)
	}
	again := sentAgain(h, lim)
	for _, i := range slices.Sorted(maps.Keys(again)) {
		if proof := repeated(h, i, again[i], lim); proof != "" {
			f.Fail(verdict.OfOps(broken.Repeated, h.Ops[i].ID), fmt.Sprintf("the client sent op %d more than once: %s", h.Ops[i].ID, proof), h.Ops[i:i+1])
		}
	}
	if own := ownAnswers(h); own > 0 {
		f.Note("the client responded to %s without contacting the store", verdict.Count(own, "operation"))
		judgeOwnAnswers(ctx, f, h, lim)
	}
	pass := "the client sent every write once, and introduced no wrong responses"
	if lim.NoEvidence || !slices.ContainsFunc(h.Evidence, func(e history.Evidence) bool { return e.WAL != nil }) {
		pass = "the client introduced no wrong responses; whether it sent a write twice wasn't checked, because no member's log was read"
	}
	return f.Done(ops, pass, "no operations")
}

// mixedUp is the kind of finding of a client that answered a request twice, or one that it never got. Any of its answers may be wrong then.
const mixedUp = broken.ExtraAnswer

// judgeOwnAnswers looks for wrong answers among those that the client gave without asking the store. A client that caches may have
// given other answers itself, too, while something else passed the link.
func judgeOwnAnswers(ctx context.Context, f *check.Findings, h *history.History, lim verdict.Limits) {
	res := linearizable.Check(ctx, h, lim)
	if res.Verdict == verdict.Unknown {
		f.Doubt("own-answers-undecided", "the client's locally served responses couldn't be verified: %s", res.Why)
	}
	for _, c := range res.Counterexample {
		i := slices.IndexFunc(c.Ops, func(op history.Op) bool { return op.Result.Unasked })
		if i < 0 {
			f.Doubt("client-or-store", "the store or the client's cache returned a wrong response: %s", c.Why)
			continue
		}
		f.Fail(verdict.OfOps(broken.OwnAnswer, c.Ops[i].ID), fmt.Sprintf("the client responded to op %d without contacting the store, and the response is wrong: %s",
			c.Ops[i].ID, c.Why), c.Ops)
	}
}

// ownAnswers counts the operations that the client answered without a word from the store.
func ownAnswers(h *history.History) (n int) {
	for i := range h.Ops {
		if h.Ops[i].Result.Unasked {
			n++
		}
	}
	return n
}

// sentAgain finds the writes that the client sent more than once, by their places in the history, and returns their log entries. A member
// gives each request that it receives an ID. So two entries with the same contents come from two requests, unless they are equal to the last
// byte. Entries count that no member knew to be committed: the last one of a run often is, without a member having written that down.
func sentAgain(h *history.History, lim verdict.Limits) map[int][]history.Entry {
	found := map[int][]history.Entry{}
	if lim.NoEvidence {
		return found
	}
	by := check.PuttersOf(lim, h)
	for _, entry := range loggedRequests(h, lim) {
		for _, i := range by.WritersOf(*entry) {
			if !slices.ContainsFunc(found[i], func(other history.Entry) bool { return other.Digest == entry.Digest }) {
				found[i] = append(found[i], *entry)
			}
		}
	}
	maps.DeleteFunc(found, func(_ int, entries []history.Entry) bool { return len(entries) < 2 })
	return found
}

// repeated says what proves that the client repeated a write that it sent more than once; "" = nothing does. If it made a transaction of a put,
// it may rightly send it again when its conditions didn't hold, so then the value must have been written more than once.
func repeated(h *history.History, i int, entries []history.Entry, lim verdict.Limits) string {
	var places []string
	op := &h.Ops[i].Request
	if op.Kind != history.Put || entries[0].Request.Kind != history.Txn {
		for _, e := range entries {
			places = append(places, fmt.Sprint(e.Index))
		}
		return "it is in the log as entries " + strings.Join(places, ", ")
	}
	for _, x := range check.ChronicleOf(lim, h).Changes[op.Key] {
		if x.Full && x.KV.Value == op.Value { // it was shown to a client or a watch
			places = append(places, fmt.Sprint(x.Rev))
		}
	}
	if len(places) < 2 {
		return ""
	}
	return "it took effect at revisions " + strings.Join(places, ", ")
}

// Asked is the history of what the store was really asked. If Whitewater's own client sent the load, that is the history itself. Otherwise, a
// write that was sent several times becomes as many writes, and it isn't known to which of them the answer belongs. If the client answers some
// operations itself, its reads are left out, and writes that it acknowledged itself may still be sent at any later time. Where the members'
// logs contradict an answer, the outcome isn't known.
func Asked(h *history.History, lim verdict.Limits) *history.History {
	if !h.Meta.HasClientProgram() {
		return h
	}
	lim = lim.Sharing()
	again, wrong, caches := sentAgain(h, lim), findMisreported(h, lim), ownAnswers(h) > 0
	if len(again) == 0 && !caches && len(wrong.logged)+len(wrong.seen)+len(wrong.madeUp) == 0 {
		return h
	}
	changed := *h
	changed.Ops = make([]history.Op, 0, len(h.Ops))
	id, process := 0, history.Process(0)
	for i := range h.Ops {
		id, process = max(id, h.Ops[i].ID), max(process, h.Ops[i].Process)
	}
	for i, op := range h.Ops {
		if caches && op.Request.ReadOnly() && ofLoad(&op) {
			continue
		}
		if len(again[i]) == 0 && !op.Result.Unasked && !wrong.excuses(i) {
			changed.Ops = append(changed.Ops, op)
			continue
		}
		op.Result = history.Result{Error: "answered by the client"}
		for range max(len(again[i]), 1) {
			process++ // no process goes on after an unknown outcome
			op.Process = process
			changed.Ops = append(changed.Ops, op)
			id++
			op.ID = id
		}
	}
	return &changed
}

// Blame says so if the client is the only one at fault, and keeps the store from being blamed alone if the client may be the reason.
func Blame(results []verdict.Result, m *history.Meta, lim verdict.Limits) {
	i := slices.IndexFunc(results, func(r verdict.Result) bool { return r.Checker == Name })
	if i < 0 {
		return
	}
	client := &results[i]
	confused := slices.ContainsFunc(client.Counterexample, func(c verdict.Counterexample) bool { return c.Kind == mixedUp })
	suspected := client.Verdict == verdict.Fail && slices.Contains([]string{broken.MadeUp, broken.NotFailed}, client.Counterexample[0].Kind)
	correct := true
	for i := range results {
		r := &results[i]
		if r.Verdict == verdict.Fail && !verdict.OfMembers(r.Checker) {
			if confused {
				excuse.TakeBack(r, excuse.ConfusedClient, "the client sent more responses than it got requests, which may explain the anomaly", m, lim)
			} else if client.Doubt == eitherWrong {
				r.Why = doubt.BothSuspected + r.Why
			}
		}
		correct = correct && (r == client || r.Verdict == verdict.Pass || r.Verdict == verdict.Skipped)
	}
	if correct && client.Verdict == verdict.Fail && !suspected {
		client.Why = "the store is correct, and the client is not: " + client.Why
	}
}

// Name is the name of the check that judges the client and not the store.
const Name = "client"
