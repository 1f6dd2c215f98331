package leaders

import (
	"context"

	"github.com/whitewater-kv/whitewater/history"
)

// Operation is what all attempts of one operation have in common, so that a store can recognize a request that it has seen before.
type Operation struct {
	Number int64 // among all operations of the run
	// Sequence is its number among the operations of Client, for a store that knows its clients.
	Client, Sequence int64
}

// Attempts links the attempts of one operation, which are sent one after the other.
type Attempts struct {
	// Member gets the next attempt, unless only the leader serves it; "" = the client's own member does.
	Member history.NodeID

	operation Operation // the client of the first attempt fills it in
}

type attemptsKey struct{}

// Context returns the context for one of the attempts.
func (a *Attempts) Context(ctx context.Context) context.Context {
	return context.WithValue(ctx, attemptsKey{}, a)
}

// attemptsOf returns the attempts to which a request belongs, or nil if it is the only one.
func attemptsOf(ctx context.Context) *Attempts {
	a, _ := ctx.Value(attemptsKey{}).(*Attempts)
	return a
}

func asOneOperation(ctx context.Context) context.Context {
	if attemptsOf(ctx) != nil {
		return ctx
	}
	return new(Attempts).Context(ctx)
}

// Identify returns the numbers of the operation of which a request is an attempt. It calls next for the first attempt only.
func Identify(ctx context.Context, next func() Operation) Operation {
	a := attemptsOf(ctx)
	if a == nil {
		return next()
	}
	if a.operation == (Operation{}) {
		a.operation = next()
	}
	return a.operation
}
