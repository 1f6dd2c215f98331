package etcd

import (
	"bytes"
	"context"
	"encoding/gob"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/dialog"
	"github.com/whitewater-kv/whitewater/internal/places/sites"
)

// inPost has the test's program write a key through every way that it is told.
const inPost = "WHITEWATER_TEST_POST"

func writer() error {
	return dialog.Serve(os.Stdin, os.Stdout, func(question []byte) []byte {
		var ways map[history.NodeID]cluster.Way
		if err := gob.NewDecoder(bytes.NewReader(question)).Decode(&ways); err != nil {
			return []byte(err.Error())
		}
		dial, err := join(ways)
		if err != nil {
			return []byte(err.Error())
		}
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		said := ""
		for id := range ways {
			client, err := dial(ctx, id)
			if err != nil {
				return []byte(err.Error())
			}
			res := client.Do(ctx, history.Request{Kind: history.Put, Key: "k", Value: string(id)})
			said += fmt.Sprintf("%s: %s ", id, strings.TrimSpace(fmt.Sprint(res.Outcome, " ", res.Error)))
			client.Close()
		}
		return []byte(said)
	})
}

func askWays(ctx context.Context, p cluster.Partner, ways map[history.NodeID]cluster.Way) string {
	var question bytes.Buffer
	if err := gob.NewEncoder(&question).Encode(ways); err != nil {
		return err.Error()
	}
	answer, err := p.Ask(ctx, question.Bytes())
	if err != nil {
		return err.Error()
	}
	return string(answer)
}

// A load generator on a host without members reaches the member of another one, with TLS and a login, over a link that can be cut.
func TestPost(t *testing.T) {
	t.Parallel()
	use := hostsToUse()
	if use == nil {
		h := newHosts(t)
		before := h.left()
		if out := h.script("run", os.Args[0], "-test.run=^TestPost$", "-test.v"); !strings.Contains(out, "--- PASS: TestPost") {
			t.Errorf("it didn't run: %s", out)
		}
		until(t, "the hosts are as before", func() bool { return h.left() == before })
		return
	}
	c := launch(t, sites.Choose(cluster.Spec{Nodes: 1, Hosts: use, TLS: true, AuthToken: "simple"}))
	partner, ways, err := c.Post(bounded(t), 0, []string{inPost + "=1"})
	if err != nil {
		t.Fatal(err)
	}
	if got := askWays(bounded(t), partner, ways); got != "n1: ok " {
		t.Errorf("got %q", got)
	}
	if err := c.Network.Cut(history.Clients, "n1"); err != nil {
		t.Fatal(err)
	}
	answer := make(chan string)
	go func() { answer <- askWays(bounded(t), partner, ways) }()
	until(t, "the link holds what it sends", func() bool { return c.Network.Traffic(history.Clients, "n1").Held > 0 })
	if err := c.Network.MendAll(); err != nil {
		t.Fatal(err)
	}
	if got := <-answer; got != "n1: ok " {
		t.Errorf("over the link again: got %q", got)
	}
	if err := partner.Close(); err != nil {
		t.Error(err)
	}
}
