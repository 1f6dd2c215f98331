package target

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
	"github.com/whitewater-kv/whitewater/internal/stores/compose"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
)

// createVolumes fills the empty data directory of a service, in the same way as writeDataFile.
func (r *system) createVolumes(m *members.Member, volumes []compose.Volume) error {
	for _, v := range volumes {
		for _, file := range append([]compose.SeedFile{{Path: ".", Mode: fs.ModeDir | 0o755}}, v.Seed...) {
			if err := r.createSeed(m, v.Dir, file); err != nil {
				return members.Environment("create the volume "+v.Target+" of "+m.Name, err)
			}
		}
	}
	r.recordWrites(m, writelog.Op{Kind: writelog.SyncAll, Path: "."})
	return nil
}

func (r *system) createSeed(m *members.Member, dir string, file compose.SeedFile) error {
	data, name := filepath.Join(m.Dir, machine.Data), path.Join(dir, file.Path)
	full := filepath.Join(data, name)
	if file.SameAs != "" {
		r.recordWrites(m, writelog.Op{Kind: writelog.Link, Path: path.Join(dir, file.SameAs), To: name})
		return os.Link(filepath.Join(data, dir, file.SameAs), full)
	}
	switch file.Mode.Type() {
	case fs.ModeSymlink:
		return os.Symlink(string(file.Content), full)
	case fs.ModeDir:
		if err := os.Mkdir(full, 0o700); err == nil {
			r.recordWrites(m, writelog.Op{Kind: writelog.Mkdir, Path: name})
		} else if !errors.Is(err, fs.ErrExist) {
			return err
		}
	default:
		if err := os.WriteFile(full, file.Content, 0o600); err != nil {
			return err
		}
		r.recordWrites(m, writelog.Op{Kind: writelog.Create, Path: name}, writelog.Op{Kind: writelog.Write, Path: name, Data: file.Content})
	}
	return os.Chmod(full, file.Mode.Perm())
}
