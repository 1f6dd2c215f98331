package calibration_test

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/harness/internal/judge"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/delay"
	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/store"
)

// This file keeps a benchmark in a few kilobytes, from which its verdicts can be computed again.

// digest is a benchmark of puts.
type digest struct {
	Store   string
	Variant string // "base", "unchanged", or "slower"
	Meta    history.Meta
	Machine summary.Fidelity
	Seconds []digestSecond // of the load, by when their operations were due
	// Slips says how late operations were sent, by the coarse bucket of their latency.
	Slips   map[int]logHistogram
	Backlog logHistogram // how long after the start of the load the last operations of the warm-up succeeded

	// With faults, the exact times matter, so Ops takes the place of Seconds and Slips.
	Faults []history.Fault `json:",omitempty"`
	Ops    []digestOp      `json:",omitempty"`
}

// digestOp has an operation's outcome, the milliseconds since the one before was due, and the buckets of its slip and of its latency.
type digestOp [4]int

// digestSecond has the latencies of one second's operations, by their outcomes.
type digestSecond map[history.Outcome]logHistogram

// logHistogram counts durations in buckets that are 2 % wide.
type logHistogram map[int]int

const bucketFactor = 1.02

// coarse is how many buckets make up a coarse one.
const coarse = 10

func bucketOf(d time.Duration) int {
	return int(math.Round(math.Log(max(1, float64(d.Microseconds()))) / math.Log(bucketFactor)))
}

// slipBucketOf rounds to a coarse bucket, which takes less space.
func slipBucketOf(d time.Duration) int { return (bucketOf(d) + coarse/2) / coarse * coarse }

func durationOf(bucket int) time.Duration {
	return time.Duration(math.Pow(bucketFactor, float64(bucket)) * float64(time.Microsecond))
}

func (h logHistogram) add(d time.Duration) { h[bucketOf(d)]++ }

// durations returns all that were counted, in ascending order.
func (h logHistogram) durations() (all []time.Duration) {
	for _, bucket := range slices.Sorted(maps.Keys(h)) {
		all = append(all, slices.Repeat([]time.Duration{durationOf(bucket)}, h[bucket])...)
	}
	return all
}

// digestOf returns the digest of a history, without its store and variant.
func digestOf(h *history.History, machine summary.Fidelity) digest {
	m := &h.Meta
	r := digest{Machine: machine, Slips: map[int]logHistogram{}, Backlog: logHistogram{}, Faults: h.Faults, Meta: history.Meta{
		Run: m.Run, Open: m.Open, Rate: m.Rate, LoadStart: m.LoadStart, LoadEnd: m.LoadEnd, Unsent: m.Unsent,
		Clients: m.Clients, MostClients: m.MostClients, ClientsCapped: m.ClientsCapped, Waited: m.Waited, Congested: m.Congested,
	}}
	lastDue := m.LoadStart
	for _, op := range slices.SortedStableFunc(slices.Values(h.Ops), func(a, b history.Op) int { return cmp.Compare(a.Due, b.Due) }) {
		if op.Stage == history.Warmup && op.Return > m.LoadStart && op.Result.Outcome == history.OK {
			r.Backlog.add(op.Return - m.LoadStart)
		}
		if op.Stage != history.Load {
			continue
		}
		slip, took := slipBucketOf(op.Call-op.Due), bucketOf(op.Return-op.Due)
		if len(h.Faults) > 0 {
			gap := (op.Due - lastDue).Round(time.Millisecond)
			r.Ops, lastDue = append(r.Ops, digestOp{int(op.Result.Outcome), int(gap.Milliseconds()), slip, took}), lastDue+gap
			continue
		}
		number := int(max(0, op.Due-m.LoadStart) / time.Second)
		for len(r.Seconds) <= number {
			r.Seconds = append(r.Seconds, digestSecond{})
		}
		second := r.Seconds[number]
		if second[op.Result.Outcome] == nil {
			second[op.Result.Outcome] = logHistogram{}
		}
		second[op.Result.Outcome].add(op.Return - op.Due)
		if r.Slips[took/coarse] == nil {
			r.Slips[took/coarse] = logHistogram{}
		}
		r.Slips[took/coarse][slip]++
	}
	return r
}

// history returns a history with the same figures. Without faults, each second's operations are evenly spaced.
func (r digest) history() *history.History {
	h, rng := &history.History{Meta: r.Meta, Faults: r.Faults}, rand.New(rand.NewPCG(1, 1))
	due := r.Meta.LoadStart
	for _, numbers := range r.Ops {
		due += time.Duration(numbers[1]) * time.Millisecond
		op := put(history.Load, history.Outcome(numbers[0]), due+durationOf(numbers[3]))
		op.Process, op.Due, op.Call = history.Process(len(h.Ops)), due, min(due+durationOf(numbers[2]), op.Return)
		h.Ops = append(h.Ops, op)
	}
	for number, second := range r.Seconds {
		var ops []history.Op
		for _, outcome := range slices.Sorted(maps.Keys(second)) {
			for _, took := range second[outcome].durations() {
				ops = append(ops, put(history.Load, outcome, took))
			}
		}
		rng.Shuffle(len(ops), func(i, j int) { ops[i], ops[j] = ops[j], ops[i] })
		for i, op := range ops {
			op.Process = history.Process(len(h.Ops))
			op.Due = r.Meta.LoadStart + time.Duration(number)*time.Second + time.Duration(i)*time.Second/time.Duration(len(ops))
			op.Call, op.Return = op.Due, op.Due+op.Return
			h.Ops = append(h.Ops, op)
		}
	}
	if r.Meta.Open && len(r.Faults) == 0 {
		r.sendLate(h)
	}
	for _, late := range r.Backlog.durations() {
		op := put(history.Warmup, history.OK, r.Meta.LoadStart+late)
		op.Process = history.Process(len(h.Ops))
		h.Ops = append(h.Ops, op)
	}
	slices.SortStableFunc(h.Ops, func(a, b history.Op) int { return cmp.Compare(a.Call, b.Call) })
	for i := range h.Ops {
		h.Ops[i].ID = i
	}
	return h
}

func (r digest) sendLate(h *history.History) {
	slips := map[int][]time.Duration{}
	for bucket, histogram := range r.Slips {
		slips[bucket] = histogram.durations()
	}
	for i := range h.Ops {
		op := &h.Ops[i]
		bucket := bucketOf(op.Return-op.Due+time.Microsecond/2) / coarse
		if left := slips[bucket]; len(left) > 0 {
			op.Call, slips[bucket] = min(op.Due+left[0], op.Return), left[1:]
		}
	}
}

func put(stage history.Stage, outcome history.Outcome, took time.Duration) history.Op {
	return history.Op{Stage: stage, Request: history.Request{Kind: history.Put}, Result: history.Result{Outcome: outcome}, Return: took}
}

func readDigests(t *testing.T, name string) (runs []digest) {
	for lines := json.NewDecoder(openRecording(t, name)); lines.More(); {
		var run digest
		if err := lines.Decode(&run); err != nil {
			t.Fatal(err)
		}
		runs = append(runs, run)
	}
	return runs
}

// writeDigests replaces a file of testdata with the runs in a directory of tools/record-calibration.sh.
func writeDigests(t *testing.T, name, root string) {
	verdicts, err := filepath.Glob(filepath.Join(root, "*", "*", "runs", "bench-puts", "2*", "verdict.json"))
	if err != nil || len(verdicts) == 0 {
		t.Fatalf("%s has no recorded runs: %v", root, err)
	}
	var file bytes.Buffer
	compressed, _ := gzip.NewWriterLevel(&file, gzip.BestCompression) // the level is valid
	for _, verdict := range verdicts {
		run, parts := digestOfStored(t, filepath.Dir(verdict)), strings.Split(filepath.ToSlash(verdict), "/")
		run.Store, run.Variant = parts[len(parts)-6], parts[len(parts)-5]
		if err := json.NewEncoder(compressed).Encode(run); err != nil {
			t.Fatal(err)
		}
	}
	if err := cmp.Or(compressed.Close(), os.WriteFile(filepath.Join("testdata", name+".jsonl.gz"), file.Bytes(), 0o644)); err != nil {
		t.Fatal(err)
	}
}

// digestOfStored returns the digest of a stored run, and checks that it has that run's figures.
func digestOfStored(t *testing.T, dir string) digest {
	stored, err := store.Open("", dir)
	if err != nil {
		t.Fatal(err)
	}
	recorded, err := judge.Stored(stored)
	if err != nil {
		t.Fatal(err)
	}
	original, err := compare.Load(stored.Read)
	if err != nil {
		t.Fatal(err)
	}
	machine := recorded.Fidelity
	if machine.Delays != nil {
		machine.Delays = rounded(machine.Delays.Intervals, machine.Cores)
	}
	run := digestOf(recorded.History, machine)
	figures := summary.FiguresOf(summary.Summarise(run.history(), nil, summary.Options{})).Metrics
	for _, metric := range []string{"all.p50", "all.p99", "all.mean", "all.rate"} {
		if got, want := figures[metric], original.Document.Metrics[metric]; math.Abs(got-want) > .05*want {
			t.Errorf("%s: %s is %g, but %g in its digest", dir, metric, want, got)
		}
	}
	return run
}

// rounded drops the digits that would only take space.
func rounded(intervals []delay.Interval, cores int) *delay.Record {
	const blockBytes = 100_000
	record := &delay.Record{Cores: cores}
	for _, in := range intervals {
		for _, d := range []*time.Duration{&in.From, &in.To, &in.Late, &in.LongestLate, &in.Waited, &in.MemberWaited, &in.Disk, &in.LongestSync} {
			*d = d.Round(time.Millisecond)
		}
		in.OwnBytes -= in.OwnBytes % blockBytes
		in.AllBytes -= in.AllBytes % blockBytes
		record.Add(in)
	}
	return record
}
