//go:build !whitewater_portable

package disk

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/durable"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
)

// TestMain lets the test's own program be the process that uses a disk.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == "script" {
		for _, line := range os.Args[2:] {
			result := "ok"
			if err := act(strings.Fields(line)); err != nil {
				result = err.Error()
			}
			fmt.Println(line + ": " + result)
		}
		fmt.Println("done")
		select {}
	}
	os.Exit(m.Run())
}

// act carries out a line of a script, in the folder data.
func act(words []string) error {
	path := func(i int) string { return filepath.Join("data", words[i]) }
	open := func(flags int, do func(*os.File) error) error {
		f, err := os.OpenFile(path(1), flags, 0o600)
		if err != nil {
			return err
		}
		return errors.Join(do(f), f.Close())
	}
	switch words[0] {
	case "write": // write FILE TEXT
		return open(os.O_CREATE|os.O_RDWR, func(f *os.File) error { _, err := f.WriteString(words[2]); return err })
	case "append": // append FILE TEXT
		return open(os.O_CREATE|os.O_WRONLY|os.O_APPEND, func(f *os.File) error { _, err := f.WriteString(words[2]); return err })
	case "replace": // replace FILE TEXT
		return os.WriteFile(path(1), []byte(words[2]), 0o600)
	case "grow": // grow FILE
		return open(os.O_CREATE|os.O_RDWR, func(f *os.File) error { return syscall.Fallocate(int(f.Fd()), 0, 0, 3*pageBytes) })
	case "shrink": // shrink FILE
		return os.Truncate(path(1), 1)
	case "read": // read FILE TEXT
		got, err := os.ReadFile(path(1))
		if err == nil && string(got) != words[2] {
			err = fmt.Errorf("it is %q", got)
		}
		return err
	case "sync": // sync FILE or FOLDER
		return open(os.O_RDONLY, (*os.File).Sync)
	case "dsync": // dsync FILE writes and syncs a zero byte on the third page
		return open(os.O_RDWR|syscall.O_DSYNC, func(f *os.File) error { _, err := f.WriteAt([]byte{0}, 2*pageBytes); return err })
	case "punch": // punch FILE frees its first page
		const keepSizeAndPunchHole = 3
		return open(os.O_RDWR, func(f *os.File) error { return syscall.Fallocate(int(f.Fd()), keepSizeAndPunchHole, 0, pageBytes) })
	case "poke": // poke FILE TEXT writes through a mapping, to the third page. The file stays open, because closing it would write that back.
		fd, err := syscall.Open(path(1), syscall.O_RDWR, 0)
		if err != nil {
			return err
		}
		mapped, err := syscall.Mmap(fd, 0, 3*pageBytes, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
		if err == nil {
			copy(mapped[2*pageBytes:], words[2])
		}
		return err
	case "msync": // msync FILE PAGE syncs one page through a mapping that begins with the page before it, if there is one
		page, _ := strconv.Atoi(words[2])
		return open(os.O_RDWR, func(f *os.File) error { return syncPage(f, page) })
	case "datasync": // datasync FILE
		return open(os.O_RDWR, func(f *os.File) error { return syscall.Fdatasync(int(f.Fd())) })
	case "sync-all":
		syscall.Sync()
		return nil
	case "mkdir":
		return os.Mkdir(path(1), 0o700)
	case "rename":
		return os.Rename(path(1), path(2))
	case "log": // log FILE COUNT writes and syncs again and again, and prints how long one time takes
		count, err := strconv.Atoi(words[2])
		if err != nil {
			return err
		}
		return open(os.O_CREATE|os.O_RDWR, func(f *os.File) error {
			began := time.Now()
			for i := range count {
				if _, err := f.WriteAt(bytes.Repeat([]byte{byte(i)}, 500), int64(i%1000)*500); err != nil {
					return err
				}
				if err := f.Sync(); err != nil {
					return err
				}
			}
			fmt.Printf("%d ns\n", int64(time.Since(began))/int64(count))
			return nil
		})
	case "map": // map FILE COUNT writes pages, and looks at each through a mapping, while others read the file
		count, err := strconv.Atoi(words[2])
		if err != nil {
			return err
		}
		return open(os.O_CREATE|os.O_RDWR, func(f *os.File) error { return writeMapped(f, count) })
	case "fill": // fill FILE LETTER writes a page
		return open(os.O_CREATE|os.O_RDWR, func(f *os.File) error { _, err := f.WriteString(strings.Repeat(words[2], pageBytes)); return err })
	case "link":
		return os.Link(path(1), path(2))
	case "remove":
		return os.Remove(path(1))
	}
	return fmt.Errorf("unknown: %s", words[0])
}

// writeMapped writes pages as bbolt does, and returns an error if one then has other contents in a mapping of the file.
func writeMapped(f *os.File, count int) error {
	const pages = 64
	if err := f.Truncate(pages * pageBytes); err != nil {
		return err
	}
	mapped, err := syscall.Mmap(int(f.Fd()), 0, pages*pageBytes, syscall.PROT_READ, syscall.MAP_SHARED)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.Background())
	var reading sync.WaitGroup
	defer reading.Wait()
	defer cancel()
	for range 2 {
		reading.Go(func() {
			for ctx.Err() == nil {
				_, _ = os.ReadFile(f.Name())
				_ = mapped[0]
			}
		})
	}
	for i := range count {
		page, content := i%pages*pageBytes, bytes.Repeat([]byte{byte(i/pages + 1)}, pageBytes)
		if _, err := f.WriteAt(content, int64(page)); err != nil {
			return err
		}
		if !bytes.Equal(mapped[page:page+pageBytes], content) {
			return fmt.Errorf("write %d isn't in the mapping", i)
		}
	}
	return nil
}

// trial is a process that carries out a script on a disk.
type trial struct {
	*Disk
	t      testing.TB
	folder string
	proc   *procs.Process
}

func newTrial(t testing.TB) *trial {
	folder := t.TempDir()
	return &trial{Disk: New(Options{Folder: filepath.Join(folder, "data"), Undo: filepath.Join(folder, "undo")}), t: t, folder: folder}
}

// start starts the script.
func (tr *trial) start(lines ...string) {
	tr.t.Helper()
	tr.startBy(func(tr *trial, c procs.Command) (*procs.Process, error) { return tr.Start(c) }, lines...)
}

func (tr *trial) startBy(start func(*trial, procs.Command) (*procs.Process, error), lines ...string) {
	tr.t.Helper()
	os.Remove(filepath.Join(tr.folder, "log"))
	self, err := os.Executable()
	if err != nil {
		tr.t.Fatal(err)
	}
	proc, err := start(tr, procs.Command{Name: "script", Path: self, Args: append([]string{"script"}, lines...), Dir: tr.folder, Log: filepath.Join(tr.folder, "log")})
	tier.Needs(tr.t, "FUSE", err)
	tr.proc = proc
	tr.t.Cleanup(tr.kill)
}

// until waits until the log has the text.
func (tr *trial) until(text string) string {
	tr.t.Helper()
	for end := time.Now().Add(20 * time.Second); ; time.Sleep(time.Millisecond) {
		log, _ := os.ReadFile(filepath.Join(tr.folder, "log"))
		if strings.Contains(string(log), text) {
			return string(log)
		}
		if time.Now().After(end) {
			tr.t.Fatalf("no %q in the log:\n%s", text, log)
		}
	}
}

func (tr *trial) kill() {
	tr.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	if err := tr.proc.Kill(ctx); err != nil {
		tr.t.Fatal(err)
	}
}

// files returns what is on the real disk: "a=text sub/ sub/b=text".
func (tr *trial) files() string {
	var all []string
	_ = filepath.WalkDir(tr.Folder, func(path string, entry fs.DirEntry, err error) error {
		name, _ := filepath.Rel(tr.Folder, path)
		switch {
		case err != nil || name == ".":
		case entry.IsDir():
			all = append(all, name+"/")
		default:
			content, _ := os.ReadFile(path)
			all = append(all, name+"="+strings.ReplaceAll(string(content), "\x00", ""))
		}
		return nil
	})
	return strings.Join(all, " ")
}

func syncPage(f *os.File, page int) error {
	first := max(0, page-1)
	mapped, err := syscall.Mmap(int(f.Fd()), int64(first*pageBytes), 2*pageBytes, syscall.PROT_READ, syscall.MAP_SHARED)
	if err != nil {
		return err
	}
	if _, _, errno := syscall.Syscall(syscall.SYS_MSYNC, uintptr(unsafe.Pointer(&mapped[(page-first)*pageBytes])), 1, syscall.MS_SYNC); errno != 0 {
		return errno
	}
	return syscall.Munmap(mapped)
}

// A power loss drops exactly what wasn't synced.
func TestPowerLoss(t *testing.T) {
	for _, c := range []struct{ name, script, written, left string }{
		{"nothing synced", "write a one", "a=one", ""},
		{"synced", "write a one, sync a", "a=one", "a=one"},
		{"overwritten", "write a one, sync a, write a two", "a=two", "a=one"},
		{"appended", "write a one, sync a, append a two", "a=onetwo", "a=one"},
		{"replaced", "write a one, sync a, replace a x", "a=x", "a=one"},
		{"shrunk", "write a one, sync a, shrink a, append a x", "a=ox", "a=one"},
		{"reserved", "grow a, sync a, write a one", "a=one", "a="},
		{"another range synced", "grow a, write a one, sync a, write a two, dsync a", "a=two", "a=one"},
		{"a range synced, and then all of it", "grow a, sync a, dsync a, write a two, sync a", "a=two", "a=two"},
		{"another mapped page synced", "grow a, write a one, sync a, write a two, msync a 1", "a=two", "a=one"},
		{"another mapping synced", "grow a, write a one, sync a, write a two, msync a 2", "a=two", "a=one"},
		{"its mapped page synced", "grow a, write a one, sync a, write a two, msync a 0", "a=two", "a=two"},
		{"a mapped page synced, and then all data", "grow a, sync a, write a two, msync a 2, datasync a", "a=two", "a=two"},
		{"everything synced", "mkdir d, write d/a one, sync-all, write b two", "b=two d/ d/a=one", "d/ d/a=one"},
		{"punched", "grow a, write a one, sync a, punch a", "a=", "a=one"},
		{"punched durably", "grow a, write a one, sync a, punch a, sync a", "a=", "a="},
		{"another file synced", "write a one, write b two, sync b", "a=one b=two", "b=two"},
		{"folder synced", "write a one, sync .", "a=one", "a="},
		{"renamed, and another file synced", "write a one, write b two, sync a, sync b, rename a c, write b six, sync b", "b=six c=one", "a=one b=six"},
		{"renamed, and another folder synced", "mkdir d, write a one, sync a, rename a c, sync d", "c=one d/", "a=one d/"},
		{"renamed and synced", "mkdir d, write d/a one, rename d/a d/b, sync d/b", "d/ d/b=one", "d/ d/b=one"},
		{"linked", "write a one, link a b, sync a", "a=one b=one", "a=one b=one"},
		{"removed", "write a one, sync a, remove a", "", "a=one"},
		{"removed durably", "write a one, sync a, remove a, sync .", "", ""},
		{"renamed", "write a one, write b two, sync a, sync b, rename a b", "b=one", "a=one b=two"},
		{"renamed durably", "write a one, write b two, sync a, sync b, rename a b, sync .", "b=one", "b=one"},
		{"folders", "mkdir d, write d/a one, sync d/a, mkdir e, rename d/a e/a, remove d", "e/ e/a=one", "d/ d/a=one"},
	} {
		t.Run(c.name, func(t *testing.T) {
			tr := newTrial(t)
			tr.start(strings.Split(c.script, ", ")...)
			if log := tr.until("done"); strings.Count(log, ": ok") != strings.Count(c.script, ",")+1 {
				t.Fatalf("the script failed:\n%s", log)
			}
			if got := tr.files(); got != c.written {
				t.Errorf("written: %s, want %s", got, c.written)
			}
			tr.Darken(t.Context(), levers.PowerCut{}, nil)
			tr.kill()
			if err := tr.Lose(levers.PowerCut{}); err != nil {
				t.Fatal(err)
			}
			if got := tr.files(); got != c.left {
				t.Errorf("left: %s, want %s", got, c.left)
			}
			if e := tr.Events(); (e.Lost > 0) != (c.written != c.left) || e.Lost != e.Unsynced {
				t.Errorf("lost: %+v", e)
			}
		})
	}
}

// sync covers what was written through a mapping, even to a file that has been renamed since.
func TestSyncCoversMappings(t *testing.T) {
	tr := newTrial(t)
	tr.start("grow a", "grow b", "poke a one", "rename a c", "sync-all", "poke b two")
	if log := tr.until("done"); strings.Count(log, ": ok") != 6 {
		t.Fatalf("the script failed:\n%s", log)
	}
	tr.Darken(t.Context(), levers.PowerCut{}, nil)
	tr.kill()
	if err := tr.Lose(levers.PowerCut{}); err != nil {
		t.Fatal(err)
	}
	if got := tr.files(); got != "b= c=one" || tr.Events().MissesSyncs {
		t.Errorf("left: %s, with %+v", got, tr.Events())
	}
}

// The disk reports a sync that may be an msync, if it isn't allowed to read the call's range.
func TestUnknownRanges(t *testing.T) {
	for _, c := range []struct {
		script          string
		traceable, want bool
	}{
		{script: "grow a, msync a 1", traceable: true},
		{script: "grow a, msync a 1", want: true},
		{script: "grow a, grow b, poke b one, datasync a, sync b"},
	} {
		tr := newTrial(t)
		if !c.traceable {
			tr.readProc = func(string) ([]byte, error) { return nil, syscall.EPERM }
		}
		tr.start(strings.Split(c.script, ", ")...)
		tr.until("done")
		if got := tr.Events().UnknownRanges; got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

// What was written is in mappings of the file at once, also while others read it. Databases rely on that.
func TestMapped(t *testing.T) {
	tier.Slow(t, "it writes thousands of times through FUSE")
	tr := newTrial(t)
	tr.start("map a 4000")
	if log := tr.until("done"); !strings.Contains(log, ": ok") {
		t.Error(log)
	}
}

// Every change is recorded under the file's current name, and no sync that had no effect.
func TestRecord(t *testing.T) {
	tr := newTrial(t)
	var ops []string
	tr.Record = func(op writelog.Op) {
		ops = append(ops, strings.TrimSpace(fmt.Sprintf("%s %s %s %d %d %s", op.Kind, op.Path, op.To, op.Offset, op.Size, op.Data)))
	}
	tr.start("mkdir d", "write d/a one", "grow d/a", "rename d/a b", "append b two", "sync b", "shrink b", "link b d/c", "remove b", "sync d", "remove d/c", "remove d", "sync .")
	if log := tr.until("done"); strings.Count(log, ": ok") != 13 {
		t.Fatalf("the script failed:\n%s", log)
	}
	tr.kill()
	want := `mkdir d  0 0
create d/a  0 0
write d/a  0 0 one
allocate d/a  0 12288
rename d/a b 0 0
write b  12288 0 two
sync b  0 0
truncate b  0 1
link b d/c 0 0
unlink b  0 0
sync-dir d  0 0
unlink d/c  0 0
unlink d  0 0
sync-dir .  0 0`
	if got := strings.Join(ops, "\n"); got != want {
		t.Errorf("recorded:\n%s\nwant:\n%s", got, want)
	}
}

// How long it takes to write 500 bytes to a log and to sync it: through the layer, without a fault, and on the machine's disk.
func BenchmarkLog(b *testing.B) {
	for name, start := range map[string]func(*trial, procs.Command) (*procs.Process, error){
		"layer": func(tr *trial, c procs.Command) (*procs.Process, error) { return tr.Start(c) },
		"disk":  func(_ *trial, c procs.Command) (*procs.Process, error) { return procs.Start(c) },
	} {
		b.Run(name, func(b *testing.B) {
			tr := newTrial(b)
			if err := os.MkdirAll(tr.Folder, 0o700); err != nil {
				b.Fatal(err)
			}
			tr.startBy(start, fmt.Sprintf("log a %d", b.N))
			first, _, _ := strings.Cut(tr.until("done"), " ns")
			each, err := strconv.ParseFloat(first, 64)
			if err != nil {
				b.Fatal(err)
			}
			b.ReportMetric(each, "ns/op")
		})
	}
}

// Each fault does what its documentation says, until it is healed.
func TestFaults(t *testing.T) {
	for _, c := range []struct {
		name   string
		fault  levers.DiskFault
		script string
		want   string
		seen   func(levers.DiskEvents) int
	}{
		{"slow syncs", levers.DiskFault{SyncDelay: time.Millisecond}, "write a one, sync a", "ok ok", func(e levers.DiskEvents) int { return e.Delayed }},
		{"write errors", levers.DiskFault{FailWrites: true}, "write a one, mkdir d", "input/output-error input/output-error", func(e levers.DiskEvents) int { return e.Refused - 1 }},
		{"read errors", levers.DiskFault{FailReads: true}, "write a one, read a one", "ok input/output-error", func(e levers.DiskEvents) int { return min(e.Refused, 1) }},
		{"full", levers.DiskFault{Full: true}, "write a one, mkdir d", "no-space-left-on-device no-space-left-on-device", func(e levers.DiskEvents) int { return e.Refused - 1 }},
		{"wrong bits", levers.DiskFault{FlipBits: true}, "write b two, read old old", "ok it-is", func(e levers.DiskEvents) int { return e.Flipped }},
		{"lost syncs", levers.DiskFault{LoseSyncs: true}, "write a one, sync a", "ok ok", func(e levers.DiskEvents) int { return e.Lied }},
	} {
		t.Run(c.name, func(t *testing.T) {
			tr := newTrial(t)
			if err := os.MkdirAll(tr.Folder, 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(filepath.Join(tr.Folder, "old"), []byte("old"), 0o600); err != nil {
				t.Fatal(err)
			}
			tr.Break(c.fault)
			tr.start(strings.Split(c.script, ", ")...)
			log := tr.until("done")
			for i, line := range strings.Split(strings.TrimSuffix(log, "done\n"), "\n")[:2] {
				if want := strings.ReplaceAll(strings.Fields(c.want)[i], "-", " "); !strings.Contains(line, ": ") || !strings.Contains(line, want) {
					t.Errorf("%s; want %s", line, want)
				}
			}
			if e := tr.Events(); c.seen(e) != 1 {
				t.Errorf("%+v", e)
			}
		})
	}
}

// A stalled disk holds changes until it is healed, or the process is killed.
func TestStall(t *testing.T) {
	tr := newTrial(t)
	tr.Break(levers.DiskFault{Stall: true})
	tr.start("write a one")
	for tr.Events().Held == 0 {
		time.Sleep(time.Millisecond)
	}
	tr.kill()
	if got := tr.files(); got != "" {
		t.Errorf("written by a killed process: %s", got)
	}
	tr.start("write a one")
	for tr.Events().Held == 1 {
		time.Sleep(time.Millisecond)
	}
	tr.Break(levers.DiskFault{})
	tr.until("done")
	if got := tr.files(); got != "a=one" {
		t.Errorf("written after the fault: %s", got)
	}
}

// The power fails at a moment with something to lose, also while syncs are under way.
func TestMoment(t *testing.T) {
	for _, c := range []levers.PowerCut{{Before: syncOp}, {Before: writeOp, After: 3}, {Before: nameOp, Torn: true, Seed: 7}, {Before: writeOp, File: "a"}} {
		tr := newTrial(t)
		tr.start("write a one", "log a 1000000000")
		tr.until("write a one")
		tr.Darken(t.Context(), c, nil)
		tr.kill()
		if err := tr.Lose(c); err != nil {
			t.Fatal(err)
		}
		if e := tr.Events(); e.Unsynced == 0 {
			t.Errorf("%+v: nothing was lost: %+v", c, e)
		} else if c.File != "" && e.At != "write a" {
			t.Errorf("the power failed before %q, not a write of a", e.At)
		}
	}
}

// A full disk lets a store free space.
func TestFullDisk(t *testing.T) {
	tr := newTrial(t)
	tr.start("write a one", "write b two", "mkdir d")
	tr.until("done")
	tr.kill()
	tr.Break(levers.DiskFault{Full: true})
	tr.start("remove a", "shrink b", "rename b c", "remove d", "sync .", "append c more")
	if log := tr.until("done"); strings.Count(log, ": ok") != 5 || tr.files() != "c=t" {
		t.Errorf("%s\nfiles: %s", log, tr.files())
	}
}

// leftBy returns what torn power losses with many seeds leave after a script.
func leftBy(t *testing.T, script string) []string {
	left := map[string]bool{}
	for seed := range uint64(24) {
		tr := newTrial(t)
		tr.start(strings.Split(script, ", ")...)
		tr.until("done")
		tr.kill()
		if err := tr.Lose(levers.PowerCut{Torn: true, Seed: seed}); err != nil {
			t.Fatal(err)
		}
		left[tr.files()] = true
	}
	return slices.Sorted(maps.Keys(left))
}

// A file that is replaced by a synced copy is old or new, by the seed, until its folder is synced.
func TestTornNames(t *testing.T) {
	tier.Slow(t, "it cuts the power many times")
	const replace = "write a old, write log x, sync a, write tmp new, sync tmp, rename tmp a, sync log"
	for script, want := range map[string][]string{
		replace:              {"a=new log=x", "a=old log=x tmp=new"},
		replace + ", sync .": {"a=new log=x"},
	} {
		if got := leftBy(t, script); !slices.Equal(got, want) {
			t.Errorf("%s: left %q, want %q", script, got, want)
		}
	}
}

// A page can be half written, but a sector can't.
func TestTornSectors(t *testing.T) {
	mixed := false
	for _, left := range leftBy(t, "fill a o, sync a, fill a n") {
		page := strings.TrimPrefix(left, "a=")
		mixed = mixed || strings.Contains(page, "o") && strings.Contains(page, "n")
		for sector := range slices.Chunk([]byte(page), durable.SectorBytes) {
			if len(page) != pageBytes || bytes.Count(sector, sector[:1]) != len(sector) {
				t.Fatalf("left: %s", left)
			}
		}
	}
	if !mixed {
		t.Error("no page was half written")
	}
}
