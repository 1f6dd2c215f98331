package judge

import (
	"context"
	"math/rand/v2"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/internal/footprint"
	"github.com/whitewater-kv/whitewater/internal/model/generate"
	"github.com/whitewater-kv/whitewater/store"
)

// BenchmarkStored measures how long a stored run takes to be read, and to be judged by all checks, in CPU time. It has
// WHITEWATER_BENCH_OPS operations on registers, six watches, final reads, and the members' logs.
func BenchmarkStored(b *testing.B) {
	n, err := strconv.Atoi(os.Getenv("WHITEWATER_BENCH_OPS"))
	if err != nil {
		n = 10_000
	}
	run := longRun(b, n)
	debug.FreeOSMemory()
	var read, judged time.Duration
	var memory runtime.MemStats
	for b.Loop() {
		began := footprint.CPUTime()
		r, err := Stored(run)
		if err != nil {
			b.Fatal(err)
		}
		read += footprint.CPUTime() - began
		results := checker.Judge(context.Background(), r.History, nil, checker.Limits{})
		judged += footprint.CPUTime() - began
		if i := slices.IndexFunc(results, func(r checker.Result) bool { return r.Verdict == checker.Fail || r.Bug != "" }); i >= 0 {
			b.Fatal(results[i].Checker, results[i].Why, results[i].Bug)
		}
		runtime.GC()
		runtime.ReadMemStats(&memory)
		runtime.KeepAlive(r)
	}
	unpacked, err := run.Unpacked()
	if err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(float64(unpacked)/(1<<20), "file-MiB")
	b.ReportMetric(float64(memory.HeapAlloc)/(1<<20), "history-MiB")
	b.ReportMetric(read.Seconds()/float64(b.N), "read-cpu-s")
	b.ReportMetric(judged.Seconds()/float64(b.N), "all-cpu-s")
}

// longRun stores a valid run of n operations.
func longRun(b *testing.B, n int) *store.Run {
	h := generate.History(rand.New(rand.NewPCG(1, 2)), generate.Options{Ops: n, Clients: 24, Keys: 100, Nodes: 3, Unknown: 0.001, Fail: 0.01,
		Watches: true, Final: true, Evidence: true})
	run, err := store.Create(b.TempDir(), "long", h.Meta)
	if err != nil {
		b.Fatal(err)
	}
	for frame := range slices.Chunk(h.Records(), 4000) {
		if err := run.Record(frame); err != nil {
			b.Fatal(err)
		}
	}
	for name, text := range map[string]string{AroundFile: "{}", ScheduleFile: ""} {
		if err := run.Write(name, []byte(text)); err != nil {
			b.Fatal(err)
		}
	}
	if err := run.Finish(); err != nil {
		b.Fatal(err)
	}
	return run
}
