package cause

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestFrame(t *testing.T) {
	for want, f := range map[string]Frame{
		"v3rpc.(*stream).recv (v3rpc/watch.go:295)": {"go.etcd.io/etcd/server/v3/api/v3rpc.(*stream).recv", "go.etcd.io/etcd/server/v3@v3.5.3/api/v3rpc/watch.go", 295},
		"raft.(*node).run (raft/node.go:382)":       {"go.etcd.io/raft/v3.(*node).run", "go.etcd.io/raft/v3@v3.6.0/node.go", 382},
		"main.put (store/store.go:1)":               {"main.put", "store/store.go", 1},
		"q.(*Queue[…]).Push (q/q.go:7)":             {"a.org/q.(*Queue[go.shape.struct { net/netip.x int }]).Push", "a.org/q/q.go", 7},
	} {
		if got := f.String(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestText(t *testing.T) {
	c := Cause{Claims: []Claim{{
		Says: "It needs a *pause*.", Trials: []Trial{{7, 12, "seeds with this pause"}, {0, 12, "without"}}, Unsynced: []string{"a write"},
		Stacks: []Stack{{
			Member: "n2", At: -1500 * time.Microsecond * 100, Doing: "pausing", Frames: []Frame{{"main.put", "store/store.go", 10}},
			Source: []Line{{8, "\t\tif x {"}, {9, ""}, {10, "\t\t\tmu.Lock() // \x1b[31m```"}},
		}},
	}}}
	want := `- It needs a *pause*.
  (7 of 12 seeds with this pause, 0 of 12 without)
    n2 at −0.150 s: pausing
        main.put (store/store.go:10)
           8  if x {
           9
      >   10      mu.Lock() // `
	if text := c.Text(); !strings.HasPrefix(text, want) || strings.Contains(text, "\x1b") || !strings.HasSuffix(text, "    not synced: a write\n") {
		t.Errorf("got\n%s\nwant\n%s", text, want)
	}
	if text := c.Markdown(); !strings.Contains(text, `\*pause\*. It showed in 7 of 12 seeds`) || strings.Count(text, "\n```\n") != 2 {
		t.Errorf("got\n%s", text)
	}
}

func TestRead(t *testing.T) {
	dir := t.TempDir()
	if c, err := Read(dir); c != nil || err != nil {
		t.Errorf("without the file: got %v, %v", c, err)
	}
	if err := os.WriteFile(filepath.Join(dir, File), []byte("{"), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := Read(dir); err == nil || !strings.Contains(err.Error(), File) {
		t.Errorf("got %v, want an error that names the file", err)
	}
}

func TestDecisive(t *testing.T) {
	crash := Claim{Kind: Crash, Stacks: []Stack{{Member: "n3", At: 2 * time.Second}}}
	pause := Claim{Kind: Pause, Stacks: []Stack{{Member: "n1", At: time.Second}}}
	for want, c := range map[string]*Cause{
		"0s  false":      nil,
		"1.999s n3 true": {Claims: []Claim{{Kind: NoTiming}, crash}},
		"1.001s n1 true": {Claims: []Claim{pause, crash}, Decided: &Span{time.Second, 1001 * time.Millisecond}},
	} {
		if at, member, found := c.Decisive(); fmt.Sprintf("%v %s %v", at, member, found) != want {
			t.Errorf("got %v, %q, %v, want %s", at, member, found, want)
		}
	}
}
