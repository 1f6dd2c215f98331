package checker

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model/generate"
)

// from is a source of a history's records.
func from(h *history.History) Source {
	return func(each func(history.Record) error) (bool, error) {
		for _, r := range h.Records() {
			if err := each(r); err != nil {
				return false, err
			}
		}
		return false, nil
	}
}

// A source of records gets the verdicts of its history, and one of "revisions" if they are wrong.
func TestJudgeStream(t *testing.T) {
	const writes = "p1 n1 [1ms 2ms] put x 1 -> ok rev=2\np1 n1 [3ms 4ms] put x 2 -> ok rev=3\n"
	for read, want := range map[string]string{"2 mod=3 rev=3": "linearizable pass 0; ", "1 mod=2 rev=2": "linearizable fail 3; revisions fail 2; "} {
		s, err := JudgeStream(t.Context(), from(parse(t, writes+"p2 n2 [5ms 6ms] get x -> "+read)), Limits{})
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		for _, r := range s.Results {
			ops := 0
			for _, c := range r.Counterexample {
				ops += len(c.Ops)
			}
			got += fmt.Sprintf("%s %s %d; ", r.Checker, r.Verdict, ops)
		}
		if got != want || s.Ops != 3 || len(s.History.Ops) > 0 {
			t.Errorf("a read of %s: %s of %d operations, want %s", read, got, s.Ops, want)
		}
	}
}

// A source that fails is no verdict; a limit that is reached is Unknown; records may come in any order.
func TestJudgeStreamLimits(t *testing.T) {
	h := generate.History(rand.New(rand.NewPCG(1, 26)), generate.Options{Ops: 300, Clients: 3, Keys: 2, Nodes: 3})
	broken := errors.New("the disk is gone")
	if _, err := JudgeStream(context.Background(), func(func(history.Record) error) (bool, error) { return false, broken }, Limits{}); err != broken {
		t.Errorf("a source that fails: %v", err)
	}
	ended, cancel := context.WithCancelCause(context.Background())
	cancel(errors.New("it was enough"))
	if s, err := JudgeStream(ended, from(h), Limits{}); err != nil || s.Results[0].Verdict != Unknown || s.Results[0].Why != "it was enough" {
		t.Errorf("ended: %+v, %v", s, err)
	}
	late := func(each func(history.Record) error) (bool, error) {
		for i := range h.Ops {
			op := h.Ops[len(h.Ops)-1-i]
			op.Call, op.Return = op.Call*1000, op.Return*1000
			if err := each(history.Record{Return: &op}); err != nil {
				return false, err
			}
		}
		return true, nil
	}
	s, err := JudgeStream(context.Background(), late, Limits{})
	if err != nil || s.Results[0].Verdict != Pass || !s.History.Meta.Interrupted {
		t.Errorf("out of order: %+v, %v", s, err)
	}
	if s.Results[0].Took <= 0 || s.Results[0].Took > time.Hour {
		t.Errorf("it took %v", s.Results[0].Took)
	}
}
