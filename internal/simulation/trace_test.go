package simulation

import (
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
)

// A file is followed through a rename of its directory.
func TestDescriptors(t *testing.T) {
	var got []string
	d := descriptors{}
	for _, n := range []note{
		{Note: wire.Note{Kind: wire.Opened, A: 7}, text: wire.RootPath + "/d.tmp/wal"},
		{Note: wire.Note{Kind: wire.Wrote, A: 7}},
		{Note: wire.Note{Kind: wire.Renamed}, text: "/d.tmp\x00/d/"},
		{Note: wire.Note{Kind: wire.Wrote, A: 7, B: 10}},
		{Note: wire.Note{Kind: wire.Synced, A: -1}},
	} {
		if op, happened := d.operation(&n); happened {
			got = append(got, strings.TrimSpace(string(op.Call)+" "+op.Path))
		}
	}
	if want := []string{"open /d.tmp/wal", "rename /d", "write /d/wal", "sync"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSourceRoots(t *testing.T) {
	c := sourceCode{cache: "/cache", modules: map[string]string{"a.org/store": "/src", "a.org/store/v2": "/other", "a.org/replaced": "/checkout"}}
	for file, want := range map[string]string{
		"a.org/store/main.go":            "a.org/store /src",
		"a.org/store/v2/log/log.go":      "a.org/store/v2 /other",
		"a.org/replaced@v1.2.3/raft.go":  "a.org/replaced@v1.2.3 /checkout",
		"b.org/Big/raft@v1.0.0/x/log.go": "b.org/Big/raft@v1.0.0 /cache/b.org/!big/raft@v1.0.0",
		"runtime/proc.go":                " ",
	} {
		if prefix, dir := c.root(file); prefix+" "+dir != want {
			t.Errorf("%s: got %q and %q, want %s", file, prefix, dir, want)
		}
	}
}
