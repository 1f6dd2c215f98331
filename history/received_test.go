package history

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// Two processes record a run together: numbers never meet, the journal stays in the order of time although one of them reports late, and what
// was open when it was lost has an unknown outcome.
func TestReceived(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		r := NewRecorder(Meta{Generators: 1})
		r.Divide(0, 2)
		received, other := r.Receive(), NewPartRecorder(began, 1, 2)
		here, there := r.Log(), other.Log()
		var journal Journal
		var times []time.Duration
		drain := func() {
			for _, record := range r.Drain() {
				journal.Add(record)
				if record.Call != nil || record.Return != nil {
					times = append(times, record.at())
				}
			}
		}
		send := func(l *Log, r *Recorder, key string) {
			l.Invoke(r.Process(), "n1", Load, -1, Request{Kind: Get, Key: key})
			time.Sleep(time.Millisecond)
			l.Complete(Result{Outcome: OK})
		}
		send(there, other, "a")
		send(here, r, "b")
		drain()
		if len(times) != 0 {
			t.Errorf("%d records were drained before those of the other process were there", len(times))
		}
		received.Add(returns(other.Drain()), other.Now())
		drain()
		send(here, r, "c")
		there.Invoke(other.Process(), "n2", Load, -1, Request{Kind: Put, Key: "d", Value: "1"})
		received.Add(other.Drain(), other.Now())
		time.Sleep(time.Millisecond)
		received.End("lost")
		drain()

		want := `meta epoch=2000-01-01T00:00:00Z generators=1
p1 n1 [0s 1ms] get a -> absent
p0 n1 [1ms 2ms] get b -> absent
p2 n1 [2ms 3ms] get c -> absent
p3 n2 [3ms 4ms] put d 1 -> unknown "lost"
`
		diffLines(t, want, r.History().String())
		diffLines(t, want, journal.End().String())
		if !slices.IsSorted(times) || len(times) != 8 {
			t.Errorf("the journal's times are %v", times)
		}
	})
}

// returns leaves out the calls of operations that have returned, as a load generator does.
func returns(records []Record) []Record {
	return slices.DeleteFunc(records, func(r Record) bool { return r.Return == nil })
}

// What a part's recorder has drained takes no memory, and operations go on in the right place.
func TestPartRecorderForgets(t *testing.T) {
	r := NewPartRecorder(time.Now(), 1, 2)
	l := r.Log()
	for i := range 775 {
		l.Invoke(r.Process(), "n1", Load, -1, Request{Key: "k"})
		if op := l.Complete(Result{Outcome: OK}); int(op.Process) != 2*i+1 {
			t.Fatalf("operation %d is by process %d", i, op.Process)
		}
		if i%100 == 0 {
			r.Drain()
		}
	}
	if got := len(r.Drain()); got != 2*74 {
		t.Errorf("%d records were left", got)
	}
	if len(l.ops) > 0 {
		t.Error("drained operations are still kept")
	}
}
