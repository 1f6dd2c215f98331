package whitewater

import (
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
)

// The source that the program carries has every file that simulations compile.
func TestSourceIsComplete(t *testing.T) {
	const module = "github.com/whitewater-kv/whitewater/"
	const files = `{{$p := .ImportPath}}{{range .GoFiles}}{{$p}}/{{.}} {{end}}{{range .EmbedFiles}}{{$p}}/{{.}} {{end}}`
	list := gocommand.New(t.Context(), "list", "-tags=", "-deps", "-f", files, "./cmd/whitewater/simulated/...", "./cluster/etcd/member/server")
	list.Env = append(os.Environ(), "GOOS=linux", "GOARCH=amd64")
	out, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}
	own := 0
	for _, file := range strings.Fields(string(out)) {
		if name, ok := strings.CutPrefix(file, module); ok {
			own++
			if _, err := fs.Stat(Source(), name); err != nil {
				t.Errorf("%s isn't embedded; run make golden", name)
			}
		}
	}
	if own == 0 {
		t.Error("go list named no file of this module")
	}
}

func TestSourceHasNoTests(t *testing.T) {
	err := fs.WalkDir(Source(), ".", func(name string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(name, "_test.go") || strings.HasSuffix(name, "/testdata") {
			t.Errorf("%s is embedded", name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
