package etcd

import (
	"bytes"
	"context"
	"crypto/sha256"
	byteorder "encoding/binary"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/stores/view"
)

// original is a cluster that a user had: on real ports, with logins, a lease, and secrets.
type original struct {
	dir      string
	folders  []string
	snapshot string
	ports    []string
}

func makeOriginal(t *testing.T) original {
	tier.Slow(t, "it builds up a cluster, and starts another one from its data")
	o, ctx := original{dir: t.TempDir()}, bounded(t)
	spec, err := defaults(hurried(cluster.Spec{Dir: o.dir, Direct: true, KeepData: true, SnapshotCount: 10, AuthToken: "simple", Args: []string{"--bcrypt-cost=4"}}))
	if err != nil {
		t.Fatal(err)
	}
	s := newSystem(spec)
	if s.programs, err = programs(ctx, spec); err == nil {
		err = s.launch(ctx)
	}
	defer s.close()
	if err != nil {
		t.Fatal(err)
	}
	client := dial(t, s.cluster(), "n1")
	send := func(r history.Request) {
		until(t, r.String(), func() bool { res := client.Do(ctx, r); return res.Outcome == history.OK || res.Error == "lease exists" })
	}
	for i := range 20 {
		send(history.Request{Kind: history.Put, Key: fmt.Sprint("/secret/", i%8), Value: "secret"})
	}
	send(history.Request{Kind: history.Delete, Key: "/secret/0"})
	send(history.Request{Kind: history.Grant, Lease: 77, TTL: 600})
	send(history.Request{Kind: history.Put, Key: "/secret/leased", Value: "secret", Lease: 77})
	o.snapshot = filepath.Join(o.dir, "backup.db")
	if err := (snapshots{s: s}).save(ctx, "n1", o.snapshot); err != nil {
		t.Fatal(err)
	}
	for _, id := range s.order {
		n := s.nodes[id]
		o.folders, o.ports = append(o.folders, filepath.Join(n.Dir, dataName)), append(o.ports, n.peer.addr, n.client.addr)
	}
	if _, err := ExamineSource(o.folders); err == nil || !strings.Contains(err.Error(), "a running etcd is using it") {
		t.Errorf("folders of running members: %v", err)
	}
	return o
}

// listen takes the ports that the original had, and counts who connects to them.
func (o original) listen(t *testing.T) *atomic.Int64 {
	var calls atomic.Int64
	var accepting sync.WaitGroup
	t.Cleanup(accepting.Wait)
	for _, addr := range o.ports {
		var l net.Listener
		until(t, "no other program uses "+addr, func() bool {
			l, _ = net.Listen("tcp", addr)
			return l != nil
		})
		t.Cleanup(func() { l.Close() })
		accepting.Go(func() {
			for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
				calls.Add(1)
				conn.Close()
			}
		})
	}
	return &calls
}

// eachFile calls each with the content of all files below a folder.
func eachFile(t *testing.T, dir string, each func(path string, info fs.FileInfo, data []byte)) {
	err := filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err != nil || !info.Mode().IsRegular() {
			return err
		}
		data, err := os.ReadFile(path)
		each(path, info, data)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func (o original) state(t *testing.T) (text string) {
	eachFile(t, o.dir, func(path string, info fs.FileInfo, data []byte) {
		text += fmt.Sprintln(path, info.Mode(), info.ModTime(), sha256.Sum256(data))
	})
	return text
}

// Members start from copies. They never call the original's addresses, the original stays as it is, and no secret is kept.
func TestFrom(t *testing.T) {
	t.Parallel()
	o := makeOriginal(t)
	before, calls := o.state(t), o.listen(t)
	for name, spec := range map[string]cluster.Spec{"folders": {From: o.folders, Direct: true}, "snapshot": {From: []string{o.snapshot}, Nodes: 1}} {
		t.Run(name, func(t *testing.T) {
			if name == "snapshot" {
				tier.Slow(t, "it restores a snapshot")
			}
			spec.Dir, spec.KeepData, spec.Args = t.TempDir(), true, []string{"--warning-apply-duration=1ns"} // it logs the key of every request
			rehearse(t, spec)
			eachFile(t, spec.Dir, func(path string, _ fs.FileInfo, data []byte) {
				if bytes.Contains(data, []byte("secret")) {
					t.Errorf("%s has a secret", path)
				}
			})
		})
	}
	t.Run("wrong", func(t *testing.T) { wrongSources(t, o) })
	if n := calls.Load(); n > 0 {
		t.Errorf("the original's addresses were called %d times", n)
	}
	if o.state(t) != before {
		t.Error("the original has changed")
	}

	// A plain copy does call them, so the listeners would have noticed.
	dir := t.TempDir()
	if err := os.CopyFS(filepath.Join(dir, "nodes", "n1", dataName), os.DirFS(o.folders[0])); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(bounded(t))
	var launching sync.WaitGroup
	defer launching.Wait()
	defer cancel()
	launching.Go(func() { Launch(ctx, hurried(cluster.Spec{Dir: dir, Nodes: 1})) }) // it never gets ready
	until(t, "a call from a plain copy", func() bool { return calls.Load() > 0 })
}

func rehearse(t *testing.T, spec cluster.Spec) {
	c, ctx := launch(t, spec), bounded(t)
	raw := dial(t, c, "n1")
	var lease history.Result
	until(t, "the lease", func() bool {
		lease = raw.Do(ctx, history.Request{Kind: history.TimeToLive, Lease: 77})
		return lease.Outcome == history.OK
	})
	if lease.Granted < 86400 || len(lease.Keys) != 1 {
		t.Errorf("the lease lasts %d s and has %d keys", lease.Granted, len(lease.Keys))
	}
	raw.Do(ctx, history.Request{Kind: history.Get, Key: "/secret/1"}) // for the log
	view.Of(c.Data).Apply(c)
	client := dial(t, c, "n1")
	until(t, "deleting everything", func() bool {
		return client.Do(ctx, history.Request{Kind: history.Delete, Key: "\x00", End: "\x00"}).Outcome == history.OK
	})
	evidence, err := c.Collect(ctx)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range evidence {
		if s := e.Survival; s == nil || *s != (history.Survival{Keys: 8, Revisions: s.Revisions, Leases: 1, Stored: 8, Served: 8}) || s.Revisions < 22 {
			t.Errorf("%s: %+v, %v", e.Node, s, e.Notes)
		}
	}
	if text, _ := json.Marshal(evidence); bytes.Contains(text, []byte("secret")) {
		t.Error("the evidence has a secret")
	}
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	if log, _ := os.ReadFile(filepath.Join(spec.Dir, "nodes", "n1", logName)); !bytes.Contains(log, []byte("took too long")) {
		t.Error("the log has no line in which a key could have been")
	}
}

// Each kind of bad input gets one sentence.
func wrongSources(t *testing.T, o original) {
	backup, err := os.ReadFile(o.snapshot)
	if err != nil {
		t.Fatal(err)
	}
	file := func(data []byte, size int64) []string {
		path := filepath.Join(t.TempDir(), "backup.db")
		if err := os.WriteFile(path, data, 0o400); err != nil {
			t.Fatal(err)
		}
		if size > 0 && (os.Chmod(path, 0o600) != nil || os.Truncate(path, size) != nil) {
			tier.Lacks(t, "a file system with large sparse files")
		}
		return []string{path}
	}
	logless := t.TempDir()
	if err := os.CopyFS(filepath.Dir(member.DatabaseIn(logless)), os.DirFS(filepath.Dir(member.DatabaseIn(o.folders[0])))); err != nil {
		t.Fatal(err)
	}
	newer := regexp.MustCompile(`clusterVersion3\.\d`).ReplaceAll(backup[:len(backup)-sha256.Size], []byte("clusterVersion3.9"))
	for want, from := range map[string][]string{
		"its checksum doesn't match":          file(bytes.ReplaceAll(backup, []byte("secret"), []byte("Secret")), 0),
		"16 bytes follow its last page":       file(backup[:len(backup)-16], 0),
		"would reject it: its checksum":       gzipped(t, bytes.ReplaceAll(backup, []byte("secret"), []byte("Secret"))),
		"3.9, which is newer than":            gzipped(t, newer),
		"copies of the data need":             gzipped(t, withPages(backup, 1<<36)),
		"it is truncated":                     file(backup[:len(backup)/2], 0),
		"it isn't an etcd database":           file([]byte("hello"), 0),
		"it is from etcd 3.9, which is newer": file(newer, 0),
		"GB of disk space":                    file(backup, 8<<40),
		"no such file":                        {filepath.Join(o.dir, "nothing")},
		"it has no log in member/wal":         {logless},
		"it isn't an etcd data directory":     {t.TempDir()},
		"directories were given for only 2":   o.folders[:2],
		"it belongs to the same member":       {o.folders[0], o.folders[1], o.folders[0]},
		"expected one snapshot":               {o.snapshot, o.folders[0]},
	} {
		dir := t.TempDir()
		_, err := Launch(bounded(t), cluster.Spec{Dir: dir, From: from})
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("got %v, want %q", err, want)
		}
		eachFile(t, dir, func(path string, _ fs.FileInfo, _ []byte) { t.Errorf("after %q, %s is left", want, path) })
	}
	if err := Outside(o.folders, filepath.Join(o.folders[1], "runs", "new")); err == nil {
		t.Error("runs may be stored in an original")
	}
}

// withPages returns the beginning of a database that has a given number of pages.
func withPages(database []byte, pages uint64) []byte {
	start := bytes.Clone(database)
	for _, page := range []int{0, os.Getpagesize()} {
		meta, sum := start[page+16:], fnv.New64a()
		byteorder.LittleEndian.PutUint64(meta[40:], pages)
		sum.Write(meta[:56])
		byteorder.LittleEndian.PutUint64(meta[56:], sum.Sum64())
	}
	return start
}

func TestCensor(t *testing.T) {
	for line, want := range map[string]string{
		`{"level":"fatal","msg":"range failed","key":"/secret","revision-main":31,"error":"no \"/secret\"","steps":["/secret"],"local-member-id":"7a"}`: `{"level":"fatal","msg":"range failed","key":"…","revision-main":31,"error":"no …","steps":"…","local-member-id":"7a"}`,

		`{"level":"warn","request":"key:\"/sec`:                 `{"level":"warn"}`,
		`2020-01-01 W | etcdserver: request "key:\"/secret\"" `: `2020-01-01 W | etcdserver: request …`,
		`panic: 100: Key not found (/secret) [5]`:               `panic: 100: Key not found …`,
	} {
		if got := censor(line); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

// A fill is written once, and refused before that if it can't fit.
func TestFill(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
	steps := 0
	spec := cluster.Spec{Nodes: 1, Dir: t.TempDir(), Fill: cluster.Fill{Bytes: 6000, Sizes: []int64{100, 200}, Versions: 2}, Preparing: func(string, int64, int64) { steps++ }}
	for range 2 {
		s, err := filled(bounded(t), spec)
		if err != nil {
			t.Fatal(err)
		}
		if c, err := member.ReadContents(s.snapshot, "/run/"); err != nil || c.Keys != 20 || c.Revisions() != 40 || steps != 1 {
			t.Fatalf("%+v, %v, after %d steps", c, err, steps)
		}
	}
	spec.Fill.Bytes = 1 << 50
	if _, err := filled(bounded(t), spec); err == nil || steps != 1 {
		t.Errorf("a petabyte: %v", err)
	}
}
