package watches

import (
	"fmt"
	"sort"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// bad reports a violation with the event that is judged, or else the response.
func (s *stream) bad(kind string, ops []history.Op, format string, args ...any) {
	if s.ev != nil && s.c.Twofold(s.ev.KV.Key, s.ev.KV.Mod) {
		return
	}
	c := s.Fail(kind, verdict.WatchName(s.w)+" "+fmt.Sprintf(format, args...), ops)
	if c == nil {
		return
	}
	if s.ev != nil {
		if len(ops) == 0 {
			c.Ops = s.c.WriterAt(s.ev.KV.Mod)
		}
		c.Show(check.Deliveries(s.History, s.ev.KV.Key, s.ev.KV.Mod))
	}
	from, to := s.w.Opened, s.w.Closed
	if s.at > 0 {
		from = s.w.Responses[s.at-1].At
	}
	if s.at < len(s.w.Responses) {
		to = s.w.Responses[s.at].At
	}
	c.Show(check.Responses(s.History, s.w, s.at)).During(s.History, from, to)
}

// response returns the place of the first response that goes as far as a revision.
func (s *stream) response(rev int64) int {
	return sort.Search(len(s.w.Responses), func(i int) bool { return check.Through(&s.w.Responses[i]) >= rev })
}
