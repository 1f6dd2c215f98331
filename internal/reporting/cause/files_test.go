package cause

import (
	"strings"
	"testing"
	"time"
)

func TestUnsynced(t *testing.T) {
	write := func(path string, at time.Duration) FileOperation {
		return FileOperation{Call: Write, Path: path, At: at, Bytes: 10}
	}
	sync := func(path string, began time.Duration) FileOperation {
		return FileOperation{Call: Sync, Path: path, At: began + 2, Took: 2}
	}
	rename := FileOperation{Call: Rename, At: 5, From: "d/tmp", Path: "d/db"}
	const renamed = "d: renamed tmp to db in the directory d"
	other := write("d/wal", 1)
	other.Number = 2
	for name, test := range map[string]struct {
		files []FileOperation
		want  string
	}{
		"two writes":                      {[]FileOperation{write("d/wal", 1), write("d/wal", 2)}, "d/wal: wrote 20 bytes to wal"},
		"a synced write":                  {[]FileOperation{write("d/wal", 1), sync("d/wal", 2)}, ""},
		"a write during a sync":           {[]FileOperation{write("d/wal", 3), sync("d/wal", 2)}, "d/wal: wrote 10 bytes to wal"},
		"a sync of another file":          {[]FileOperation{write("d/wal", 1), sync("d/db", 2)}, "d/wal: wrote 10 bytes to wal"},
		"a sync of everything":            {[]FileOperation{write("d/wal", 1), sync("", 2)}, ""},
		"a sync that ends too late":       {[]FileOperation{write("d/wal", 1), sync("d/wal", 9)}, "d/wal: wrote 10 bytes to wal"},
		"a write of another process":      {[]FileOperation{other}, ""},
		"a rename":                        {[]FileOperation{write("d/tmp", 1), sync("d/tmp", 2), rename}, renamed},
		"a rename of an unsynced file":    {[]FileOperation{write("d/tmp", 1), rename}, renamed + "; d/db: wrote 10 bytes to db"},
		"a sync after the rename":         {[]FileOperation{write("d/tmp", 1), rename, sync("d/db", 6)}, renamed},
		"two renames":                     {[]FileOperation{{Call: Rename, Place: 1, From: "d/a", Path: "d/tmp"}, rename}, renamed + "; d: renamed a to tmp in the directory d"},
		"a removal":                       {[]FileOperation{write("d/old", 1), {Call: Remove, At: 2, Path: "d/old"}}, "d: removed old from the directory d"},
		"a rename and a synced directory": {[]FileOperation{rename, sync("d", 6)}, ""},
	} {
		var changes []string
		for _, op := range (&Trace{Files: test.files}).Unsynced(Process{}, 10) {
			changes = append(changes, op.ToSync()+": "+op.String())
		}
		if got := strings.Join(changes, "; "); got != test.want {
			t.Errorf("after %s: got %q, want %q", name, got, test.want)
		}
	}
}
