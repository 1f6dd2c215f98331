package simulation

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/overlay/wire"
)

func TestUnsynced(t *testing.T) {
	open := func(fd int64, path string) note {
		return note{Note: wire.Note{Kind: wire.Opened, A: fd}, text: wire.RootPath + path}
	}
	write := func(fd, at int64) note { return note{Note: wire.Note{Kind: wire.Wrote, A: fd, B: 10, At: at}} }
	sync := func(fd, began int64) note { return note{Note: wire.Note{Kind: wire.Synced, A: fd, B: began}} }
	rename := note{Note: wire.Note{Kind: wire.Renamed, At: 5}, text: "/d/tmp\x00/d/db"}
	for name, test := range map[string]struct {
		notes []note
		want  string
	}{
		"a write":                         {[]note{open(7, "/d/wal"), write(7, 1)}, "/d/wal"},
		"a synced write":                  {[]note{open(7, "/d/wal"), write(7, 1), sync(7, 2)}, ""},
		"a write during a sync":           {[]note{open(7, "/d/wal"), write(7, 3), sync(7, 2)}, "/d/wal"},
		"a sync of another file":          {[]note{open(7, "/d/wal"), open(8, "/d/db"), write(7, 1), sync(8, 2)}, "/d/wal"},
		"a sync of everything":            {[]note{open(7, "/d/wal"), write(7, 1), sync(-1, 2)}, ""},
		"a rename":                        {[]note{open(7, "/d/tmp"), write(7, 1), sync(7, 2), rename}, "/d"},
		"a rename of an unsynced file":    {[]note{open(7, "/d/tmp"), write(7, 1), rename}, "/d /d/db"},
		"a sync after the rename":         {[]note{open(7, "/d/tmp"), write(7, 1), rename, sync(7, 6)}, "/d"},
		"a rename and a synced directory": {[]note{rename, open(8, "/d/"), sync(8, 6)}, ""},
	} {
		f := files{paths: map[int64]string{}, unsynced: map[string]change{}}
		for _, n := range test.notes {
			f.take(&n)
		}
		if got := strings.Join(slices.Sorted(maps.Keys(f.unsynced)), " "); got != test.want {
			t.Errorf("after %s: %q isn't synced, want %q", name, got, test.want)
		}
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
