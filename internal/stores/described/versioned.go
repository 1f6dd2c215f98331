package described

import (
	"context"

	"github.com/whitewater-kv/whitewater/history"
)

// SwapsByVersion reports whether a compare-and-swap first reads its key, and then writes on the condition that the version is the same.
func (a *API) SwapsByVersion() bool { return a.referencesTo(Read) != nil }

type interleavingKey struct{}

// Interleaved returns a context in which a compare-and-swap by version calls a function between its read and its write.
func Interleaved(ctx context.Context, between func()) context.Context {
	return context.WithValue(ctx, interleavingKey{}, between)
}

// readVersion sends the read of a compare-and-swap by version. Unless the write should follow, it returns the operation's result.
//
// The read may be stale. A write that succeeds still proves that the key had the expected value, because the version hasn't changed.
func (x *exchange) readVersion(ctx context.Context) (result history.Result, proceed bool) {
	read := x.client.prerequisite(Read, history.Request{Kind: history.Get, Key: x.request.Key})
	defer read.room.release()
	result = read.carryOut(ctx)
	switch {
	case result.Outcome == history.Unknown && ctx.Err() != nil: // as a failure, its wait wouldn't count in the latencies
		return history.Result{By: result.By, Error: result.Error}, false
	case result.Outcome != history.OK:
		return history.Result{Outcome: history.Fail, By: result.By, Error: result.Error}, false
	case len(result.KVs) == 0 || result.KVs[0].Value != x.request.Expect:
		return history.Result{Outcome: history.OK, By: result.By, Aborted: true}, false
	}
	var err error
	x.version, err = capture(&read.answer, Read, x.form.references)
	if err != nil {
		return x.unsent(ctx, &unsentError{reason: history.Unsent + x.client.redact(err.Error()), misfit: true}), false
	}
	if between, ok := ctx.Value(interleavingKey{}).(func()); ok {
		between()
	}
	return history.Result{}, true
}

// aborted reports whether the response is that to a compare-and-swap by version that wrote nothing.
func (x *exchange) aborted() bool { return x.version != nil && x.reading.meaning != Success }
