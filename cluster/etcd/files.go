package etcd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
	"github.com/whitewater-kv/whitewater/history"
)

// fileLever is the cluster.Files lever.
type fileLever struct{ s *system }

// savedName is the folder in a member's data directory that has a copy of its files.
const savedName = "saved"

// stopped returns the data directory of a member that isn't running.
func (f fileLever) stopped(id history.NodeID) (string, error) {
	n, ok := f.s.nodes[id]
	if !ok {
		return "", fmt.Errorf("%s: no such member", id)
	}
	if state := n.State(); state == "running" || state == "paused" {
		return "", fmt.Errorf("the files of %s are in use: it is %s", id, state)
	}
	n.settle()
	return filepath.Join(n.Dir, dataName), nil
}

// settle makes a disk of the member's own forget the earlier content of its files, which it would bring back after a power loss.
func (n *node) settle() {
	if n.Disk != nil {
		n.Disk.Settle()
	}
}

// Save implements cluster.Files.
func (f fileLever) Save(id history.NodeID) error {
	data, err := f.stopped(id)
	if err != nil {
		return err
	}
	saved := filepath.Join(data, savedName)
	return errors.Join(os.RemoveAll(saved), os.CopyFS(saved, os.DirFS(filepath.Join(data, "member"))))
}

// Damage implements cluster.Files.
func (f fileLever) Damage(id history.NodeID, d cluster.Damage) (what string, err error) {
	data, err := f.stopped(id)
	if err != nil {
		return "", err
	}
	switch d.How {
	case cluster.Old:
		current := filepath.Join(data, "member")
		what, err = "all its files are replaced by an older copy", errors.Join(os.RemoveAll(current), os.Rename(filepath.Join(data, savedName), current))
	case cluster.Value:
		if what, err = member.ChangeValue(data); f.s.private() {
			what = "a key"
		}
		what = "a bit of the value of " + what + " in its database is flipped"
	default:
		what, err = damageFile(data, d)
	}
	if err != nil {
		return "", fmt.Errorf("damage the files of %s: %w", id, err)
	}
	return what, nil
}

// Replace implements cluster.Files.
func (f fileLever) Replace(ctx context.Context, id history.NodeID) error {
	n, ok := f.s.nodes[id]
	if !ok {
		return fmt.Errorf("replace %s: no such member", id)
	}
	if err := f.s.group.Kill(ctx, id); err != nil {
		return err
	}
	if !n.removed.Load() { // otherwise, an earlier attempt removed it
		if err := upkeep(f).Remove(ctx, id); err != nil {
			return err
		}
	}
	return upkeep(f).Add(ctx, id, true)
}
