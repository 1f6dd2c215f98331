package harness

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// While a member is down, the load's watches seldom try. They are back as soon as the observer is.
func TestWatchesOfTheLoadWaitForTheObserver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const down = 10 * time.Second
		d := &drive{rec: history.NewRecorder(history.Meta{}), cluster: &cluster.Cluster{}}
		var tries []time.Duration
		d.cluster.Watch = func(ctx context.Context, w history.Watch, each func(history.WatchResponse)) error {
			if w.Purpose == "load" {
				tries = append(tries, d.rec.Now())
			}
			if d.rec.Now() < down {
				return errors.New("connection refused")
			}
			each(history.WatchResponse{Created: true})
			<-ctx.Done()
			return nil
		}
		ctx, cancel := context.WithTimeout(t.Context(), 2*down)
		defer cancel()
		var following sync.WaitGroup
		for _, purpose := range []string{"observer", "load"} {
			following.Go(func() { d.follow(ctx, everything("n1", purpose), &lag{}) })
		}
		following.Wait()
		if last := tries[len(tries)-1]; len(tries) > 10 || last < down || last > down+2*resumeAfter {
			t.Error("the load's watch was opened at", tries)
		}
	})
}

// The harness's own watches, if refused, are opened again at once during the load, and less and less often afterwards.
func TestRefusedWatchesRestAfterTheLoad(t *testing.T) {
	for name, watch := range map[string]func(*drive, context.Context){
		"observer": func(d *drive, ctx context.Context) { d.follow(ctx, everything("n1", "observer"), &lag{}) },
		"replay":   func(d *drive, ctx context.Context) { d.replayNode(ctx, "n1", 9) },
		"glimpse":  func(d *drive, ctx context.Context) { d.glimpse(ctx, "n1") },
	} {
		synctest.Test(t, func(t *testing.T) {
			d := &drive{rec: history.NewRecorder(history.Meta{}), cluster: &cluster.Cluster{}}
			var during, after int
			d.cluster.Watch = func(context.Context, history.Watch, func(history.WatchResponse)) error {
				if d.finishedAt.Load() == 0 {
					during++
				} else {
					after++
				}
				return errors.New("invalid token")
			}
			time.AfterFunc(2*time.Second, func() { d.finishedAt.Store(int64(d.rec.Now())) })
			ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
			defer cancel()
			if watch(d, ctx); during < 20 || after < 28 || after > 90 {
				t.Errorf("%s: %d watches in 2 s of load, and %d in 28 s after it", name, during, after)
			}
		})
	}
}
