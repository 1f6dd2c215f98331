package watches

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// silentFor is how long a watch may lack a change after another watch on the same member had it and all faults were healed. The
// harness waits for longer before it closes watches that are behind, so a busy machine isn't mistaken for a silent watch.
const silentFor = 5 * time.Second

// silent: a watch that stays open doesn't stop delivering. Only runs that were healed can show it.
func (w *watchCheck) silent() {
	if w.History.Meta.Healed == 0 {
		return
	}
	for _, s := range w.streams {
		if s.owed != nil && s.w.Purpose == "load" && s.w.Error == "" && s.w.Compacted == 0 {
			w.window.Past.Has(w, s.owed.Rev) // it may lack nothing else
		}
	}
	for _, lag := range verdict.Lagging(w.History) {
		open := lag.Watch.Closed - max(lag.At, w.History.Meta.Healed)
		if open < silentFor {
			continue
		}
		s := &stream{watchCheck: w, w: lag.Watch, at: len(lag.Watch.Responses)}
		s.bad(broken.Silent, nil, "stayed open and never delivered revision %d of %q or anything after it, though %s had delivered it, and %s passed without faults",
			lag.Event.KV.Mod, lag.Event.KV.Key, verdict.WatchName(lag.By), certificate.Ago(open))
	}
}

// followWrites finds the last write that had been acknowledged when a replay was opened.
func (s *stream) followWrites(ops []*history.Op) {
	if !s.w.Replays() {
		return
	}
	for _, op := range slices.Backward(ops) {
		if op.Return <= s.w.Opened && op.Result.Outcome == history.OK && certificate.Wrote(&op.Request, &op.Result) {
			s.acked = op.Result.Header.Revision
			return
		}
	}
}

// reached: a replay shows the whole history only if it goes as far as that write.
func (s *stream) reached() {
	if last := s.delivered.Last; s.acked > last && s.w.Compacted == 0 {
		s.Doubt("short-replay", "%s ended at revision %d, before revision %d, which had been acknowledged before the watch was opened",
			verdict.WatchName(s.w), last, s.acked)
	}
}
