package target

import (
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/images"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
)

// powerCuts implements cluster.Driver.PowerCuts. It can't read the store's files, so the harness must start members to learn what they have.
// It only finds out whether the log has everything that members wrote: if it doesn't, a write that is missing proves nothing.
func (s *Store) powerCuts(ctx context.Context, l cluster.FileLog) (found map[history.NodeID]*history.Disk, err error) {
	found, rebuilt := map[history.NodeID]*history.Disk{}, map[history.NodeID]*images.Disk{}
	defer func() {
		for _, d := range rebuilt {
			err = errors.Join(err, d.Close())
		}
	}()
	for _, node := range l.Nodes {
		d, err := images.New(l.Scratch, l.FileSystem)
		if err != nil {
			return nil, err
		}
		found[node], rebuilt[node] = &history.Disk{Opaque: true}, d
	}
	last := l.Since
	complete, err := writelog.Read(l.Log, func(op writelog.Op) error {
		if rebuilt[op.Node] == nil {
			return errors.New("it names the unknown member " + string(op.Node))
		}
		if last = max(last, op.At); op.At >= l.Since {
			found[op.Node].Moments++
		}
		return errors.Join(ctx.Err(), rebuilt[op.Node].Apply(op))
	})
	for _, node := range l.Nodes {
		switch {
		case err != nil:
		case complete:
			found[node].Unrecorded, err = unrecorded(s, rebuilt[node], filepath.Join(l.Members, string(node)), l.Scratch)
		default:
			found[node].Ends = last
		}
	}
	return found, err
}

// unrecorded describes a file in a member's directory that its rebuilt disk doesn't have as it is, or returns "".
//
// It isn't a method, because every package that uses Store would then compile the generic code behind images.Disk again.
func unrecorded(s *Store, rebuilt *images.Disk, member, scratch string) (string, error) {
	if stray := s.stray(member); stray != "" {
		return stray, nil
	}
	data := filepath.Join(member, machine.Data)
	if _, err := os.Stat(data); err != nil {
		return "", nil // the run didn't keep it
	}
	image, err := os.MkdirTemp(scratch, "")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(image)
	if err := errors.Join(rebuilt.Settle(), rebuilt.Write(image, nil)); err != nil {
		return "", err
	}
	recorded, err := sums(image)
	if err != nil {
		return "", err
	}
	actual, err := sums(data)
	for _, name := range slices.Sorted(maps.Keys(actual)) {
		if sum, has := recorded[name]; !has || sum != actual[name] {
			return "{data}/" + name + " differs from the recorded writes", err
		}
	}
	return "", err
}

// stray describes a file that a member has made in its directory, beside its data, or returns "".
func (s *Store) stray(member string) string {
	if noted := notedStray(member); noted != "" || s.Compose != nil {
		return noted
	}
	entries, _ := os.ReadDir(member) // a stored run may have lost it
	for _, entry := range entries {
		_, given := s.Files[entry.Name()]
		isLog := strings.HasPrefix(entry.Name(), logName) // or one of its spool files
		if !given && !isLog && !slices.Contains([]string{machine.Data, assertionsName, "args", machine.Undo}, entry.Name()) {
			return entry.Name() + " is outside of {data}"
		}
	}
	return ""
}

// sums returns a hash of each file below a directory. Symbolic links, which are never recorded, have an empty one.
func sums(dir string) (map[string]string, error) {
	all, root := map[string]string{}, os.DirFS(dir)
	return all, fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type() == fs.ModeSymlink {
			all[name] = ""
		}
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		file, err := root.Open(name)
		if err != nil {
			return err
		}
		defer file.Close()
		sum := sha256.New()
		_, err = io.Copy(sum, file)
		all[name] = string(sum.Sum(nil))
		return err
	})
}

// hasData reports whether a member's directory for data has any files.
func hasData(member string) bool {
	files, _ := os.ReadDir(filepath.Join(member, machine.Data)) // a new member has no such directory
	return len(files) > 0
}
