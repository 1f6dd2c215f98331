package view

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// The store has 100 revisions and a lease.
var full = Of(&cluster.Data{Prefix: "/run/", Revision: 101, Leases: []string{"7"}})

func request(t *testing.T, text string) history.Request {
	t.Helper()
	h, err := history.ParseHistory("evidence n1\nwal n1\nentry n1 index=1 " + text)
	if err != nil {
		t.Fatal(err)
	}
	return *h.Evidence[0].WAL.Entries[0].Request
}

// No request reaches beyond the prefix, and the members' logs show it as the load made it.
func TestRequests(t *testing.T) {
	all := history.Request{Kind: history.Delete, Key: "\x00", End: "\x00"}
	guarded := history.Request{Kind: history.Txn, If: []history.Compare{{Key: "a", Target: "mod", Op: "=", Number: 3}, {Key: "b", Target: "create", Op: "="}},
		Then: []history.Request{{Kind: history.Range, Key: "a", End: "\x00", Revision: 2}}}
	for _, c := range []struct {
		request history.Request
		want    string
	}{
		{request(t, "put a 1"), "/run/a..@0"},
		{all, "/run/../run0@0"},
		{history.Request{Kind: history.Compact, Revision: 5}, "..@105"},
		{guarded, "..@0 if /run/a 103 if /run/b 0 then /run/a../run0@102"},
	} {
		before := c.request.String()
		sent := full.toStore().request(c.request)
		got := fmt.Sprintf("%s..%s@%d", sent.Key, sent.End, sent.Revision)
		for _, compare := range sent.If {
			got += fmt.Sprintf(" if %s %d", compare.Key, compare.Number)
		}
		for _, then := range sent.Then {
			got += fmt.Sprintf(" then %s..%s@%d", then.Key, then.End, then.Revision)
		}
		if got != c.want || c.request.String() != before {
			t.Errorf("%s: sent %s, want %s; it is now %s", before, got, c.want, c.request)
		}
		if logged := full.logged(sent); logged == nil || logged.String() != before {
			t.Errorf("%s is logged as %v", before, logged)
		}
	}
}

type answering struct {
	cluster.Client
	answer history.Result
}

func (a answering) Do(context.Context, history.Request) history.Result { return a.answer }

// Nothing from outside gets into a history: not from a store that answers wrongly, and not from the members' logs.
func TestNothingElseIsShown(t *testing.T) {
	wrong := answering{answer: history.Result{Header: history.Header{Revision: 103}, Keys: []string{"/secret"},
		Responses: []history.Result{{KVs: []history.KV{{Key: "/run/a", Value: "1", Mod: 102}, {Key: "/secret", Value: "secret", Mod: 50}}}}}}
	res := full.client(wrong).Do(context.Background(), history.Request{Kind: history.Txn})
	if got := fmt.Sprint(res); strings.Contains(got, "secret") || res.Header.Revision != 3 || res.Responses[0].KVs[0] != (history.KV{Key: "a", Value: "1", Mod: 2}) {
		t.Errorf("the answer is %s", got)
	}
	leases := full.client(answering{answer: history.Result{Keys: []string{"7", "8"}}}).Do(context.Background(), history.Request{Kind: history.Inspect, Value: "leases"})
	if fmt.Sprint(leases.Keys) != "[8]" {
		t.Errorf("the leases are %v", leases.Keys)
	}
	for _, r := range []history.Request{
		request(t, "put /secret secret"),
		{Kind: history.Delete, Key: "/run/a", End: "/secret"},
		{Kind: history.Txn, If: []history.Compare{{Key: "/secret", Target: "value", Value: "secret"}}, Then: []history.Request{request(t, "put /run/a 1")}},
		{Kind: history.Compact, Revision: 90},
	} {
		log := &history.WAL{Entries: []history.Entry{{Digest: 5, Request: &r}}}
		e := full.evidence(&history.Evidence{WAL: log, Earlier: []history.Era{{WAL: log}}})
		for _, shown := range e.Logs() {
			if shown.Entries[0] != (history.Entry{Digest: 5}) {
				t.Errorf("%s is shown as %v", r, shown.Entries[0].Request)
			}
		}
	}
}
