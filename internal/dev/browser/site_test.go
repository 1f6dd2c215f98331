package browser

import (
	"fmt"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
	"github.com/whitewater-kv/whitewater/internal/reporting/listing"
	"github.com/whitewater-kv/whitewater/internal/reporting/serve"
)

// site is a directory of runs that the real commands have written, with its server.
type site struct {
	dir, root, url string
}

// unchecked is how many empty runs lead the list. The four runs of the matrix follow, so two of them are on each page.
const unchecked = 48

func newSite(t *testing.T) *site {
	s := &site{dir: t.TempDir()}
	s.root = filepath.Join(s.dir, "runs")
	// The command's test program is the command if it has that name. Unlike the real one, it can run in virtual time.
	if out, err := gocommand.New(t.Context(), "test", "-c", "-o", filepath.Join(s.dir, "whitewater"), "../../../cmd/whitewater").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	s.call(t, 1, "hunt --target memkv --binary stale-read --simulate=false --workload register --nemesis none --seed 3 --budget 100ms -q")
	s.call(t, 0, "run calm --target memkv --duration 6s --warmup 1s --rate 100 --seed 1 --fault kill:leader@2s+1s -q")
	s.call(t, 0, "matrix run calm --axis target.name=memkv --axis load.duration=2s --axis load.warmup=0s --axis load.rate=50/s,100/s --seeds 2 -q")
	for i := range unchecked {
		if err := os.MkdirAll(filepath.Join(s.root, "empty", fmt.Sprintf("29990101T0000%02dZ-0000", i)), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	handler, err := serve.Handler(&listing.Directory{Root: s.root, Program: "whitewater"}, serve.Options{})
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	s.url = server.URL
	return s
}

// call runs a command in virtual time, and expects an exit code.
func (s *site) call(t *testing.T, exit int, arguments string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), filepath.Join(s.dir, "whitewater"), strings.Fields(arguments)...)
	cmd.Dir, cmd.Env = s.dir, []string{"PATH=" + s.dir, "HOME=" + s.dir, "TEST_CLOCK_FILE=" + filepath.Join(s.dir, ".clock")}
	if out, err := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != exit {
		t.Fatalf("whitewater %s: %v, want exit code %d\n%s", arguments, err, exit, out)
	}
}
