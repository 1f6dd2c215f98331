//go:build !whitewater_portable

package images

import (
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/disk"
	"github.com/whitewater-kv/whitewater/internal/machine/durable"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
)

const page = durable.PageBytes

// setup is what a directory has before a sequence begins: a file with a partly filled block, one to overwrite, and a reserved one.
var setup = []writelog.Op{
	{Kind: writelog.Mkdir, Path: "d"},
	{Kind: writelog.Create, Path: "a"}, {Kind: writelog.Write, Path: "a", Data: bytes.Repeat([]byte{'a'}, page+700)},
	{Kind: writelog.Create, Path: "d/b"}, {Kind: writelog.Write, Path: "d/b", Data: bytes.Repeat([]byte{'b'}, 3*page)},
	{Kind: writelog.Create, Path: "d/c"}, {Kind: writelog.Allocate, Path: "d/c", Size: 3 * page}, {Kind: writelog.Write, Path: "d/c", Data: []byte("cc")},
}

// nextOp draws an operation that is possible on a disk. Each write has bytes of its own.
func nextOp(rng *rand.Rand, d *Disk, step int) writelog.Op {
	var files, directories []string
	for _, name := range slices.Sorted(maps.Keys(d.now)) {
		if d.now[name].folder {
			directories = append(directories, name)
		} else {
			files = append(files, name)
		}
	}
	directory := directories[rng.IntN(len(directories))]
	unused := path.Join(directory, fmt.Sprint("n", step))
	if len(files) == 0 {
		return writelog.Op{Kind: writelog.Create, Path: unused}
	}
	name, other := files[rng.IntN(len(files))], files[rng.IntN(len(files))]
	size := d.now[name].model.Size()
	write := func(offset int64) writelog.Op {
		length := []int{1 + rng.IntN(300), page, 1 + rng.IntN(2*page)}[rng.IntN(3)]
		return writelog.Op{Kind: writelog.Write, Path: name, Offset: offset, Data: bytes.Repeat([]byte{byte('A' + step)}, length)}
	}
	switch draw := rng.IntN(24); {
	case draw < 3 && size < 4*page:
		return write(size)
	case draw < 8:
		return write([]int64{rng.Int64N(3) * page, rng.Int64N(3 * page)}[rng.IntN(2)])
	case draw < 10:
		return writelog.Op{Kind: writelog.Truncate, Path: name, Size: []int64{0, rng.Int64N(4 * page)}[rng.IntN(2)]}
	case draw < 11:
		return writelog.Op{Kind: writelog.Allocate, Path: name, Size: (1 + rng.Int64N(4)) * page}
	case draw < 12:
		return writelog.Op{Kind: writelog.Sync, Path: name, DataOnly: true, Offset: rng.Int64N(4) * page, Size: page}
	case draw < 15:
		return writelog.Op{Kind: writelog.Sync, Path: name, DataOnly: draw < 13}
	case draw < 16:
		return writelog.Op{Kind: writelog.SyncDir, Path: directory}
	case draw < 18:
		return writelog.Op{Kind: writelog.Create, Path: unused}
	case draw < 19 && d.now[other] != d.now[name]:
		return writelog.Op{Kind: writelog.Rename, Path: name, To: other}
	case draw < 21:
		return writelog.Op{Kind: writelog.Rename, Path: name, To: unused}
	case draw < 22:
		return writelog.Op{Kind: writelog.Unlink, Path: name}
	case draw < 23:
		return writelog.Op{Kind: writelog.Link, Path: name, To: unused}
	case directory != "." && rng.IntN(2) == 0:
		return writelog.Op{Kind: writelog.Rename, Path: directory, To: path.Base(unused)}
	}
	return writelog.Op{Kind: writelog.Mkdir, Path: unused}
}

// state is what a directory contains, by path. A subdirectory has the content isDirectory.
type state map[string]string

const isDirectory = "/"

func stateOf(t *testing.T, dir string) state {
	t.Helper()
	s, root := state{}, os.DirFS(dir)
	must(t, fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		if s[name] = isDirectory; err != nil || entry.IsDir() {
			return err
		}
		data, err := fs.ReadFile(root, name)
		s[name] = string(data)
		return err
	}))
	return s
}

// String shows each file as runs of equal bytes: "a=700×'a' 12×'\x00'".
func (s state) String() string {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(s)) {
		fmt.Fprintf(&b, "\n\t%s =", name)
		for rest := s[name]; rest != ""; {
			next := strings.TrimLeft(rest, rest[:1])
			fmt.Fprintf(&b, " %d×%q", len(rest)-len(next), rest[0])
			rest = next
		}
	}
	return b.String()
}

func describe(ops []writelog.Op) string {
	var b strings.Builder
	for _, op := range ops {
		fmt.Fprintf(&b, "\n\t%v: %s %s %s offset=%d size=%d data-only=%t", op.At, op.Kind, op.Path, op.To, op.Offset, op.Size+int64(len(op.Data)), op.DataOnly)
	}
	return b.String()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil && err != syscall.Errno(0) {
		t.Fatal(err)
	}
}

// perform carries out an operation on the disk of a running member.
func perform(d disk.Direct, op writelog.Op) (written int64, errno syscall.Errno) {
	name, to := filepath.Join(d.Folder, op.Path), filepath.Join(d.Folder, op.To)
	switch op.Kind {
	case writelog.Mkdir:
		return 0, d.Mkdir(name, 0o700)
	case writelog.Rename:
		return 0, d.Rename(name, to)
	case writelog.Link:
		return 0, d.Link(name, to)
	case writelog.Unlink:
		return 0, d.Unlink(name)
	}
	f, errno := d.Open(name, flagsFor(op), 0o600)
	if errno != 0 {
		return 0, errno
	}
	defer f.Close()
	switch op.Kind {
	case writelog.Write:
		written, _, errno = f.Write(op.Offset, op.Data)
	case writelog.Truncate:
		errno = f.Resize(op.Size)
	case writelog.Allocate:
		errno = f.Allocate(0, op.Offset, op.Size)
	case writelog.Sync, writelog.SyncDir:
		errno = f.BeginSync(op.Offset, op.Size).Finish(op.DataOnly)
	}
	return written, errno
}

func flagsFor(op writelog.Op) int {
	if op.Kind == writelog.SyncDir {
		return os.O_RDONLY
	}
	return os.O_RDWR | os.O_CREATE
}

// memberDisk returns the disk of a running member, with the files of setup.
func memberDisk(t *testing.T, system string, record func(writelog.Op)) disk.Direct {
	d := disk.Direct{Disk: disk.New(disk.Options{Folder: t.TempDir(), Undo: t.TempDir(), Record: record})}
	t.Cleanup(func() { must(t, d.Close()) })
	d.UseFileSystem(system)
	for _, op := range setup {
		_, errno := perform(d, op)
		must(t, errno)
	}
	d.Settle()
	return d
}

// emptyDisk returns a Disk that is closed when the test ends.
func emptyDisk(t *testing.T, system string) *Disk {
	d, err := New(t.TempDir(), system)
	must(t, err)
	t.Cleanup(func() { must(t, d.Close()) })
	return d
}

// A running member's disk undoes what a power cut loses, and an image repeats what it keeps. With the same seed, both end up with the same files.
func TestUndoingAgreesWithRepeating(t *testing.T) {
	for _, system := range []string{"ext4", "xfs", "posix"} { // without one, the two differ in the renames that lost-rename can undo
		for seed := range uint64(tier.Rounds(t, 200, 5000)) {
			synctest.Test(t, func(t *testing.T) {
				began, image, rng := time.Now(), emptyDisk(t, system), rand.New(rand.NewPCG(seed, 1))
				var ops []writelog.Op
				member := memberDisk(t, system, func(op writelog.Op) {
					op.At = time.Since(began)
					ops = append(ops, op)
					must(t, image.Apply(op))
				})
				must(t, image.Settle())
				var syncing *disk.Syncing // of all files, while other operations go on
				for step := range 1 + rng.IntN(20) {
					_, errno := perform(member, nextOp(rng, image, step))
					must(t, errno)
					if draw := rng.IntN(8); draw == 0 && syncing == nil {
						syncing = member.BeginSyncAll()
					} else if draw < 3 && syncing != nil {
						must(t, syncing.Finish(false))
						syncing = nil
					}
					time.Sleep([]time.Duration{0, 0, 0, time.Second, 20 * time.Second}[rng.IntN(5)])
				}
				cut, luck, dir := levers.PowerCut{Torn: seed%8 != 0, Seed: seed}, rand.New(rand.NewPCG(seed, 0)), t.TempDir()
				if !cut.Torn {
					luck = nil
				}
				must(t, member.Lose(cut))
				must(t, image.Wait(time.Since(began)))
				must(t, image.Write(dir, luck))
				if undone, repeated := stateOf(t, member.Folder), stateOf(t, dir); !maps.Equal(undone, repeated) {
					t.Fatalf("%s, seed %d:%s\nundoing leaves%v\nrepeating leaves%v", system, seed, describe(ops), undone, repeated)
				}
			})
		}
	}
}
