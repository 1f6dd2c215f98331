package store

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

func TestOnlyAnsweredReadsLoseTheirCallLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		run, err := Create(t.TempDir(), "reads", history.Meta{})
		if err != nil {
			t.Fatal(err)
		}
		rec := history.NewPassingRecorder(history.Meta{})
		log := rec.Log()
		drain := func() {
			if err := run.Record(rec.Drain()); err != nil {
				t.Fatal(err)
			}
		}
		for _, op := range []history.Op{
			{Request: history.Request{Kind: history.Get, Key: "answered"}, Result: history.Result{Outcome: history.OK}},
			{Request: history.Request{Kind: history.Get, Key: "unknown"}},
			{Request: history.Request{Kind: history.Put, Key: "written", Value: "1"}, Result: history.Result{Outcome: history.OK}},
			{Request: history.Request{Kind: history.Get, Key: "slow"}, Result: history.Result{Outcome: history.OK}},
		} {
			log.Invoke(rec.Process(), "n1", history.Load, -1, op.Request)
			<-time.After(time.Millisecond)
			if op.Request.Key == "slow" {
				drain()
				if run.notes.Cover(run.notes.Size()) {
					t.Error("the notes have missed the open read")
				}
			}
			log.Complete(op.Result)
		}
		drain()
		if !run.notes.Cover(run.notes.Size()) {
			t.Error("the notes miss a return")
		}
		if err := run.Finish(); err != nil {
			t.Fatal(err)
		}
		var calls, returns []string
		_, err = run.Records(func(r history.Record) error {
			switch {
			case r.Call != nil:
				calls = append(calls, r.Call.Request.Key)
			case r.Return != nil:
				returns = append(returns, r.Return.Request.Key)
			}
			return nil
		})
		if err != nil || strings.Join(calls, " ") != "unknown written slow" || strings.Join(returns, " ") != "answered unknown written slow" {
			t.Errorf("calls of %v, returns of %v: %v", calls, returns, err)
		}
	})
}
