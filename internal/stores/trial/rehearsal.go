package trial

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
)

const (
	// rounds is how often a rehearsal tries each outcome, so that it shows which parts of the answers vary.
	rounds = 3
	// briefPatience is how long a rehearsal waits for an effect. The store has shown that it works.
	briefPatience = time.Second
)

// rehearse shows a built-in client the answers to every request and outcome that the load can have. A round that fails doesn't end the run: the
// description has proved to be right, so it may be a bug for the load to find.
func (t *trial) rehearse(ctx context.Context) error {
	if t.api.Protocol == described.Maelstrom {
		return nil
	}
	t.fitKeys(ctx)
	if t.blind {
		t.write(ctx, t.leaderFirst(), t.key, value) // a delete may have removed it
		t.PresentKey = t.key
	}
	t.playRounds(ctx, t.key+"a")
	if err := t.fillList(ctx, "a"); err != nil {
		return err
	}
	if err := t.readLocally(ctx); err != nil {
		return err
	}
	if t.DialLoad != nil {
		if err := t.connect(ctx, t.DialLoad); err != nil {
			return err
		}
		t.playRounds(ctx, t.key+"b")
		if err := t.fillList(ctx, "b"); err != nil {
			return err
		}
	}
	t.BuiltIn.EndTrial()
	return ctx.Err()
}

// fitKeys has the clients send plain keys if the store doesn't take the load's. It only tries slashes if it has to, as they crash some stores.
func (t *trial) fitKeys(ctx context.Context) {
	keys := []string{"whitewater-a"}
	if t.Slashes {
		keys = []string{"whitewater-a/k1", "whitewater-a/k2", "whitewater-b/k1"}
	}
	fit := t.takesKeys(ctx, keys...)
	if !fit {
		t.BuiltIn.UsePlainKeys()
	}
	if !fit && t.Slashes { // otherwise, only Whitewater's own keys have punctuation
		t.Notes = append(t.Notes, "the store doesn't accept keys with a slash, so they are encoded as letters and digits: a/b as "+described.PlainKey("a/b"))
	}
}

// takesKeys reports whether the store keeps some keys, and keeps them apart.
func (t *trial) takesKeys(ctx context.Context, keys ...string) bool {
	valueOf := func(i int) string { return fmt.Sprint("trial.", i+1) }
	for i, key := range keys {
		if _, ok := t.repeat(ctx, t.leaderFirst(), put(key, valueOf(i)), briefPatience, answered); !ok {
			return false
		}
	}
	for i, key := range keys {
		if _, ok := t.repeat(ctx, t.leaderFirst(), get(key), briefPatience, has(valueOf(i))); !ok {
			return false
		}
	}
	return true
}

// playRounds takes a new key through its whole life in each round, at another member if all of them serve.
func (t *trial) playRounds(ctx context.Context, prefix string) {
	for round := range rounds {
		nodes := t.leaderFirst()
		if at := round % len(nodes); !t.Route.Writes {
			nodes = slices.Concat(nodes[at:], nodes[:at])
		}
		if !t.playRound(ctx, nodes, fmt.Sprint(prefix, round), round) {
			return
		}
	}
}

func (t *trial) playRound(ctx context.Context, nodes []history.NodeID, key string, round int) bool {
	// Some stores answer with a value's length, or in another way if it is long.
	valueOf := func(step int) string {
		text := fmt.Sprintf("trial.%d.%d-%s", round, step, strings.Repeat("x", 4*round+step))
		if size := int(t.BuiltIn.ValueBytes); round == rounds-1 && size > 0 {
			text += strings.Repeat("x", max(0, size-len(text)))
		}
		return text
	}
	swap := func(expect string, step int) history.Request {
		return history.Request{Kind: history.CAS, Key: key, Expect: expect, Value: valueOf(step)}
	}
	ok := t.read(ctx, nodes, key, "") && t.write(ctx, nodes, key, valueOf(0)) && t.write(ctx, nodes, key, valueOf(1))
	if ok && t.supports(history.CAS) {
		ok = t.confirm(ctx, nodes, swap("trial.0", 2), valueOf(1)) && t.confirm(ctx, nodes, swap(valueOf(1), 3), valueOf(3))
		t.loseAtAbsentKey(ctx, nodes[0], key+"never")
	}
	if remove := (history.Request{Kind: history.Delete, Key: key}); ok && t.supports(history.Delete) {
		ok = t.confirm(ctx, nodes, remove, "")
		t.learn(t.send(ctx, nodes[0], remove)) // whatever it answers, the key is absent
		if t.supports(history.CAS) {
			t.loseAtAbsentKey(ctx, nodes[0], key)
		}
		ok = ok && t.write(ctx, nodes, key, valueOf(4))
	}
	return ok
}

// loseAtAbsentKey learns how a compare-and-swap loses if there is no such key. An answer that looks like a win stays unfamiliar.
func (t *trial) loseAtAbsentKey(ctx context.Context, node history.NodeID, key string) {
	if a := t.send(ctx, node, history.Request{Kind: history.CAS, Key: key, Expect: "trial.0", Value: value}); !a.Succeeded {
		t.learn(a)
	}
}

func (t *trial) write(ctx context.Context, nodes []history.NodeID, key, value string) bool {
	return t.confirm(ctx, nodes, put(key, value), value)
}

// confirm sends a request, and learns its answer if the key then has the right value; "" = none.
func (t *trial) confirm(ctx context.Context, nodes []history.NodeID, r history.Request, want string) bool {
	a, ok := t.repeat(ctx, nodes, r, briefPatience, func(a attempt) bool { return answered(a) && (!a.Aborted || want != r.Value) })
	if !ok || r.Kind == history.CAS && a.Succeeded != (want == r.Value) || !t.read(ctx, nodes, r.Key, want) {
		return false
	}
	t.learn(a)
	return true
}

func (t *trial) read(ctx context.Context, nodes []history.NodeID, key, want string) bool {
	a, ok := t.repeat(ctx, nodes, get(key), briefPatience, t.shows(want))
	if ok {
		t.learn(a)
	}
	return ok
}
