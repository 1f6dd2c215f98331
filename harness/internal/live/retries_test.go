package live

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/stores/leaders"
)

// scriptedStore gives one answer after the other, at any member, and repeats the last one.
type scriptedStore struct {
	answers  []string
	sessions leaders.Sessions
	asked    []string // "n2 1.1": the member, the client, and the sequence number
}

type scriptedMember struct {
	*scriptedStore
	node history.NodeID
}

func (m scriptedMember) Do(ctx context.Context, _ history.Request) history.Result {
	op := leaders.Identify(ctx, m.sessions.Take)
	answer := m.answers[min(len(m.asked), len(m.answers)-1)]
	m.asked = append(m.asked, fmt.Sprintf("%s %d.%d", m.node, op.Client, op.Sequence))
	switch answer {
	case "ok", "aborted":
		return history.Result{Outcome: history.OK, Aborted: answer == "aborted"}
	case "rejected":
		return history.Result{Outcome: history.Fail, Error: answer}
	case "ambiguous":
		return history.Result{Error: answer, Said: &history.Said{Ambiguous: &history.Ambiguity{Outcome: "won"}}}
	}
	<-ctx.Done()
	return history.Result{Error: answer}
}

func (scriptedMember) Close() error { return nil }

func TestRetries(t *testing.T) {
	for _, test := range []struct {
		name, answers string
		heldBack      []history.NodeID
		load          time.Duration
		asked, want   string // asked has the first four attempts
	}{
		{"a success is final", "ok", nil, time.Minute, "n1 1.1", "ok at n1 after 0s"},
		{"a first rejection is final", "rejected", nil, time.Minute, "n1 1.1", "fail rejected at n1 after 0s"},
		{"an ambiguous response stays in the history", "ambiguous ok", nil, time.Minute, "n1 1.1", "unknown ambiguous at n1 after 0s"},
		{
			"members take turns", "timeout rejected timeout ok", nil, time.Minute,
			"n1 1.1, n2 1.1, n3 1.1, n1 1.1", "ok at n1 after 2.07s, retried, tested",
		},
		{
			"later rejections don't make it a failure", "timeout rejected", nil, time.Minute,
			"n1 1.1, n2 1.1, n3 1.1, n1 1.1", "unknown timeout at n1 after 9.95s, retried",
		},
		{"a swap may have read its own write", "timeout aborted", nil, time.Minute, "n1 1.1, n2 1.1", "unknown timeout at n1 after 1.01s, retried"},
		{
			"a member without load gets no retry", "timeout ok", []history.NodeID{"n2"}, time.Minute,
			"n1 1.1, n3 1.1", "ok at n3 after 1.01s, retried, tested",
		},
		{"retries end with the load", "timeout", nil, 1500 * time.Millisecond, "n1 1.1, n2 1.1", "unknown timeout at n2 after 2.01s, retried"},
	} {
		synctest.Test(t, func(t *testing.T) {
			store, nodes := &scriptedStore{answers: strings.Fields(test.answers)}, []history.NodeID{"n1", "n2", "n3"}
			run := New(&cluster.Cluster{Nodes: nodes}, plans.Plan{Timeout: time.Second, Duration: test.load}, history.NewRecorder(history.Meta{}), nil)
			run.ExactlyOnce, run.RetriesWrites = true, true
			run.Begin(0)
			run.Gates.Shut(test.heldBack, 0)
			dial := func(_ context.Context, node history.NodeID) (cluster.Client, error) {
				return scriptedMember{store, node}, nil
			}
			client, err := leaders.NewFinder(leaders.Route{Nodes: nodes, Retries: true}).Follow(dial)(t.Context(), "n1")
			if err != nil {
				t.Fatal(err)
			}
			run.Sender("n1", client).DoExactlyOnce(t.Context(), history.Load, 0, &history.Request{Kind: history.CAS, Key: "k"})
			run.CoverRetries()

			h := run.Rec.History()
			op := h.Ops[0]
			got := strings.TrimSpace(fmt.Sprint(op.Result.Outcome, " ", op.Result.Error)) + fmt.Sprintf(" at %s after %v", op.Answerer(), op.Return-op.Call)
			if op.Result.FirstUnknown() != nil {
				got += ", retried"
			}
			if !h.Meta.Coverage[0].Short() {
				got += ", tested"
			}
			if asked := strings.Join(store.asked[:min(4, len(store.asked))], ", "); asked != test.asked || got != test.want || len(h.Ops) != 1 {
				t.Errorf("%s: %d operations asked %s: %s; want %s: %s", test.name, len(h.Ops), asked, got, test.asked, test.want)
			}
		})
	}
}
