//go:build !whitewater_portable

package inside

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/traffic"
	"github.com/whitewater-kv/whitewater/store"
)

// recording records the traffic of a run. Clusters that are started later, from what a power cut would have left, aren't part of it.
type recording struct {
	recorder traffic.Recorder
	done     chan struct{}
	watching sync.WaitGroup
}

func newRecording() *recording { return &recording{done: make(chan struct{})} }

// of returns a driver whose first cluster is recorded. It must get a spec that has its Site.
func (t *recording) of(d cluster.Driver) cluster.Driver {
	launch := d.Launch
	d.Launch = func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
		if t.recorder.Now != nil {
			return launch(ctx, spec)
		}
		open := spec.Site
		t.recorder.Now = spec.Since
		spec.Site = func(ctx context.Context, spec cluster.Spec) (*cluster.Site, error) {
			site, err := open(ctx, spec)
			if err == nil {
				site.Shared.Recorder = &t.recorder
			}
			return site, err
		}
		c, err := launch(ctx, spec)
		if err == nil {
			t.watching.Go(func() { t.watchLogs(spec.NodesDir(), c.Nodes) })
		}
		return c, err
	}
	return d
}

// watchLogs records when the members' logs grow. That dates lines which have no timestamp, a coarse one, or one of a clock that is wrong.
func (t *recording) watchLogs(dir string, nodes []history.NodeID) {
	type log struct {
		node  history.NodeID
		file  *os.File // looking up its path each time would take longer
		bytes int64
	}
	var logs []log
	for _, node := range nodes {
		for _, name := range traffic.LogNames {
			if file, err := os.Open(filepath.Join(dir, string(node), name)); err == nil {
				defer file.Close()
				logs = append(logs, log{node: node, file: file})
			}
		}
	}
	tick := time.NewTicker(traffic.LogPeriod)
	defer tick.Stop()
	for len(logs) > 0 {
		for i := range logs {
			if info, err := logs[i].file.Stat(); err == nil && info.Size() != logs[i].bytes {
				logs[i].bytes = info.Size()
				t.recorder.LogSize(logs[i].node, info.Size())
			}
		}
		select {
		case <-tick.C:
		case <-t.done:
			return
		}
	}
}

// stop ends the recording.
func (t *recording) stop() {
	close(t.done)
	t.watching.Wait()
}

// store writes the record into the run's directory. A run is judged without it, so a record that can't be written is only left out.
func (t *recording) store(run *store.Run) {
	file, err := run.Pack(traffic.File)
	if err == nil {
		_, err = t.recorder.WriteTo(file)
		err = errors.Join(err, file.Close())
	}
	if err != nil {
		os.Remove(run.File(traffic.File))
	}
}
