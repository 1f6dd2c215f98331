package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/existing"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/store"
)

// interrupts turns signals into the two ways of ending early: the first ends the load, and what was recorded is healed,
// checked and reported; the second ends everything at once.
type interrupts struct {
	mu      sync.Mutex
	code    int            // 129, 130 or 143 after the first; 0 = none
	folders []string       // of the runs under way, for the second
	loan    *existing.Loan // the cluster that one of them borrowed, if any
	temp    string         // a temporary folder, which the second must not leave behind
	within  time.Duration  // after the first, the second follows by itself at this time; 0 = it doesn't
}

// endings are the signals that end a program in order: Ctrl-C, a supervisor's request, and a terminal that was closed, unless
// the call was started to outlive that (nohup).
func endings() []os.Signal {
	all := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) {
		all = append(all, syscall.SIGHUP)
	}
	return all
}

// hearing is a context that ends with the first signal. stop must be called.
func (a *app) hearing(parent context.Context) (ctx context.Context, i *interrupts, stop func()) {
	i = &interrupts{}
	ctx, cancel := context.WithCancel(parent)
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, endings()...)
	unread := make(chan os.Signal, 1)
	signal.Notify(unread, syscall.SIGPIPE) // otherwise a reader that has gone, as with a closed terminal, ends the program at once
	done := make(chan struct{})
	var listening sync.WaitGroup
	listening.Go(func() {
		var overdue <-chan time.Time
		select {
		case s := <-signals:
			doing := "healing the cluster and checking what was recorded"
			within := i.first(s)
			if within > 0 {
				doing, overdue = "ending the runs and saving the results", time.After(within)
			}
			fmt.Fprintf(a.err, "\nwhitewater: interrupted: %s; press Ctrl-C again to stop now\n", doing)
			cancel()
		case <-done:
			return
		}
		for {
			select {
			case s := <-signals:
				if s != syscall.SIGHUP { // a closed terminal's comes twice: from the shell, and from the system
					i.abandon(abandonTimeout)
				}
			case <-overdue:
				fmt.Fprintln(a.err, "whitewater: stopping now, because the runs haven't ended in time")
				i.abandon(overdueTimeout)
			case <-done:
				return
			}
		}
	})
	return ctx, i, func() {
		signal.Stop(signals)
		signal.Stop(unread)
		close(done)
		listening.Wait()
		cancel()
	}
}

// limit has the program end at once if it is still running some time after the first signal.
func (i *interrupts) limit(within time.Duration) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.within = within
}

// first notes the first signal, and returns the limit.
func (i *interrupts) first(s os.Signal) (within time.Duration) {
	i.mu.Lock()
	defer i.mu.Unlock()
	switch s {
	case syscall.SIGTERM:
		i.code = summary.ExitTerminated
	case syscall.SIGHUP:
		i.code = summary.ExitHangup
	default:
		i.code = summary.ExitInterrupt
	}
	return i.within
}

// signal is the exit code of the signal that ended the load; 0 = none did.
func (i *interrupts) signal() int {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.code
}

// owns says in which folder a new run writes down what it starts.
func (i *interrupts) owns(folder string) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.folders = slices.DeleteFunc(i.folders, func(earlier string) bool { return !store.Running(earlier) })
	i.folders, i.loan = append(i.folders, folder), nil
}

// borrows says to which existing cluster the current run writes.
func (i *interrupts) borrows(l *existing.Loan) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.loan = l
}

// tempDir makes a temporary folder. The caller removes it, unless the program is ended at once.
func (i *interrupts) tempDir(pattern string) (dir string, err error) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.temp, err = os.MkdirTemp("", pattern)
	return i.temp, err
}

// abandonTimeout bounds what is still done when a run is ended at once.
const abandonTimeout = 5 * time.Second

// overdueTimeout takes its place once a command has used up its time to end after a signal.
const overdueTimeout = time.Second

// abandon ends the members and the program. Members die with the program where the system can do that; elsewhere they
// are ended here. The keys on a borrowed cluster are removed, or it is said where they are.
func (i *interrupts) abandon(timeout time.Duration) {
	i.mu.Lock()
	defer i.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	parallel.Do(i.folders, func(_ int, folder string) { _, _ = sweep(ctx, folder) }) // what is left, whitewater cleanup ends
	if i.loan != nil {
		_ = i.loan.Repay(ctx) // it says what is left
	}
	for i.temp != "" && os.RemoveAll(i.temp) != nil && ctx.Err() == nil { // runs are still adding files to it
		runtime.Gosched()
	}
	os.Exit(i.code)
}
