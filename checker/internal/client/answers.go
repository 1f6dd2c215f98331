package client

import (
	"fmt"
	"maps"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/doubt"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// clientSuspected begins a sentence about an answer if the members' logs speak against the client.
const clientSuspected = "the client is probably at fault: "

// eitherWrong names the doubt about such an answer, if there are no logs of the members to decide it.
const eitherWrong = "answer-without-logs"

// misreported are the answers of a client program that can't be true, by the places of their operations in the history.
type misreported struct {
	hasLogs bool
	logged  map[int]uint64       // writes that were reported as failed, with their entries in the members' logs
	seen    map[int]string       // writes that were reported as failed, with what has shown their values
	madeUp  map[int]verdict.Pair // reads of a value that nothing wrote
}

// findMisreported compares the client's answers with each other, and with the members' logs and watches.
func findMisreported(h *history.History, lim verdict.Limits) *misreported {
	m := &misreported{logged: map[int]uint64{}, seen: map[int]string{}, madeUp: map[int]verdict.Pair{}}
	if h.Meta.Lossy && h.Meta.Judge != "linearizable" {
		return m
	}
	by := check.PuttersOf(lim, h)
	inStore := map[verdict.Pair]bool{} // pairs that no operation wrote, but that the members have
	failed := func(p verdict.Pair) (int, bool) {
		i, only := by.Only(p)
		return i, only && h.Ops[i].Result.Outcome == history.Fail
	}
	shown := func(p verdict.Pair, where func() string) {
		if i, ok := failed(p); ok && m.seen[i] == "" {
			m.seen[i] = where()
		}
	}
	stored := func(p verdict.Pair) {
		if _, asked := by.Of(p); !asked {
			inStore[p] = true
		}
	}
	entries := loggedRequests(h, lim)
	m.hasLogs = len(entries) > 0
	for _, e := range entries {
		verdict.EachPut(e.Request, func(p verdict.Pair) {
			if i, ok := failed(p); ok {
				m.logged[i] = e.Index
			}
			stored(p)
		})
	}
	m.findDeletes(h, entries)
	for i := range h.Watches {
		w := &h.Watches[i]
		for _, response := range w.Responses {
			for _, event := range response.Events {
				p := verdict.Pair{Key: event.KV.Key, Value: event.KV.Value}
				shown(p, func() string { return verdict.WatchName(w) })
				stored(p)
			}
		}
	}
	plain := plainKeys(h)
	for i := range h.Ops {
		op := &h.Ops[i]
		eachShown(op, func(p verdict.Pair) {
			shown(p, func() string { return fmt.Sprintf("op %d", op.ID) })
			if _, asked := by.Of(p); asked || !plain[p.Key] || p.Value == "" {
				return
			}
			if m.hasLogs && !ofLoad(op) { // Whitewater's own client has seen it
				inStore[p] = true
			}
			m.madeUp[i] = p
		})
	}
	maps.DeleteFunc(m.madeUp, func(_ int, p verdict.Pair) bool { return inStore[p] })
	return m
}

// loggedRequests are the entries of all members' logs that ask something of the store, each once. That includes the logs before a restore.
func loggedRequests(h *history.History, lim verdict.Limits) (entries []*history.Entry) {
	if lim.NoEvidence {
		return nil
	}
	seen := map[[3]uint64]bool{}
	for _, e := range h.Evidence {
		for _, log := range e.Logs() {
			for i := range log.Entries {
				entry := &log.Entries[i]
				if at := [3]uint64{entry.Index, entry.Term, entry.Digest}; entry.Request != nil && !seen[at] {
					seen[at] = true
					entries = append(entries, entry)
				}
			}
		}
	}
	return entries
}

// findDeletes finds deletions that were reported as failed, although the logs have more of their kind than other operations asked for. Deletions
// have no value that tells them apart, so it may be any of them.
func (m *misreported) findDeletes(h *history.History, entries []*history.Entry) {
	extra, last := map[verdict.Pair]int{}, map[verdict.Pair]uint64{}
	each := func(r *history.Request, do func(verdict.Pair)) {
		verdict.EachDelete(r, func(key, end string) { do(verdict.Pair{Key: key, Value: end}) })
	}
	for _, e := range entries {
		each(e.Request, func(keys verdict.Pair) {
			extra[keys]++
			last[keys] = e.Index
		})
	}
	for i := range h.Ops {
		if op := &h.Ops[i]; op.Result.Outcome == history.OK {
			each(&op.Request, func(keys verdict.Pair) { extra[keys]-- })
		}
	}
	for i := range h.Ops {
		if op := &h.Ops[i]; op.Result.Outcome == history.Fail {
			each(&op.Request, func(keys verdict.Pair) {
				if extra[keys] > 0 {
					m.logged[i] = last[keys]
				}
			})
		}
	}
}

// plainKeys are the keys that operations write, and only with whole values.
func plainKeys(h *history.History) map[string]bool {
	plain := map[string]bool{}
	for i := range h.Ops {
		for r := range model.Requests(&h.Ops[i].Request) {
			switch r.Kind {
			case history.Put, history.CAS:
				if _, known := plain[r.Key]; !known {
					plain[r.Key] = true
				}
			case history.Append, history.Apply:
				plain[r.Key] = false
			}
		}
	}
	return plain
}

// eachShown calls do for every pair that the answer to an operation says that the store had.
func eachShown(op *history.Op, do func(verdict.Pair)) {
	if op.Result.Outcome != history.OK || op.Result.Unasked {
		return
	}
	verdict.EachRead(&op.Result, func(kv *history.KV) { do(verdict.Pair{Key: kv.Key, Value: kv.Value}) })
	if op.Request.Kind == history.CAS && op.Result.Succeeded {
		do(verdict.Pair{Key: op.Request.Key, Value: op.Request.Expect})
	}
}

func ofLoad(op *history.Op) bool { return op.Stage == history.Load || op.Stage == history.Warmup }

// excuses reports whether the members' logs show that an operation's answer can't be held against the store.
func (m *misreported) excuses(i int) bool {
	_, logged := m.logged[i]
	_, madeUp := m.madeUp[i]
	return logged || m.hasLogs && (madeUp || m.seen[i] != "")
}

// judgeMisreported files the answers that can't be true. Without the members' logs, nothing shows whether the client or the store gave them,
// so the store's checks report them. A write that is only in the logs proves nothing, because members may refuse it when they apply it.
func judgeMisreported(f *check.Findings, m *misreported) {
	unseen := 0
	for i := range f.History.Ops {
		op := &f.History.Ops[i]
		kind, why := "", ""
		if p, ok := m.madeUp[i]; ok {
			kind, why = broken.MadeUp, fmt.Sprintf("op %d returned %q for key %s, which nothing wrote", op.ID, verdict.ClipText(p.Value, 80), p.Key)
			if m.hasLogs {
				why += ", and which no member's log has"
			}
		} else if where := m.seen[i]; where != "" {
			kind, why = broken.NotFailed, fmt.Sprintf("op %d was reported as failed (%q), but %s saw its value",
				op.ID, verdict.ClipText(op.Result.Error, 80), where)
			if index, ok := m.logged[i]; ok {
				why += fmt.Sprintf(", and it is entry %d of the members' logs", index)
			}
		} else if _, ok := m.logged[i]; ok {
			unseen++
		}
		switch {
		case kind == "":
		case m.hasLogs:
			f.Fail(verdict.OfOps(kind, op.ID), clientSuspected+why, slices.Clone(f.History.Ops[i:i+1]))
		default:
			f.Doubt(eitherWrong, "%s", doubt.BothSuspected+why)
		}
	}
	if unseen > 0 {
		f.Note("writes that were reported as failed, but that the members' logs may have, so their outcome counts as unknown: %d", unseen)
	}
}
