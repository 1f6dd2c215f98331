package members

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// judgeLog returns the verdict for a log of a run in which a partition has broken connections.
func judgeLog(t *testing.T, log string) verdict.Verdict {
	h := &history.History{Evidence: []history.Evidence{readLines(t, &Member{}, Reading{}, log)}}
	h.Faults = []history.Fault{{Name: "partition", Effects: []history.Effect{history.CutsLinks}, TookEffect: true}}
	return checker.Judge(t.Context(), h, []string{"crashes"}, verdict.Limits{})[0].Verdict
}

// pythonWrites returns the writes with which a thread reports a chain of exceptions.
func pythonWrites(messages ...string) []string {
	writes := []string{"Exception in thread worker:\n"}
	for i, message := range messages {
		if i > 0 {
			writes = append(writes, "\nThe above exception was the direct cause of the following exception:\n\n")
		}
		writes = append(writes, "Traceback (most recent call last):\n", "  File \"kv.py\", line 3, in serve\n", "    step()\n", message+"\n")
	}
	return writes
}

func javaWrites(messages ...string) []string {
	const frame = "\n\tat kv.Peer.run(Peer.java:3)\n"
	return []string{`Exception in thread "worker" `, strings.Join(messages, frame+"Caused by: ") + frame}
}

// The verdict doesn't depend on the order in which threads get to write.
func TestThreadsThatDieTogether(t *testing.T) {
	const reset, javaReset = "ConnectionResetError: [Errno 104] Connection reset by peer", "java.net.SocketException: Connection reset"
	python := [][]string{pythonWrites(reset), pythonWrites("EOFError"), pythonWrites(reset, "RuntimeError: n2 is gone"), {"INFO:root:ready\n"}}
	java := [][]string{javaWrites(javaReset), javaWrites("java.io.EOFException"), javaWrites("java.lang.RuntimeException: n2 is gone", javaReset), {"INFO: ready\n"}}
	for _, c := range []struct {
		others [][]string
		last   []string
		want   verdict.Verdict
	}{
		{python, pythonWrites(reset, "PeerDown: n2"), verdict.Pass},
		{python, pythonWrites("AssertionError: two leaders"), verdict.Fail},
		{python, pythonWrites(reset)[:3], verdict.Unknown},
		{java, javaWrites(javaReset), verdict.Pass},
		{java, javaWrites("java.lang.NullPointerException"), verdict.Fail},
		{java, javaWrites(javaReset)[:1], verdict.Unknown},
	} {
		for seed := range uint64(tier.Rounds(t, 300, 5000)) {
			rng, log := rand.New(rand.NewPCG(seed, 0)), ""
			for threads := append(slices.Clone(c.others), c.last); len(threads) > 0; {
				i := rng.IntN(len(threads))
				n := 1 + rng.IntN(len(threads[i]))
				log += strings.Join(threads[i][:n], "")
				threads[i] = threads[i][n:]
				threads = slices.DeleteFunc(threads, func(writes []string) bool { return len(writes) == 0 })
			}
			if got := judgeLog(t, log); got != c.want {
				t.Errorf("seed %d: %v, want %v for:\n%s", seed, got, c.want, log)
				break
			}
		}
	}
}

func TestManyDisconnectsHideNoBug(t *testing.T) {
	const wrapper, rust = "java.lang.RuntimeException: can't go on", "thread '<unnamed>' panicked at kv.rs:3:5:\n"
	for _, c := range [][2][]string{
		{javaWrites(wrapper, "java.net.ConnectException"), javaWrites(wrapper, "java.lang.NullPointerException")},
		{{rust, "called `Result::unwrap()` on an `Err` value: Os { kind: BrokenPipe }\n"}, {rust, "called `Result::unwrap()` on an `Err` value: Os { kind: NotFound }\n"}},
	} {
		disconnects := strings.Repeat(strings.Join(c[0], ""), maxCrashes+1)
		without, with := judgeLog(t, disconnects), judgeLog(t, disconnects+strings.Join(c[1], ""))
		if without != verdict.Pass || with != verdict.Fail {
			t.Errorf("%q: %v without it, and %v with it", c[1], without, with)
		}
	}
}
