package leaders_test

import (
	"context"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/leaders"
)

type member func() history.Result

func (m member) Do(context.Context, history.Request) history.Result { return m() }

func (member) Close() error { return nil }

func TestWritesOnlyMoveOnAfterARefusal(t *testing.T) {
	var answers [3]history.Result
	var asked history.NodeID
	route := leaders.Route{Nodes: []history.NodeID{"n1", "n2", "n3"}, Addresses: map[string]history.NodeID{"127.0.0.1:3": "n3"}, Writes: true}
	client, err := route.Follow(func(_ context.Context, node history.NodeID) (cluster.Client, error) {
		return member(func() history.Result {
			asked += node + " "
			return answers[node[1]-'1']
		}), nil
	})(t.Context(), "n1")
	if err != nil {
		t.Fatal(err)
	}
	ok, unknown := history.Result{Outcome: history.OK}, history.Result{}
	redirect := history.Result{Outcome: history.Fail, Error: "n1 says: try localhost:3"}
	for _, step := range []struct {
		what    string
		kind    history.Kind
		answers [3]history.Result
		want    history.NodeID
	}{
		{"a redirect", history.Put, [3]history.Result{redirect, ok, ok}, "n1 n3 by n3"},
		{"the known leader", history.Put, [3]history.Result{ok, ok, ok}, "n3 by n3"},
		{"a read", history.Get, [3]history.Result{ok, ok, ok}, "n1 by "},
		{"no answer", history.Put, [3]history.Result{ok, ok, unknown}, "n3 by n3"},
		{"redirects in a circle", history.Put, [3]history.Result{redirect, redirect, redirect}, "n1 n3 n2 by n2"},
	} {
		answers, asked = step.answers, ""
		by := client.Do(t.Context(), history.Request{Kind: step.kind}).By
		if got := asked + "by " + by; got != step.want {
			t.Errorf("%s: got %q, want %q", step.what, got, step.want)
		}
	}
}

func TestOwnFirstMeetsASecondLeader(t *testing.T) {
	outcomes := map[history.NodeID]history.Outcome{"n1": history.OK, "n2": history.Fail}
	route := leaders.Route{Nodes: []history.NodeID{"n1", "n2"}, Reads: true, Writes: true, Leader: "n1"}
	client, _ := route.OwnFirst().Follow(func(_ context.Context, node history.NodeID) (cluster.Client, error) {
		return member(func() history.Result { return history.Result{Outcome: outcomes[node]} }), nil
	})(t.Context(), "n2")
	before := client.Do(t.Context(), history.Request{}).By
	outcomes["n2"] = history.OK
	if after := client.Do(t.Context(), history.Request{}).By; before != "n1" || after != "" {
		t.Errorf("answered by %q, and then by %q", before, after)
	}
}
