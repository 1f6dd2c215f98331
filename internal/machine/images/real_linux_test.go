//go:build !whitewater_portable

package images

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/durable"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
)

// eachRealDisk runs a test on ext4 and on XFS. They take turns, because a mount namespace would keep the mounts of the other one busy.
func eachRealDisk(t *testing.T, test func(*testing.T, *realDisk)) {
	for _, system := range []string{"ext4", "xfs"} {
		t.Run(system, func(t *testing.T) { test(t, newRealDisk(t, system)) })
	}
}

// Whatever a real file system leaves after a power cut, the model draws, too. With -v, the test also compares how often each side has
// shown each kind of loss. docs/maintainers/INTERNALS.md says why the model has those that a loop device never shows.
func TestRealPowerCuts(t *testing.T) {
	eachRealDisk(t, func(t *testing.T, real *realDisk) {
		cuts := tier.Rounds(t, 150, 2000)
		inReal, inModel := map[string]int{}, map[string]int{}
		for seed := range uint64(cuts) {
			rng := rand.New(rand.NewPCG(seed, 2))
			e := newExperiment(t, real)
			for step := range 1 + rng.IntN(14) {
				if op := nextOp(rng, e.model, step); op.Kind == writelog.Write && rng.IntN(4) == 0 {
					e.writeDuringSync(op)
				} else {
					e.do(op)
				}
				e.meddle(rng)
			}
			e.cutPower(seed, inReal)
			drawn := e.model.model.Cut(rng)
			e.countLosses(drawn, func(_ string, f *file) string { return e.contentAfter(drawn, f) }, inModel)
			must(t, e.model.Close())
		}
		for _, loss := range slices.Sorted(maps.Keys(inModel)) {
			t.Logf("%-70s real: %4d, model: %4d of %d", loss, inReal[loss], inModel[loss], cuts)
		}
		if inReal[lostName] == 0 || inReal[oldContent] == 0 {
			t.Errorf("the power cuts have lost too little to show anything: %v", inReal)
		}
	})
}

// What the model calls certain after some time, a real file system saves by itself, and its timer isn't set to a longer time. A busy machine
// may be late with that, so the test waits for the file system and not for the clock. Only a soak test waits for more than ext4's names.
func TestRealWriteBack(t *testing.T) {
	eachRealDisk(t, func(t *testing.T, real *realDisk) {
		e := newExperiment(t, real)
		defer e.model.Close()
		data := bytes.Repeat([]byte("x"), 2*page)
		e.do(writelog.Op{Kind: writelog.Rename, Path: "a", To: "d/a"})
		e.do(writelog.Op{Kind: writelog.Write, Path: "d/a", Offset: page, Data: data})
		waitInModel := func(pending func() bool) {
			for pending() {
				e.now += time.Second
				must(t, e.model.Wait(e.now))
			}
		}
		if tier.Soaking() || real.system == "ext4" {
			waitInModel(func() bool { return len(e.model.model.Names()) > 0 })
			if interval := real.commitInterval(); e.now <= interval {
				t.Errorf("the model calls names certain after %v, but the journal is only committed every %v", e.now, interval)
			}
			if tier.Soaking() {
				waitInModel(func() bool { return e.model.Pending("d/a") })
				real.awaitWriteBack("d/a", data)
			}
			real.awaitCommit()
		}
		e.cutPower(0, map[string]int{})
	})
}

// experiment does the same to a real file system and to its model.
type experiment struct {
	t        *testing.T
	real     *realDisk
	model    *Disk
	now      time.Duration // of the model. It only advances when the test has waited for the kernel, so a slow machine makes nothing certain.
	ops      []writelog.Op
	versions map[*file][]string // all that each file has had since the setup
	synced   [2]int             // how many changes of names came before the last fsync, and before the last fdatasync
	changes  int
}

func newExperiment(t *testing.T, real *realDisk) *experiment {
	real.reset()
	model, err := New(t.TempDir(), real.system)
	must(t, err)
	for _, op := range setup {
		must(t, model.Apply(op))
	}
	must(t, model.Settle())
	e := &experiment{t: t, real: real, model: model, versions: map[*file][]string{}}
	e.noteVersions()
	return e
}

func (e *experiment) do(op writelog.Op) {
	if op.Kind == writelog.Sync && slices.ContainsFunc(e.ops, func(op writelog.Op) bool { return op.Kind == writelog.Truncate }) {
		op.Offset, op.Size = 0, 0 // after a file was shortened, the model is known to keep more than the range
	}
	op.At = e.now
	_, err := e.real.perform(op)
	must(e.t, err)
	switch {
	case op.DataOnly:
		e.synced[1] = e.changes
	case op.Kind == writelog.Sync || op.Kind == writelog.SyncDir:
		e.synced[0] = e.changes
	case op.Kind != writelog.Write && op.Kind != writelog.Truncate && op.Kind != writelog.Allocate:
		e.changes++
	}
	must(e.t, e.model.Apply(op))
	e.ops = append(e.ops, op)
	e.noteVersions()
}

// writeDuringSync races a write with an fdatasync of its file, which therefore needn't cover it.
func (e *experiment) writeDuringSync(write writelog.Op) {
	fd, synced := e.real.descriptor(filepath.Join(e.real.data(), write.Path), os.O_RDWR), make(chan error)
	go func() { synced <- syscall.Fdatasync(fd) }()
	runtime.Gosched()
	e.do(write)
	must(e.t, <-synced)
	sync := writelog.Op{At: e.now, Kind: writelog.Sync, Path: write.Path, DataOnly: true, Overlapped: 1}
	must(e.t, e.model.Apply(sync))
	e.ops, e.synced[1] = append(e.ops, sync), e.changes
}

func (e *experiment) noteVersions() {
	for name, content := range stateOf(e.t, e.real.data()) {
		if f := e.model.now[name]; !f.folder {
			e.versions[f] = append(e.versions[f], content)
		}
	}
}

// meddle does what the kernel may do at any time, of which the model knows nothing, or lets the kernel's clock advance.
func (e *experiment) meddle(rng *rand.Rand) {
	switch op := e.ops[len(e.ops)-1]; rng.IntN(12) {
	case 0, 1, 2, 3:
		if op.Kind == writelog.Write || op.Kind == writelog.Truncate {
			e.real.writeBack(op.Path, (op.Offset+op.Size)/page*page+rng.Int64N(2)*page, page)
		}
	case 4:
		e.real.commit()
	case 5:
		e.real.awaitNewStamp()
		e.now += 12 * time.Millisecond
	}
}

// cutPower cuts the power of the real file system, requires that the model can draw what is left, and counts the losses.
func (e *experiment) cutPower(seed uint64, losses map[string]int) {
	e.real.cutPower()
	left := stateOf(e.t, e.real.data())
	cut := e.explain(left)
	if cut == nil {
		e.t.Fatalf("seed %d: after%s\nthe model doesn't allow%v", seed, describe(e.ops), left)
	}
	e.countLosses(cut, func(name string, _ *file) string { return left[name] }, losses)
}

type drawnCut = durable.Cut[change, spooled]

// explain returns a cut that the model has drawn, with the names of a state, and for which it has also drawn each file's content; nil = there is
// none. Files are drawn independently of each other, so they needn't come from the same draw.
func (e *experiment) explain(left state) *drawnCut {
	rng := rand.New(rand.NewPCG(1, 1))
	for patience := 20; patience < 1_000_000; patience *= 20 {
		for range 60 {
			cut := e.model.model.Cut(rng)
			names := e.model.namesAfter(cut)
			if maps.EqualFunc(names, left, func(f *file, content string) bool { return f.folder == (content == isDirectory) }) &&
				!slices.ContainsFunc(slices.Sorted(maps.Keys(names)), func(name string) bool {
					return !names[name].folder && !e.draws(cut, names[name], left[name], patience, rng)
				}) {
				return cut
			}
		}
	}
	return nil
}

// draws reports whether one of some draws gives a file this content.
func (e *experiment) draws(cut *drawnCut, f *file, content string, patience int, rng *rand.Rand) bool {
	if !f.model.Pending() {
		patience = 1
	}
	for range patience {
		if again := cut.Again(rng); again.Of(f.model).Size == int64(len(content)) && e.contentAfter(again, f) == content {
			return true
		}
	}
	return false
}

func (e *experiment) contentAfter(cut *drawnCut, f *file) string {
	left := cut.Of(f.model)
	data, err := f.tail(0, e.model.spool, left)
	must(e.t, err)
	return string(data) + strings.Repeat("\x00", int(left.Size)-len(data))
}

// Two kinds of losses that any real power cut can have.
const (
	lostName   = "a change of names is lost"
	oldContent = "a file has one of its earlier contents"
)

// countLosses adds one to each kind of loss that an outcome has.
func (e *experiment) countLosses(cut *drawnCut, content func(string, *file) string, counts map[string]int) {
	kept := e.changes - len(cut.Lost)
	has := map[string]bool{
		lostName: len(cut.Lost) > 0,
		lostName + ", although an fsync came after it":     kept < e.synced[0],
		lostName + ", although an fdatasync came after it": kept < e.synced[1],
	}
	for name, f := range e.model.namesAfter(cut) {
		if !f.folder {
			has[lossOf(content(name, f), e.versions[f])] = true
		}
	}
	for loss, is := range has {
		if is && loss != "" {
			counts[loss]++
		}
	}
}

// lossOf says how a file's content differs from the last of its versions; "" = it doesn't.
func lossOf(content string, versions []string) string {
	switch {
	case content == versions[len(versions)-1]:
		return ""
	case slices.Contains(versions, content):
		return oldContent
	case slices.ContainsFunc(versions, func(v string) bool { return strings.HasPrefix(v, content) }):
		return "a file ends within a write"
	}
	loss := "a file has pages of different ages"
	for from := 0; from < len(content); from += page {
		to := min(from+page, len(content))
		had := func(v string) bool { return (v + strings.Repeat("\x00", to))[from:to] == content[from:to] }
		switch {
		case strings.Trim(content[from:to], "\x00") == "" && !had(versions[len(versions)-1]):
			loss = "a file has a page of zeros in place of data"
		case !slices.ContainsFunc(versions, had):
			return "a page has sectors of different ages"
		}
	}
	return loss
}

// A full disk takes the same writes in the model as in a real file system.
func TestRealFullDisk(t *testing.T) {
	eachRealDisk(t, func(t *testing.T, real *realDisk) {
		real.reset()
		_, err := real.perform(writelog.Op{Kind: writelog.Create, Path: "rest"})
		real.fill(filepath.Join(real.folder, "filler"))
		for n := 0; err == nil; n++ { // the blocks that fallocate leaves for others
			_, err = real.perform(writelog.Op{Kind: writelog.Write, Path: "rest", Offset: int64(n) * page, Data: make([]byte, page)})
		}
		member := memberDisk(t, real.system, nil)
		member.Break(levers.DiskFault{Full: true})
		for _, c := range []struct {
			what string
			op   writelog.Op
			want string
		}{
			{"an overwrite", writelog.Op{Path: "d/b", Data: make([]byte, 2*page)}, "8192"},
			{"a write into reserved space", writelog.Op{Path: "d/c", Offset: page, Data: make([]byte, page)}, "4096"},
			{"an append", writelog.Op{Path: "a", Offset: page + 700, Data: make([]byte, page)}, "3396"},
			{"its rest", writelog.Op{Path: "a", Offset: 2 * page, Data: make([]byte, 700)}, "0 no space left on device"},
		} {
			c.op.Kind = writelog.Write
			if real, model := result(real.perform(c.op)), result(perform(member, c.op)); real != c.want || model != c.want {
				t.Errorf("%s: the real disk wrote %s, and the model %s; want %s", c.what, real, model, c.want)
			}
		}
	})
}

func result[N int | int64](written N, err error) string {
	if err == nil || err == syscall.Errno(0) {
		return fmt.Sprint(written)
	}
	return fmt.Sprint(written, " ", err)
}

// After a sync has failed, the next one succeeds and programs see the data, but the disk doesn't have it. The real device fails to write new
// blocks while the file system below it is full.
func TestRealFailedSync(t *testing.T) {
	eachRealDisk(t, func(t *testing.T, real *realDisk) {
		const end = 16 << 20
		write := writelog.Op{Kind: writelog.Write, Path: "d/b", Offset: 3 * page, Data: bytes.Repeat([]byte("x"), end-3*page)}
		sync := writelog.Op{Kind: writelog.Sync, Path: "d/b", DataOnly: true}
		hasData := func(dir string) bool {
			return strings.HasSuffix(stateOf(t, dir)["d/b"], "x") && len(stateOf(t, dir)["d/b"]) == end
		}

		real.reset()
		filler := filepath.Join(real.memory, "filler")
		real.fill(filler) // first, because the kernel may write the data back at any time
		_, err := real.perform(write)
		must(t, err)
		fd := real.descriptor(filepath.Join(real.data(), "d/b"), os.O_RDWR)
		first := syscall.Fdatasync(fd)
		must(t, os.Remove(filler))
		second, seen := syscall.Fdatasync(fd), hasData(real.data())
		real.cutPower()
		if kept := hasData(real.data()); first == nil || second != nil || !seen || kept {
			t.Errorf("real: the syncs returned %v and %v; the data was seen: %t, and kept: %t", first, second, seen, kept)
		}

		member := memberDisk(t, real.system, nil)
		perform(member, write)
		member.Break(levers.DiskFault{FailWrites: true})
		_, failed := perform(member, sync)
		member.Break(levers.DiskFault{})
		_, repeated := perform(member, sync)
		seen = hasData(member.Folder)
		must(t, member.Lose(levers.PowerCut{}))
		if kept := hasData(member.Folder); failed == 0 || repeated != 0 || !seen || kept {
			t.Errorf("model: the syncs returned %v and %v; the data was seen: %t, and kept: %t", failed, repeated, seen, kept)
		}
	})
}
