package optext

import (
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

// Of a value of a megabyte, only the beginning is shown, wherever it stands. The rest of the text stays.
func TestSayLongValues(t *testing.T) {
	long := "p.1-" + strings.Repeat("x", 1<<20)
	put := history.Op{Request: history.Request{Kind: history.Put, Key: "k", Value: long}, Result: history.Result{Outcome: history.OK}}
	get := history.Op{Request: history.Request{Kind: history.Get, Key: "k"},
		Result: history.Result{Outcome: history.OK, KVs: []history.KV{{Key: "k", Value: long, Create: 2, Mod: 3, Version: 2}}}}
	if asked, told := Say(put); !strings.HasPrefix(asked, "put k p.1-xxx") || !strings.Contains(asked, "x…x") || len(asked) > 1000 || told != "ok" {
		t.Errorf("put: %.300q, %q", asked, told)
	}
	if asked, told := Say(get); asked != "get k" || !strings.Contains(told, "p.1-xxx") || !strings.Contains(told, "…") || len(told) > 1000 {
		t.Errorf("get: %q, %.300q", asked, told)
	}
}

func TestSayQuotesTheResponse(t *testing.T) {
	for recorded, want := range map[string]string{
		"OK OK":      "ok (response: “OK”)",
		"200 stored": "ok (response: “200 stored”)",
		"200 …":      "ok",
	} {
		op := history.Op{
			Request: history.Request{Kind: history.Put, Key: "k", Value: "v"},
			Result:  history.Result{Outcome: history.OK, Said: &history.Said{Answer: recorded}},
		}
		if _, got := Say(op); got != want {
			t.Errorf("%q is shown as %q, want %q", recorded, got, want)
		}
	}
}
