//go:build unix

package target

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/images"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
)

func TestFileInDataDirectory(t *testing.T) {
	s := store()
	s.Files["{data}/myid"] = "{serial}"
	c, _ := launch(t, s, cluster.Spec{Nodes: 3})
	r := c.Process.(processes).system
	p := r.probes["n3"]
	expect := func(when, dir, want string) {
		t.Helper()
		if got, err := os.ReadFile(filepath.Join(dir, "myid")); string(got) != want {
			t.Errorf("%s: myid is %q, want %q; error: %v", when, got, want, err)
		}
	}
	data := filepath.Join(p.member.Dir, "data")
	expect("after the launch", data, "3")
	if s.wroteData(p.member.Dir) {
		t.Error("the file counts as one that the member wrote")
	}

	var log bytes.Buffer
	w := writelog.NewWriter(&log)
	r.spec.Written = w.Add
	if err := r.restartEmpty(t.Context(), p, "n2"); err != nil {
		t.Fatal(err)
	}
	expect("after the data was erased", data, "103")

	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	image := filepath.Join(t.TempDir(), "data")
	cut := images.Cut{At: r.spec.Since() + time.Millisecond}
	if err := images.Restore(&log, cut, t.TempDir(), func(history.NodeID) string { return image }); err != nil {
		t.Fatal(err)
	}
	expect("after a power cut", image, "103")
}
