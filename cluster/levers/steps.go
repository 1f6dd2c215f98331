package levers

import "context"

// The steps of a change of the members. A driver announces those that its store has.
const (
	Removing  = "removing"  // it is about to ask for the removal
	Removed   = "removed"   // the cluster has confirmed it
	Adding    = "adding"    // it is about to ask for the addition
	Added     = "added"     // the cluster has confirmed it; a learner doesn't vote yet
	Started   = "started"   // the new member's process has begun, without any data
	Completed = "completed" // the new member votes
)

// Steps lists them.
var Steps = []string{Removing, Removed, Adding, Added, Started, Completed}

type listenerKey struct{}

// WithListener returns a context in which Announce calls a function.
func WithListener(ctx context.Context, listen func(step string)) context.Context {
	return context.WithValue(ctx, listenerKey{}, listen)
}

// Announce says that a step is reached. It returns when the faults that wait for it have struck.
func Announce(ctx context.Context, step string) {
	if listen, ok := ctx.Value(listenerKey{}).(func(string)); ok {
		listen(step)
	}
}
