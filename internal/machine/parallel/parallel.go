// Package parallel makes several calls at the same time, each in a goroutine of its own, and waits for them all.
package parallel

import (
	"context"
	"errors"
	"sync"
)

// Do calls do with each item and its index. The goroutines start in that order, on which a simulation's schedule depends.
func Do[T any](items []T, do func(int, T)) {
	var running sync.WaitGroup
	for i, item := range items {
		running.Go(func() { do(i, item) })
	}
	running.Wait()
}

// Map returns the results in the order of their items.
func Map[T, R any](items []T, do func(T) R) []R {
	results := make([]R, len(items))
	Do(items, func(i int, item T) { results[i] = do(item) })
	return results
}

// Try joins the errors in the order of their items. An error doesn't stop the other calls.
func Try[T any](items []T, do func(T) error) error { return errors.Join(Map(items, do)...) }

// Start runs some tasks in the background, in their order. stop ends their context, and waits until they have returned.
func Start(ctx context.Context, tasks ...func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	for _, task := range tasks {
		running.Go(func() { task(ctx) })
	}
	return func() {
		cancel()
		running.Wait()
	}
}
