package clients

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients/program"
	"github.com/whitewater-kv/whitewater/history"
)

// capable is a client program with optional requests. Its status says how many watches were cancelled.
func capable() program.Client {
	cancelled := make(chan struct{}, 10)
	value := func(v string) func(context.Context, program.Target, string) (program.Result, error) {
		return func(context.Context, program.Target, string) (program.Result, error) {
			return program.Result{Found: true, Value: v}, nil
		}
	}
	return program.Client{
		Get: value("usual"), GetLocal: value("own"),
		Put: func(context.Context, program.Target, string, string) (program.Result, error) {
			return program.Result{}, nil
		},
		Ready: func(context.Context, program.Target) error { return errors.New("no quorum") },
		Setup: func(context.Context, program.Target) error { os.Exit(3); return nil },
		Status: func(_ context.Context, t program.Target) (program.Status, error) {
			return program.Status{Leader: t.Settings["leader"], Applied: uint64(len(cancelled))}, nil
		},
		Watch: func(ctx context.Context, _ program.Target, prefix string, from int64, deliver func(program.Event)) error {
			deliver(program.Event{Key: prefix + "9", Value: "outside", Revision: from})
			deliver(program.Event{Key: prefix + "2", Deleted: true, Revision: from + 1})
			<-ctx.Done()
			cancelled <- struct{}{}
			return ctx.Err()
		},
	}
}

func TestQuestions(t *testing.T) {
	p, load := poolOf(t, "capable")
	defer load.Close()
	defer p.CloseIdle()
	ask, err := p.ForDriver().Open(t.Context(), "n1", cluster.Way{Settings: map[string]string{"leader": "n2"}})
	if err != nil {
		t.Fatal(err)
	}
	if r, err := ask(t.Context(), cluster.Question{F: cluster.AskStatus}); err != nil || r.Leader != "n2" || !r.SaysLeader {
		t.Errorf("status: %+v, %v", r, err)
	}
	for _, c := range [][2]string{{cluster.AskReady, "no quorum"}, {cluster.AskSetup, "the client program exited"}} {
		if _, err := ask(t.Context(), cluster.Question{F: c[0]}); err == nil || err.Error() != c[1] {
			t.Errorf("%s: got %v, want %s", c[0], err, c[1])
		}
	}
	own, err := p.DialLocal(t.Context(), "n1")
	if err != nil {
		t.Fatal(err)
	}
	defer own.Close()
	if r := own.Do(t.Context(), history.Request{Kind: history.Get, Key: "k"}); len(r.KVs) != 1 || r.KVs[0].Value != "own" {
		t.Errorf("local read: %+v", r)
	}
}

// The program gets the prefix of a watch's range, events outside of the range are dropped, and the program hears of the watch's end.
func TestWatch(t *testing.T) {
	p, load := poolOf(t, "capable")
	defer load.Close()
	defer p.CloseIdle()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var got []string
	err := p.Watch(ctx, history.Watch{Node: "n1", Key: "w/1", End: "w/5", Start: 7}, func(r history.WatchResponse) {
		got = append(got, fmt.Sprint(r.Events[0].Delete, " ", r.Events[0].KV.Key, " ", r.Events[0].KV.Mod))
		cancel()
	})
	if err != nil || strings.Join(got, ", ") != "true w/2 8" {
		t.Errorf("got %q, %v", got, err)
	}
	for end := time.Now().Add(10 * time.Second); ; time.Sleep(time.Millisecond) {
		r, err := p.watchers.of["n1"].ask(t.Context(), cluster.Question{F: cluster.AskStatus})
		if r.Applied == 1 {
			break
		}
		if err != nil || time.Now().After(end) {
			t.Fatalf("the program didn't close the watch: %v", err)
		}
	}
}

func TestDecodeReply(t *testing.T) {
	for line, want := range map[string]string{
		`{"index":0,"type":"ok"}`:                 `false ""`,
		`{"index":0,"type":"ok","leader":null}`:   `true ""`,
		`{"index":0,"type":"ok","leader":"n2"}`:   `true "n2"`,
		`{"index":0,"type":"ok","leader":true}`:   `"leader" must be the name of a member, or null`,
		`{"type":"ok"}`:                           `an answer without "index"`,
		`{"index":0,"type":"done"}`:               `unknown response type "done"; allowed: ok, fail, info, event`,
		`{"index":0,"type":"event","key":"only"}`: `an event needs "key" and "rev"`,
	} {
		r, err := decodeReply([]byte(line))
		got := fmt.Sprintf("%v %q", r.SaysLeader, r.Reply.Leader)
		if err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%s: got %s, want %s", line, got, want)
		}
	}
}
