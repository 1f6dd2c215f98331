package harness

import (
	"fmt"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

// A watch lags while it is open and lacks a change that concerns it, which its own member has delivered.
func TestLags(t *testing.T) {
	var l lags
	w := l.add(history.Watch{Node: "n1", Key: "a", NoDelete: true})
	put := func(key string, rev int64) []history.Event {
		return []history.Event{{KV: history.KV{Key: key, Mod: rev}}}
	}
	for i, step := range []struct {
		do   func()
		lags bool
	}{
		{func() { l.set(w, true, 2) }, false},
		{func() { l.observe("n2", put("a", 2)) }, false},
		{func() { l.observe("n1", put("b", 3)) }, false},
		{func() { l.observe("n1", []history.Event{{Delete: true, KV: history.KV{Key: "a", Mod: 4}}}) }, false},
		{func() { l.observe("n1", put("a", 5)) }, true},
		{func() { l.set(w, false, 2) }, false},
		{func() { l.set(w, true, 5) }, true},
		{func() { l.set(w, true, 6) }, false},
	} {
		if step.do(); l.any() != step.lags {
			t.Errorf("after step %d: %v", i, l.any())
		}
	}
}

// Keys are kept for the final reads only while those would read them one by one.
func TestWrittenKeys(t *testing.T) {
	var some, all writtenKeys
	for i := range 2 * finalKeys {
		r := history.Request{Kind: history.Txn, Else: []history.Request{{Kind: history.Put, Key: fmt.Sprint(i)}, {Key: "read"}}}
		some.add(&r, false)
		all.add(&r, true)
	}
	if len(some.all()) != 0 || len(some.keys) > finalKeys+1 || len(all.all()) != 2*finalKeys {
		t.Errorf("%d and %d keys", len(some.keys), len(all.keys))
	}
}
