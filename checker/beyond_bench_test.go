package checker

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model/generate"
)

// generous are limits that no measurement reaches.
var generous = Limits{Timeout: time.Hour, MemoryBytes: 1 << 40}

// mixed has everything in it: watches and replays, stale reads, leases, final reads, and the members' logs.
func mixed(n int) *history.History {
	return generate.History(rand.New(rand.NewPCG(1, 2)), generate.Options{Ops: n, Clients: 20, Keys: 100, Nodes: 3, Unknown: 0.01,
		Watches: true, Evidence: true, Stale: 0.2, Past: 0.1, Leases: 3, Final: true,
		Mix: map[history.Kind]int{history.Get: 4, history.Put: 4, history.CAS: 2, history.Delete: 1, history.Txn: 3}})
}

// elements are written once each and read one by one: a set of many keys.
func elements(n int) *history.History {
	return generate.History(rand.New(rand.NewPCG(1, 3)), generate.Options{Ops: n, Clients: 20, Keys: max(n/10, 1), Nodes: 3, Unknown: 0.01,
		Prefix: "set/e/", Mix: map[history.Kind]int{history.Get: 2, history.Put: 1, history.Range: 1}})
}

// grants is a lock that n/2 clients take and release, one after another.
func grants(n int) *history.History {
	h := &history.History{Watches: []history.Watch{{Node: "n1", End: "\x00", Start: 1, Resumes: -1, Closed: verdict.Forever}}}
	do := func(req history.Request, ev history.Event) {
		at, header := time.Duration(len(h.Ops))*time.Millisecond, history.Header{Revision: ev.KV.Mod}
		h.Ops = append(h.Ops, history.Op{ID: len(h.Ops), Node: "n1", Call: at, Return: at + 1, Request: req,
			Result: history.Result{Outcome: history.OK, Key: ev.KV.Key, Header: header}})
		h.Watches[0].Responses = append(h.Watches[0].Responses, history.WatchResponse{At: at + 1, Header: header, Events: []history.Event{ev}})
	}
	for i := range int64(n / 2) {
		key, rev := fmt.Sprintf("lock/a/%x", i+1), 2*i+2
		do(history.Request{Kind: history.Lock, Key: "lock/a", Lease: i + 1}, history.Event{KV: history.KV{Key: key, Create: rev, Mod: rev, Version: 1, Lease: i + 1}})
		do(history.Request{Kind: history.Unlock, Key: key}, history.Event{Delete: true, KV: history.KV{Key: key, Mod: rev + 1}})
	}
	return h
}

// BenchmarkOthers measures every checker beyond linearizability by itself.
func BenchmarkOthers(b *testing.B) {
	for _, n := range sizes() {
		h := mixed(n)
		for _, name := range []string{"durable", "revisions", "serializable", "watch", "raft", "lease"} {
			benchAlone(b, name, h, n)
		}
		benchAlone(b, "set", elements(n), n)
		benchAlone(b, "lock", grants(n), n)
		if n <= 10_000 {
			b.Run(fmt.Sprintf("porcupine-plain/%d", n), func(b *testing.B) {
				measure(b, n, func() { b.ReportMetric(plain(h), "keys-decided") })
			})
		}
	}
}

func benchAlone(b *testing.B, name string, h *history.History, n int) {
	c, _ := find(name)
	b.Run(fmt.Sprintf("%s/%d", name, n), func(b *testing.B) {
		measure(b, n, func() {
			if r := judge(context.Background(), c, h, generous); r.Verdict != Pass {
				b.Fatal(r.Verdict, r.Why, r.Bug)
			}
		})
	})
}

// BenchmarkJudge measures all checkers together on one history that has something for most of them.
func BenchmarkJudge(b *testing.B) {
	for _, n := range sizes() {
		h := mixed(n)
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			measure(b, n, func() {
				for _, r := range Judge(context.Background(), h, nil, generous) {
					if r.Verdict == Fail || r.Bug != "" {
						b.Fatal(r.Checker, r.Verdict, r.Why, r.Bug)
					}
				}
			})
		})
	}
}
