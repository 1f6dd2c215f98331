package live

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/reporting/progress"
)

// A wait is first shown after firstNotice, and then at intervals of nextNotice.
const firstNotice, nextNotice = 5 * time.Second, 10 * time.Second

// Waits is a progress display that also says what a run is waiting for. It is safe for concurrent use.
type Waits struct {
	progress.Display

	mu        sync.Mutex
	loadStart time.Time // zero until a snapshot shows it
	lastNews  time.Time
}

// For names what the caller waits for until it calls done. Short waits aren't shown, and a nil Waits shows none.
func (w *Waits) For(what string) (done func()) {
	if w == nil {
		return func() {}
	}
	began := time.Now()
	return parallel.Start(context.Background(), func(ctx context.Context) {
		for pause := firstNotice; sleep.For(ctx, pause) == nil; pause = nextNotice {
			w.notice(what, began, pause)
		}
	})
}

// notice shows a wait, unless it was explained in more detail during the last pause.
func (w *Waits) notice(what string, began time.Time, pause time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if time.Since(w.lastNews) < pause {
		return
	}
	var at time.Duration
	if !w.loadStart.IsZero() {
		at = time.Since(w.loadStart)
	}
	w.Display.Event(at, fmt.Sprintf("waiting for %s (%.0f s so far)", what, time.Since(began).Seconds()))
}

// Explained suppresses the next notice, because the caller has told the user more about the current wait.
func (w *Waits) Explained() {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.lastNews = time.Now()
}

// Show implements progress.Display.
func (w *Waits) Show(s progress.Snapshot) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.loadStart = time.Now().Add(-s.At)
	w.Display.Show(s)
}

// Event implements progress.Display.
func (w *Waits) Event(at time.Duration, text string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.Display.Event(at, text)
}
