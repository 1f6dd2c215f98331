package local

import (
	"context"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/machine/disk"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
)

// ownDisk implements machine.Disk.
type ownDisk struct {
	*disk.Disk
	on *Machine
}

// Disk implements machine.Machine. If the system doesn't allow such disks, starting a process on it fails; probes.Disks finds out earlier.
func (m *Machine) Disk(_ context.Context, member string, record func(writelog.Op)) (machine.Disk, error) {
	dir, err := m.Path(member)
	if err != nil {
		return nil, err
	}
	options := disk.Options{Folder: filepath.Join(dir, machine.Data), Undo: filepath.Join(dir, machine.Undo), Record: record}
	return ownDisk{disk.New(options), m}, nil
}

func (d ownDisk) Start(c machine.Command) (machine.Process, error) {
	return d.on.StartWith(c, d.Disk.Start)
}
