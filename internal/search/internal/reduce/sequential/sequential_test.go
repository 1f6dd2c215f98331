package sequential

import (
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

const story = `put a 1 -> ok rev=2
put a 2 lease=7 -> fail
grant 60 lease=7 -> ok rev=2
grant 60 lease=7 -> fail
put b 2 lease=7 no-prev -> ok rev=3
delete a no-prev -> ok deleted=1 rev=4
get a rev=3 -> 1 create=2 mod=2 version=1 count=1 rev=4
get a rev=5 -> fail
compact 4 -> ok rev=4
compact 4 -> fail
txn then {put c 3; get a rev=3} -> fail
put c 3 keep-lease -> fail
revoke 7 -> ok rev=5
range a z -> ok rev=5
lock l -> unknown`

func TestStory(t *testing.T) {
	s := New()
	for line := range strings.SplitSeq(story, "\n") {
		request, _, _ := strings.Cut(line, " -> ")
		req, err := history.ParseRequest(request)
		if err != nil {
			t.Fatal(err)
		}
		if op := (history.Op{Request: req, Result: s.Do(&req)}); !strings.HasSuffix(op.String(), line) {
			t.Errorf("got %s\nwant %s", op, line)
		}
	}
	// The deletion at the compacted revision is still there, but what it replaced isn't.
	events := s.Events(&history.Watch{Key: "a", End: "z", PrevKV: true}, 4)
	if len(events) != 2 || !events[0].Delete || events[0].Prev != nil || events[1].KV.Key != "b" || events[1].Prev == nil {
		t.Errorf("got %+v", events)
	}
}
