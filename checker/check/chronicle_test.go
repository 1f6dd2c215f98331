package check

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

// watchOf is a watch of all keys that delivers these values of key x, at these revisions.
func watchOf(id int, changes ...history.KV) history.Watch {
	w := history.Watch{ID: id, Node: "n1", End: "\x00", Start: 1}
	var prev *history.KV
	for _, kv := range changes {
		kv.Key, kv.Create, kv.Version = "x", 2, kv.Mod-1
		w.Responses = append(w.Responses, history.WatchResponse{Events: []history.Event{{KV: kv, Prev: prev}}})
		prev = &kv
	}
	return w
}

// Most watches decide what happened, and a clash names the one that differs, in any order of the watches.
func TestMostWatchesAreRight(t *testing.T) {
	right := []history.KV{{Value: "a", Mod: 2}, {Value: "b", Mod: 3}, {Value: "c", Mod: 4}, {Value: "d", Mod: 5}, {Value: "e", Mod: 6}, {Value: "f", Mod: 7}, {Value: "g", Mod: 8}}
	wrong := slices.Clone(right)
	wrong[1].Value = "wrong"
	for lying := range 3 {
		h := &history.History{}
		for id := range 3 {
			w := watchOf(id, right...)
			if id == lying {
				w = watchOf(id, wrong...)
			}
			h.Watches = append(h.Watches, w)
		}
		c := newChronicle(h.Stream())
		news := c.enter(h.Piece())
		var values string
		for _, x := range c.Changes["x"] {
			values += x.KV.Value
		}
		if values != "abcdefg" {
			t.Errorf("with watch %d lying: %s", lying, values)
		}
		sides := ""
		for _, x := range news.Clashes {
			sides += c.Saw(x.A) + ", " + c.Saw(x.B)
		}
		if want := fmt.Sprintf(`watch %d on n1 saw a put of "wrong" at revision 3 (create 2, version 2, lease 0)`, lying); !strings.Contains(sides, want) {
			t.Errorf("with watch %d lying: %s", lying, sides)
		}
	}
}
