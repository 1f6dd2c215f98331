package calibration_test

import (
	"cmp"
	"compress/gzip"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/delay"
	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// recordedStores have a real run each; testdata/README.md says how they were recorded.
var recordedStores = []string{"etcd", "consul", "redis"}

const recordedTimeout = time.Second

func openRecording(t *testing.T, name string) *gzip.Reader {
	t.Helper()
	file, err := os.Open(filepath.Join("testdata", name+".jsonl.gz"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { file.Close() })
	text, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func recordedHistory(t *testing.T, store string) *history.History {
	t.Helper()
	h, err := history.ReadJSONL(openRecording(t, store))
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func recordedBaseline(t *testing.T, name string) []compare.Run {
	t.Helper()
	runs, err := compare.ReadBaseline(openRecording(t, name))
	if err != nil {
		t.Fatal(err)
	}
	return runs
}

// harm makes an operation worse. offset is its planned start within the load, and draw is a random number from 0 to 1 that is the same for
// every harm, so that a greater harm includes a lesser one.
type harm func(op *history.Op, offset time.Duration, draw float64)

func reject(op *history.Op) {
	op.Result = history.Result{Outcome: history.Fail, Error: "unavailable"}
}

func timeOut(op *history.Op) {
	op.Result = history.Result{Outcome: history.Unknown, Error: "timeout"}
	op.Return = max(op.Return, op.Call+recordedTimeout)
}

func slowDown(factor int) func(*history.Op) {
	return func(op *history.Op) { op.Return = op.Call + time.Duration(factor)*(op.Return-op.Call) }
}

func inWindow(from, length time.Duration, worsen func(*history.Op)) harm {
	return func(op *history.Op, offset time.Duration, _ float64) {
		if from <= offset && offset < from+length {
			worsen(op)
		}
	}
}

func atRandom(share float64, worsen func(*history.Op)) harm {
	return func(op *history.Op, _ time.Duration, draw float64) {
		if draw < share {
			worsen(op)
		}
	}
}

// harmed returns a copy of a history in which the successful operations of the load have suffered some harm.
func harmed(h *history.History, apply harm) *history.History {
	worse := *h
	worse.Ops = slices.Clone(h.Ops)
	rng := rand.New(rand.NewPCG(1, 1))
	for i := range worse.Ops {
		op := &worse.Ops[i]
		op.Process = history.Process(i) // the operations of one client mustn't overlap
		if op.Stage != history.Final && op.Result.Outcome == history.OK {
			apply(op, op.Due-h.Meta.LoadStart, rng.Float64())
		}
	}
	return &worse
}

// withFewClients returns a copy of a history in which each operation of the load has waited for one of a few clients.
func withFewClients(h *history.History) *history.History {
	const clients = 16
	queued, free := *h, make([]time.Duration, clients)
	m := &queued.Meta
	m.Clients, m.MostClients, m.Unsent = clients, clients, make([]int64, (m.LoadEnd-m.LoadStart)/time.Second+1)
	queued.Ops = nil
	for _, op := range slices.SortedStableFunc(slices.Values(h.Ops), func(a, b history.Op) int { return cmp.Compare(a.Due, b.Due) }) {
		if op.Stage == history.Load {
			client := slices.Index(free, slices.Min(free))
			wait := max(0, free[client]-op.Call)
			if wait > 0 { // the store kept all clients waiting
				m.Waited++
				m.Congested++
			}
			if op.Call+wait >= m.LoadEnd {
				m.Unsent[(op.Due-m.LoadStart)/time.Second]++
				continue
			}
			op.Call, op.Return = op.Call+wait, op.Return+wait
			free[client] = op.Return
		}
		queued.Ops = append(queued.Ops, op)
	}
	slices.SortStableFunc(queued.Ops, func(a, b history.Op) int { return cmp.Compare(a.Call, b.Call) })
	for i := range queued.Ops {
		queued.Ops[i].ID = i
	}
	return &queued
}

// recordedBusyMachine returns the delays of Redis' recorded benchmarks that had any, one after the other for a minute.
func recordedBusyMachine(t *testing.T) summary.Fidelity {
	record, at := &delay.Record{Cores: 2}, time.Duration(0)
	for _, run := range readDigests(t, "first-half") {
		if run.Store != "redis" {
			continue
		}
		for _, in := range run.Machine.Delays.Intervals {
			in.From, in.To = at, at+in.To-in.From
			if at = in.To; at < time.Minute {
				record.Add(in)
			}
		}
	}
	return summary.Fidelity{Cores: 2, Delays: record}
}

// checkHealth runs the checks that don't look at values, which a harmed history no longer explains.
func checkHealth(t *testing.T, h *history.History) []checker.Result {
	return checker.Judge(t.Context(), h, []string{"activity", "availability", "recovery"}, checker.Limits{})
}

func summaryFor(t *testing.T, h *history.History, checks []checker.Result, exprs ...string) *summary.Summary {
	return summary.Summarise(h, checks, summary.Options{Claims: parseClaims(t, exprs)})
}

func parseClaims(t *testing.T, exprs []string) (stated []claims.Claim) {
	for _, expr := range exprs {
		claim, err := claims.Parse(expr)
		if err != nil {
			t.Fatal(err)
		}
		stated = append(stated, claim)
	}
	return stated
}
