package simulation

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/dialog"
	"github.com/whitewater-kv/whitewater/internal/records/runfiles"
	"github.com/whitewater-kv/whitewater/store"
)

// fakeHost has two processors. Its workers answer with the path of the server's program, until it has carried out so many orders.
type fakeHost struct {
	cluster.Outpost
	name string
	left atomic.Int64
}

func (h *fakeHost) Describe() machine.Description { return machine.Description{Name: h.name} }

func (h *fakeHost) Install(_ context.Context, path string) (string, error) { return h.name + path, nil }

func (h *fakeHost) StartPartner(context.Context, machine.Command) (cluster.Partner, error) {
	return &fakeWorker{host: h}, nil
}

type fakeWorker struct {
	host  *fakeHost
	codec dialog.Codec
}

func (w *fakeWorker) Close() error { return nil }

func (w *fakeWorker) Ask(_ context.Context, question []byte) ([]byte, error) {
	var o order
	if err := w.codec.Decode(question, &o); err != nil || o.Job == nil {
		return w.codec.Encode(delivery{Processors: 2}), err
	}
	if w.host.left.Add(-1) < 0 {
		return nil, errors.New("the connection has ended")
	}
	return w.codec.Encode(delivery{Problem: o.Programs["server"], Spent: time.Second}), nil
}

// No run is lost with a machine, as long as another one is left.
func TestLostWorkers(t *testing.T) {
	a, b := &fakeHost{name: "a"}, &fakeHost{name: "b"}
	a.left.Store(1)
	b.left.Store(9)
	var lost []string
	ws, err := StartWorkers(t.Context(), []cluster.Outpost{a, b}, func(machine string, _ error) { lost = append(lost, machine) })
	if err != nil || ws.Count() != 4 {
		t.Fatal(ws, err)
	}
	p := &prepared{job: []byte("{}"), programs: map[string]program{"server": {path: "/server"}}}
	var all sync.WaitGroup
	for range 10 {
		all.Go(func() {
			if d, err := ws.carryOut(t.Context(), p); err != nil || d.Problem != "a/server" && d.Problem != "b/server" {
				t.Errorf("%+v, %v", d, err)
			}
		})
	}
	all.Wait()
	if _, err := ws.carryOut(t.Context(), p); err == nil || err.Error() != "all workers are lost" {
		t.Errorf("without a machine: %v", err)
	}
	if slices.Sort(lost); !slices.Equal(lost, []string{"a", "b"}) || ws.spent != 10*time.Second {
		t.Errorf("lost %v, spent %v", lost, ws.spent)
	}
}

func TestDeliveredFiles(t *testing.T) {
	files, err := runfiles.Read(fstest.MapFS{"nodes/n1/etcd.log": {}, "nodes/n1/data/member/db": {}, "around.json": {}, store.OwnedFile: {}})
	if got := slices.Sorted(maps.Keys(files)); err != nil || !slices.Equal(got, []string{"around.json", "nodes/n1/etcd.log"}) {
		t.Fatalf("a worker sends %v: %v", got, err)
	}
	run, err := store.Create(t.TempDir(), "hunt", history.Meta{})
	if err != nil {
		t.Fatal(err)
	}
	defer run.Finish()
	if err := (&delivery{Files: files}).store(run); err != nil {
		t.Error(err)
	}
	if _, err := run.Read("nodes/n1/etcd.log"); err != nil {
		t.Error(err)
	}
	if err := (&delivery{Files: map[string][]byte{"../../x": nil}}).store(run); err == nil {
		t.Error("a file outside of the run's folder was accepted")
	}
}
