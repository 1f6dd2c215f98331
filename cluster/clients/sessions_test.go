package clients

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster/clients/program"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/leaders"
)

// withSessions is a client program whose list has each element that it got, with the numbers of its request.
func withSessions() program.Client {
	var list []string
	c := capable()
	c.ExactlyOnce = true
	c.Append = func(ctx context.Context, _ program.Target, _, element string) (program.Result, error) {
		session := program.SessionOf(ctx)
		list = append(list, fmt.Sprintf("%s:%d.%d", element, session.Client, session.Sequence))
		if element == "lost" {
			return program.Result{}, errors.New("timeout")
		}
		return program.Result{}, nil
	}
	c.GetList = func(context.Context, program.Target, string) ([]string, program.Result, error) {
		return list, program.Result{}, nil
	}
	return c
}

// A retry has the numbers of its first attempt, and a client whose write stays unknown sends no other. A program that hasn't offered
// exactly-once gets no numbers.
func TestSessions(t *testing.T) {
	for offers, want := range map[bool]string{true: "a:1.1 lost:1.2 lost:1.2 b:2.1 ", false: "a:0.0 lost:0.0 lost:0.0 b:0.0 "} {
		pool, client := poolOf(t, "sessions")
		defer client.Close()
		pool.Program.Supports = []string{"read-list"}
		if offers {
			pool.Program.Supports = append(pool.Program.Supports, history.ExactlyOnce)
		}
		read := history.Request{Kind: history.Get, Key: "list/1"}
		if empty := client.Do(t.Context(), read); empty.Outcome != history.OK || len(empty.KVs) > 0 {
			t.Errorf("an empty list reads as %+v", empty)
		}
		send := func(ctx context.Context, element string) {
			client.Do(ctx, history.Request{Kind: history.Append, Key: read.Key, Value: element + " "})
		}
		retried := new(leaders.Attempts).Context(t.Context())
		send(t.Context(), "a")
		send(retried, "lost")
		send(retried, "lost")
		send(t.Context(), "b")
		if got := client.Do(t.Context(), read).KVs; len(got) != 1 || got[0].Value != want {
			t.Errorf("got %+v, want %q", got, want)
		}
	}
}
