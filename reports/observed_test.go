package reports_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports"
)

// experiment is a load of 100 writes a second for 10 s on three members, of which n1 leads. Its times count from the start of the load.
type experiment struct {
	faults   string                   // in the text format of histories
	refused  [2]time.Duration         // from when until when all writes fail
	statuses func(s *history.Status)  // changes what a member says
	change   func(h *history.History) // changes the rest
	figures  map[string]string        // by name, as reports show them
	want     map[string][]string      // by format
	absent   []string                 // from the text
}

func (e experiment) history(t *testing.T) *history.History {
	const ms = time.Millisecond
	h, err := history.ParseHistory("meta target=etcd nodes=(n1 n2 n3) open load-start=1ns load-end=10s\n" + e.faults)
	if err != nil {
		t.Fatal(err)
	}
	for at := 10 * ms; at < h.Meta.LoadEnd; at += 10 * ms {
		op := history.Op{ID: len(h.Ops), Node: "n3", Due: at, Call: at, Return: at + ms, Request: history.Request{Kind: history.Put, Key: "k"}}
		op.Result = history.Result{Outcome: history.OK, Header: history.Header{Revision: int64(op.ID + 2)}}
		if at >= e.refused[0] && at < e.refused[1] {
			op.Result = history.Result{Outcome: history.Fail}
		}
		h.Ops = append(h.Ops, op)
	}
	for at := time.Duration(0); at <= 11*time.Second; at += 200 * ms {
		for _, node := range h.Meta.Nodes {
			s := history.Status{At: at, Node: node, Up: true, State: "running", Leader: "n1", Term: 2}
			if e.statuses != nil {
				e.statuses(&s)
			}
			h.Statuses = append(h.Statuses, s)
		}
	}
	if e.change != nil {
		e.change(h)
	}
	return h
}

// silent makes members stop answering between two seconds.
func silent(state string, from, to time.Duration, nodes string) func(*history.Status) {
	return func(s *history.Status) {
		if s.At >= from*time.Second && s.At < to*time.Second && strings.Contains(nodes, string(s.Node)) {
			*s = history.Status{At: s.At, Node: s.Node, State: state}
		}
	}
}

// restarted has n2 down from 2 s until 4 s, and up to date afterwards.
func restarted(s *history.Status) {
	s.Index = uint64(1 + s.At/time.Second)
	s.Applied = s.Index
	silent("killed", 2, 4, "n2")(s)
}

func TestResultsSayWhatFaultsDid(t *testing.T) {
	const ms, sec = time.Millisecond, time.Second
	const defrag = "fault 0 [3s 6s 9s 9s] defrag leader nodes=(n1) took-effect"
	for name, e := range map[string]experiment{
		"a long injection hardly stops writes": {
			faults: defrag, refused: [2]time.Duration{4 * sec, 4200 * ms}, statuses: silent("running", 3, 6, "n1"),
			figures: map[string]string{"recovery": "226 ms", "leader_gap": "0", "unavailable": "210 ms"},
			want:    map[string][]string{"json": {`"active": 5.99`, `"recovered_s": 1.1`, `"error_rate": 0.0666`}},
			absent:  []string{"majority"},
		},
		"writes stop in the middle of a long injection": {
			faults: defrag, refused: [2]time.Duration{3500 * ms, 5500 * ms},
			figures: map[string]string{"recovery": "2.03 s"},
		},
		"writes stay away after the healing": {
			faults: "fault 0 [2s 2s 3s 3s] pause n1 nodes=(n1) took-effect", refused: [2]time.Duration{2 * sec, 7 * sec},
			figures: map[string]string{"recovery": "5.00 s", "write_gap": "5.01 s"},
		},
		"writes only stop after the healing": {
			faults: "fault 0 [2s 2s 4s 4s] pause n1 nodes=(n1) took-effect", refused: [2]time.Duration{5 * sec, 8 * sec},
			want: map[string][]string{"text": {"write_gap 3.01 s @ 4.99 s"}},
		},
		"writes stop a second time": {
			faults: "fault 0 [2s 2s 3s 3s] pause n1 nodes=(n1) took-effect", refused: [2]time.Duration{2 * sec, 3 * sec},
			change: func(h *history.History) {
				for i := 400; i < 700; i++ {
					h.Ops[i].Result = history.Result{Outcome: history.Fail}
				}
			},
			figures: map[string]string{"recovery": "≤ 5.01 s", "write_gap": "3.01 s"},
			want:    map[string][]string{"json": {`"first_ok_s": 1.001`, `"resumed_s": 5.011`}},
		},
		"no write is sent while the clients wait": {
			faults: "fault 0 [2s 2s 9s 9s] kill n1 nodes=(n1) took-effect", statuses: silent("killed", 2, 3, "n1"),
			change: func(h *history.History) {
				h.Ops[199].Return, h.Ops[199].Result = 7*sec, history.Result{}
				h.Ops = slices.Delete(h.Ops, 200, 699)
			},
			figures: map[string]string{"leader_gap": "≤ 1.01 s"},
			want:    map[string][]string{"text": {"≤ 5.00 s"}, "json": {`"resumed_at_least_s": 0`}},
		},
		"another tool's fault": {
			faults: defrag, change: func(h *history.History) { h.Meta.Target = "import" }, absent: []string{"took effect"},
			want: map[string][]string{"text": {"1 fault, effect not verified"}, "json": {`"took_effect": false`, `"unverified": true`}, "html": {"not verified"}},
		},
		"operations wait for a client": {
			change: func(h *history.History) {
				for i := range h.Ops {
					h.Ops[i].Process, h.Ops[i].Due = 1, h.Ops[i].Call/2
				}
			},
			want: map[string][]string{"text": {"from sending p50 p90 p99 max mean write 1.00 ms"}, "brief": {"from sending 1.00 ms"}},
		},
		"Whitewater changed settings": {
			change: func(h *history.History) { h.Meta.Overrides = []string{"--max-wals=0"} },
			want:   map[string][]string{"text": {"overrides --max-wals=0"}, "html": {"--max-wals=0"}, "json": {"--max-wals=0"}},
		},
		"the load ends during an injection": {
			faults: "fault 0 [8s 11s 11s 11s] defrag leader nodes=(n1) took-effect", absent: []string{"≥"},
		},
		"a silent leader loses its term": {
			faults: defrag, refused: [2]time.Duration{3 * sec, 6 * sec},
			statuses: func(s *history.Status) {
				if silent("running", 3, 6, "n1")(s); s.At >= 6*sec {
					s.Term = 3
				}
			},
			figures: map[string]string{"leader_gap": "≤ 3.01 s"},
		},
		"a paused leader leads nobody": {
			faults: "fault 0 [3s 3s 4s 4s] pause leader nodes=(n1) took-effect", statuses: silent("paused", 3, 4, "n1"),
			refused: [2]time.Duration{3 * sec, 4 * sec},
			figures: map[string]string{"leader_gap": "≤ 1.01 s"}, absent: []string{"majority"},
		},
		"a majority is stopped": {
			faults:  "fault 0 [4s 5s 11s 11s] stop n2,n3 nodes=(n2 n3) took-effect killed=(n2)",
			refused: [2]time.Duration{5 * sec, 10 * sec}, statuses: silent("killed", 5, 11, "n2 n3"),
			change: func(h *history.History) { h.Meta.Unsent = []int64{3: 20, 6: 80, 7: 100} },
			want: map[string][]string{
				"text": {
					"killed n2 did not shut down in time after stop at 4.00 s",
					"majority lost for 5.00 s, from 5.00 s until the load ended: 2 of 3 members down or cut off (n2, n3)",
					"200 operations were never sent, because",
				},
				"markdown": {"- majority: lost for 5.00 s"}, "html": {"lost for 5.00 s"},
			},
			figures: map[string]string{"unavailable": "≥ 4.99 s", "recovery": "≥ 4.99 s"},
			absent:  []string{"did not keep up"},
		},
		"the store falls behind long after an outage": {
			faults: "fault 0 [1s 1s 2s 2s] partition n2,n3 nodes=(n2 n3) took-effect",
			change: func(h *history.History) { h.Meta.Unsent = []int64{8: 100} },
			want:   map[string][]string{"text": {"majority lost for 1.00 s, from 1.00 s until 2.00 s", "did not keep up"}},
		},
		"a rest is no proof of an outage": {
			figures: map[string]string{"unavailable": "≤ 6.01 s"},
			change:  func(h *history.History) { h.Ops = slices.Delete(h.Ops, 200, 800) },
		},
		"a member exits": {
			change: func(h *history.History) {
				h.Evidence = []history.Evidence{{Node: "n1", Exits: []history.Exit{{At: 2 * sec, Status: "exit status 1", Tail: []string{"panic: ENOSPC"}}}}}
			},
			want: map[string][]string{"text": {`exited n1 at 2.00 s with "ENOSPC" (exit status 1)`}},
		},
		"a member needs a snapshot": {
			change: func(h *history.History) { h.Evidence = []history.Evidence{{Node: "n2", Received: 1}} },
			want:   map[string][]string{"brief": {"snapshots n2 received 1"}},
		},
		"a restarted member needs no snapshot": {
			faults: "fault 0 [2s 2s 4s 4s] kill n2 nodes=(n2) effects=(kills) took-effect", statuses: restarted,
			change: func(h *history.History) { h.Meta.Origin = "started" },
			want:   map[string][]string{"brief": {"snapshots n2 caught up from the log, without a snapshot"}},
		},
		"the logs wouldn't show a snapshot": {
			faults: "fault 0 [2s 2s 4s 4s] kill n2 nodes=(n2) effects=(kills) took-effect", statuses: restarted,
			change: func(h *history.History) { h.Meta.Origin, h.Meta.Setup = "started", []string{"--log-level=error"} },
			absent: []string{"snapshot"},
		},
		"clients fail over": {
			change: func(h *history.History) {
				refusal := history.Attempt{Node: "n1", Error: history.NotConnected}
				for i := range 40 {
					h.Ops[i].Result.Said = &history.Said{Earlier: []history.Attempt{refusal, refusal}}
				}
			},
			figures: map[string]string{"errors": "0 %", "errors{n1}": "100 %"},
			want:    map[string][]string{"brief": {"member rate failed attempts", "no connection, then retried 40 none n1"}},
		},
		"it isn't always known which member got a request": {
			refused: [2]time.Duration{sec, 2 * sec},
			change: func(h *history.History) {
				h.Ops[110].Result.By, h.Ops[111].Result.By = "n1 or n3", "n2 or n3"
			},
			want: map[string][]string{"brief": {"100 none n3, perhaps n1 n2 1.00 s"}},
		},
		"operations are never sent": {
			change: func(h *history.History) { h.Meta.Unsent = []int64{9: 111} },
			want:   map[string][]string{"brief": {"unsent 10.0 %"}, "markdown": {"unsent 10.0 %"}}, absent: []string{"no answer"},
		},
		"latencies differ": {
			change: func(h *history.History) {
				for i := range h.Ops {
					h.Ops[i].Return = h.Ops[i].Call + []time.Duration{400, 900, 4000}[i%3]*time.Microsecond
				}
			},
			want: map[string][]string{"brief": {"≤ 500 µs 33.3 %", "0.5–1 ms 33.3 %", "1–2 ms 0.0 %"}, "markdown": {"2–5 ms"}},
		},
		"time was simulated": {
			change: func(h *history.History) {
				h.Meta.Simulated, h.Meta.Epoch, h.Meta.Run = true, time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC), "20270108T152732Z-7766"
			},
			want: map[string][]string{"html": {"2027-01-08 15:27:32 UTC"}, "junit": {"2027-01-08T15:27:32"}},
		},
		"a member is back before the next poll": {
			faults: "fault 0 [2010ms 2020ms 2120ms 2120ms] kill n2 nodes=(n2) effects=(kills crashes) took-effect",
			want:   map[string][]string{"html": {"n2: follower since 0.0 s, killed since 2.0 s"}},
		},
		"a fault has no effect": {
			faults: `fault 0 [3s 3s 4s 4s] delay n1 nodes=(n1) evidence=("not seen: reads took 1 ms")`,
			want:   map[string][]string{"brief": {"delay n1: no effect", "not seen: reads took 1 ms"}},
		},
		"the load has a watch": {
			change: func(h *history.History) {
				late := history.WatchResponse{At: 17 * ms, Events: []history.Event{{KV: history.KV{Key: "k", Mod: 2}}}}
				h.Watches = []history.Watch{{Node: "n1", Purpose: "load", Resumes: -1, Responses: slices.Repeat([]history.WatchResponse{late}, 500)}}
				h.Meta.Workload, h.Meta.Clients = "watch-latency", 1
			},
			figures: map[string]string{"watch.lag.p50": "7.00 ms", "watch.lag.p99": "7.00 ms", "watch.lag": "7.00 ms"},
			want:    map[string][]string{"text": {"1 client · 1 watch"}},
		},
		"the load used a level": {
			change: func(h *history.History) {
				h.Meta.Workload, h.Meta.Clients, h.Meta.Level, h.Meta.Consistency = "reads", 1, "nearby", "s"
			},
			want: map[string][]string{"text": {"1 client · level nearby · reads may be stale"}},
		},
		"the user chose settings": {
			change: func(h *history.History) {
				h.Meta.Target, h.Meta.Version, h.Meta.Origin, h.Meta.Setup = "memkv", "memkv", "started", []string{"TLS", "fsync off"}
			},
			want: map[string][]string{"text": {"cluster memkv · 3 members · started by Whitewater · TLS · fsync off"}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := reports.Summarise(e.history(t), nil, reports.Options{})
			write := func(name string) string {
				format, _ := reports.Find(name)
				var out strings.Builder
				if err := format.Write(&out, s); err != nil {
					t.Fatal(err)
				}
				return strings.Join(strings.Fields(out.String()), " ")
			}
			for name, want := range e.figures {
				if got, _ := s.Document().Measure(name); got.String() != want || !strings.Contains(write("brief"), want) {
					t.Errorf("%s is %s, and the result should show %s:\n%s", name, got, want, write("brief"))
				}
			}
			for format, wants := range e.want {
				for _, want := range wants {
					if text := write(format); !strings.Contains(text, want) {
						t.Errorf("%s doesn't have %q:\n%.3000s", format, want, text)
					}
				}
			}
			for _, absent := range e.absent {
				if text := write("text"); strings.Contains(text, absent) {
					t.Errorf("the text has %q:\n%s", absent, text)
				}
			}
		})
	}
}
