package check

import (
	"context"
	"iter"

	"github.com/whitewater-kv/whitewater/history"
)

// replays reads ahead in the watches that repeat all changes after the load, so that each change is compared while the window has it.
type replays struct {
	open    []*replay
	reached int64
}

type replay struct {
	watch   *history.Watch
	next    func() (*history.WatchResponse, error, bool)
	stop    func()
	waiting *history.WatchResponse // about later revisions
}

// openReplays prepares the reading, which lasts until ctx ends or close is called.
func openReplays(ctx context.Context, s *history.Stream) *replays {
	all := &replays{}
	for i := range s.Outline.Watches {
		if w := &s.Outline.Watches[i]; w.Replays() {
			next, stop := iter.Pull2(s.Replay(ctx, w))
			all.open = append(all.open, &replay{watch: w, next: next, stop: stop})
		}
	}
	return all
}

// upTo returns the next responses that have no later revision than the highest one so far, or else all the rest.
func (all *replays) upTo(rev int64, rest bool) (some []history.Delivery, err error) {
	all.reached = max(all.reached, rev)
	for _, r := range all.open {
		for rest || r.watch.Start <= all.reached {
			if r.waiting == nil {
				if r.waiting, err, _ = r.next(); err != nil {
					return some, err
				}
			}
			if r.waiting == nil || !rest && Through(r.waiting) > all.reached {
				break
			}
			some, r.waiting = append(some, history.Delivery{Watch: r.watch, WatchResponse: r.waiting}), nil
		}
	}
	return some, nil
}

func (all *replays) close() {
	if all == nil {
		return
	}
	for _, r := range all.open {
		r.stop()
	}
}
