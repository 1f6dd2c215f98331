package raft

import (
	"context"
	"iter"
	"math"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/history"
)

// firstDifference is the first revision that members' replays of their histories show differently: not all that cover it have all of its
// events. It is 0 if there is none.
func firstDifference(ctx context.Context, s *history.Stream) (first int64, err error) {
	var covered []check.Delivery
	var replays []*replayReader
	for i := range s.Outline.Watches {
		w := &s.Outline.Watches[i]
		if !w.Replays() || !w.All() {
			continue
		}
		r := check.Delivery{First: w.Start}
		for response, err := range s.Replay(ctx, w) {
			if err != nil {
				return 0, err
			}
			r.Add(response)
		}
		r.First = max(r.First, w.Compacted)
		next, stop := iter.Pull2(s.Replay(ctx, w))
		defer stop()
		covered, replays = append(covered, r), append(replays, &replayReader{next: next})
	}
	for times := map[history.Event]int{}; ; clear(times) {
		rev := int64(math.MaxInt64)
		for _, r := range replays {
			if r.more() {
				rev = min(rev, r.events[0].KV.Mod)
			}
		}
		for _, r := range replays {
			for ; r.more() && r.events[0].KV.Mod == rev; r.events = r.events[1:] {
				times[history.Event{Delete: r.events[0].Delete, KV: r.events[0].KV}]++
			}
			if r.err != nil {
				return 0, r.err
			}
		}
		if len(times) == 0 {
			return 0, nil
		}
		if fewerThanDue(times, covered, rev) {
			return rev, nil
		}
	}
}

// fewerThanDue reports whether an event of a revision came fewer times than there are watches that cover it.
func fewerThanDue(times map[history.Event]int, covered []check.Delivery, rev int64) bool {
	due := 0
	for _, r := range covered {
		if r.First <= rev && rev <= r.Last {
			due++
		}
	}
	for _, n := range times {
		if n < due {
			return true
		}
	}
	return false
}

// replayReader is a replay while it is read.
type replayReader struct {
	next   func() (*history.WatchResponse, error, bool)
	events []history.Event // that are left of the last response
	err    error
}

// more reports whether there is another event.
func (r *replayReader) more() bool {
	for len(r.events) == 0 && r.err == nil {
		response, err, ok := r.next()
		if r.err = err; !ok || err != nil {
			return false
		}
		r.events = response.Events
	}
	return len(r.events) > 0
}

// excerptAt returns what a history shows of a revision: the first acknowledged write that made it, and of each watch the responses with its
// events, and those that show how far the watch goes.
func excerptAt(ctx context.Context, s *history.Stream, rev int64) (*history.History, error) {
	h := *s.Outline
	h.Ops, h.Watches = nil, slices.Clone(h.Watches)
	type excerpt struct {
		watch    *history.Watch
		reach    check.Delivery
		furthest *history.WatchResponse
	}
	all := map[*history.Watch]*excerpt{}
	for i := range h.Watches {
		h.Watches[i].Responses = nil
		all[&s.Outline.Watches[i]] = &excerpt{watch: &h.Watches[i], reach: check.Delivery{First: h.Watches[i].Start}}
	}
	take := func(w *history.Watch, r *history.WatchResponse) {
		e := all[w]
		before := e.reach
		e.reach.Add(r)
		if e.reach.First != before.First || slices.ContainsFunc(r.Events, func(ev history.Event) bool { return ev.KV.Mod == rev }) {
			e.watch.Responses = append(e.watch.Responses, *r)
		} else if e.reach.Last != before.Last {
			e.furthest = r
		}
	}
	err := s.Read(ctx, func(p *history.Piece) error {
		for _, op := range p.Ops {
			made := rev > 0 && op.Result.Header.Revision == rev && op.Result.Outcome == history.OK
			if made && h.Ops == nil && certificate.Wrote(&op.Request, &op.Result) {
				h.Ops = []history.Op{*op}
			}
		}
		for _, d := range p.Responses {
			take(d.Watch, d.WatchResponse)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	for w, e := range all {
		if w.Replays() {
			for r, err := range s.Replay(ctx, w) {
				if err != nil {
					return nil, err
				}
				take(w, r)
			}
		}
		if e.furthest != nil {
			e.watch.Responses = append(e.watch.Responses, *e.furthest)
		}
	}
	return &h, nil
}
