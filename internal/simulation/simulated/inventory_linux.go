//go:build !whitewater_portable

package simulated

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/simulation/inventory"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
)

// Inventory implements inventory.Taker, if the plan has asked for inventories.
func (c *Conductor) Inventory(ctx context.Context, member string, memory bool) (inventory.Inventory, bool) {
	c.mu.Lock()
	i := slices.IndexFunc(c.processes, func(p *Process) bool { return p.name == member && !p.ended && !p.paused })
	if i < 0 {
		c.mu.Unlock()
		return inventory.Inventory{}, false
	}
	p, answer := c.processes[i], make(chan []byte, 1)
	request := wire.Frame{Kind: wire.Inventory, ID: p.newID()}
	if p.listed, p.listing = answer, request.ID; memory {
		request.A = 1
	}
	p.post(now(), request, nil)
	c.mu.Unlock()
	select {
	case list := <-answer:
		return inventory.New(p.number, list, filesIn(filepath.Join(filepath.Dir(p.logPath), machine.Data))), true
	case <-p.done:
	case <-ctx.Done():
	}
	return inventory.Inventory{}, false
}

// filesIn returns the paths of the files below a directory.
func filesIn(dir string) (paths []string) {
	_ = fs.WalkDir(os.DirFS(dir), ".", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			paths = append(paths, path)
		}
		return nil // the member may just have removed it
	})
	return paths
}
