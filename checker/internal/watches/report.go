package watches

import (
	"fmt"
	"sort"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

// bad reports a broken rule with the event that is judged, or else the response.
func (s *stream) bad(kind string, ops []history.Op, format string, args ...any) {
	s.report(s.finding(kind), ops, format, args...)
}

// finding returns a finding about the event that is judged, or else the response.
func (s *stream) finding(kind string) verdict.Finding {
	found := verdict.OfWatch(kind, s.w, s.w.Closed)
	if s.at > 0 {
		found.From = s.w.Responses[s.at-1].At
	}
	if s.at < len(s.w.Responses) {
		found.At = s.w.Responses[s.at].At
	}
	switch {
	case (kind == broken.Unreliable || kind == broken.WronglyCompacted) && s.endedAtProgress():
		found.Variant = verdict.AfterProgress
	case kind == broken.NoPrevious && s.hadPrevious:
		found.Variant = "no-previous-later"
	case kind == broken.BeforeStart && s.w.Start > 0:
		found.Variant = "before-given-start"
	}
	if s.ev == nil {
		return found
	}
	return found.About(s.ev.KV.Key).Unless(s.c.Twofold(s.ev.KV.Key, s.ev.KV.Mod), excuse.PutAndDeleted)
}

// endedAtProgress reports whether the watch was ended within a second after a progress notification, and before any further event.
func (s *stream) endedAtProgress() bool {
	if len(s.w.Responses) == 0 || s.w.Compacted == 0 && s.w.Error == "" {
		return false
	}
	last := &s.w.Responses[len(s.w.Responses)-1]
	return last.Progress && last.At <= s.w.Closed && s.w.Closed-last.At < time.Second
}

// report files a finding, with what the watches delivered.
func (s *stream) report(found verdict.Finding, ops []history.Op, format string, args ...any) {
	c := s.Fail(found, verdict.WatchName(s.w)+" "+fmt.Sprintf(format, args...), ops)
	if c == nil {
		return
	}
	if s.ev != nil {
		if len(ops) == 0 {
			c.Ops = s.c.WriterAt(s.ev.KV.Mod)
		}
		c.Show(check.Deliveries(s.History, s.ev.KV.Key, s.ev.KV.Mod))
	}
	c.Show(check.Responses(s.History, s.w, s.at)).During(s.History, found.From, found.At)
}

// response returns the place of the first response that goes as far as a revision.
func (s *stream) response(rev int64) int {
	return sort.Search(len(s.w.Responses), func(i int) bool { return check.Through(&s.w.Responses[i]) >= rev })
}
