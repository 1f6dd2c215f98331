package watches

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
)

// A watch lags while it is open and lacks a change that concerns it, which its own member has delivered.
func TestLags(t *testing.T) {
	var l lags
	w := l.add(history.Watch{Node: "n1", Key: "a", NoDelete: true})
	put := func(key string, rev int64) []history.Event {
		return []history.Event{{KV: history.KV{Key: key, Mod: rev}}}
	}
	for i, step := range []struct {
		do   func()
		lags bool
	}{
		{func() { l.set(w, true, 2) }, false},
		{func() { l.observe("n2", put("a", 2)) }, false},
		{func() { l.observe("n1", put("b", 3)) }, false},
		{func() { l.observe("n1", []history.Event{{Delete: true, KV: history.KV{Key: "a", Mod: 4}}}) }, false},
		{func() { l.observe("n1", put("a", 5)) }, true},
		{func() { l.set(w, false, 2) }, false},
		{func() { l.set(w, true, 5) }, true},
		{func() { l.set(w, true, 6) }, false},
	} {
		step.do()
		if l.any() != step.lags {
			t.Errorf("after step %d: %v", i, l.any())
		}
	}
}

// While a member is down, the load's watches seldom try. They are back as soon as the observer is.
func TestWatchesOfTheLoadWaitForTheObserver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const down = 10 * time.Second
		s := New(&live.Run{Rec: history.NewRecorder(history.Meta{}), Cluster: &cluster.Cluster{}})
		var tries []time.Duration
		s.Cluster.Watch = func(ctx context.Context, w history.Watch, each func(history.WatchResponse)) error {
			if w.Purpose == "load" {
				tries = append(tries, s.Rec.Now())
			}
			if s.Rec.Now() < down {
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
			following.Go(func() { s.follow(ctx, everything("n1", purpose), &lag{}) })
		}
		following.Wait()
		if last := tries[len(tries)-1]; len(tries) > 10 || last < down || last > down+2*resumeAfter {
			t.Error("the load's watch was opened at", tries)
		}
	})
}

// The harness's own watches, if refused, are opened again at once during the load, and less and less often afterwards.
func TestRefusedWatchesRestAfterTheLoad(t *testing.T) {
	for name, watch := range map[string]func(*Set, context.Context){
		"observer": func(s *Set, ctx context.Context) { s.follow(ctx, everything("n1", "observer"), &lag{}) },
		"replay":   func(s *Set, ctx context.Context) { s.replayNode(ctx, "n1", 9) },
		"glimpse":  func(s *Set, ctx context.Context) { s.glimpse(ctx, "n1") },
	} {
		synctest.Test(t, func(t *testing.T) {
			s := New(&live.Run{Rec: history.NewRecorder(history.Meta{}), Cluster: &cluster.Cluster{}})
			var during, after int
			s.Cluster.Watch = func(context.Context, history.Watch, func(history.WatchResponse)) error {
				if s.FinishedAt.Load() == 0 {
					during++
				} else {
					after++
				}
				return errors.New("invalid token")
			}
			time.AfterFunc(2*time.Second, func() { s.FinishedAt.Store(int64(s.Rec.Now())) })
			ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
			defer cancel()
			watch(s, ctx)
			if during < 20 || after < 28 || after > 90 {
				t.Errorf("%s: %d watches in 2 s of load, and %d in 28 s after it", name, during, after)
			}
		})
	}
}

// A watch ends when its member drains, and resumes where it was once the member has stopped. Other members keep theirs.
func TestWatchesLetAMemberDrain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := New(&live.Run{Rec: history.NewRecorder(history.Meta{}), Cluster: &cluster.Cluster{}})
		seen := map[history.NodeID]*strings.Builder{"n1": {}, "n2": {}}
		s.Cluster.Watch = func(ctx context.Context, w history.Watch, each func(history.WatchResponse)) error {
			opened := s.Rec.Now()
			each(history.WatchResponse{Events: []history.Event{{KV: history.KV{Mod: 7}}}})
			<-ctx.Done()
			fmt.Fprintf(seen[w.Node], "[%v %v] from %d;", opened, s.Rec.Now(), w.Start)
			return nil
		}
		ctx, cancel := context.WithTimeout(t.Context(), 9*time.Second)
		defer cancel()
		var following sync.WaitGroup
		for node := range seen {
			following.Go(func() { s.follow(ctx, everything(node, "load"), &lag{}) })
		}
		_ = s.Until(ctx, time.Second)
		resume := s.Drains.Drain("n1")
		_ = s.Until(ctx, 4*time.Second)
		resume()
		following.Wait()
		if seen["n1"].String() != "[0s 1s] from 1;[4s 9s] from 8;" || seen["n2"].String() != "[0s 9s] from 1;" {
			t.Error("the watches were", seen)
		}
	})
}

// Only the watches that we add ourselves stop asking etcd for previous key-values when they resume.
func TestResumedObserverAvoidsAKnownBug(t *testing.T) {
	for _, c := range []struct {
		etcd, purpose string
		want          bool
	}{{"3.7.4", "observer", false}, {"3.7.4", "load", true}, {"", "observer", true}} {
		synctest.Test(t, func(t *testing.T) {
			s := New(&live.Run{Rec: history.NewRecorder(history.Meta{}), Cluster: &cluster.Cluster{Driver: "mine", API: &cluster.API{Etcd: c.etcd}}})
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			var asked []bool
			s.Cluster.Watch = func(_ context.Context, w history.Watch, _ func(history.WatchResponse)) error {
				if asked = append(asked, w.PrevKV); len(asked) == 2 {
					cancel()
				}
				return errors.New("connection reset")
			}
			s.follow(ctx, everything("n1", c.purpose), &lag{})
			if !asked[0] || asked[1] != c.want {
				t.Errorf("%+v: asked for previous key-values: %v", c, asked)
			}
		})
	}
}
