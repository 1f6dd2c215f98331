//go:build !whitewater_portable

package procs

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func TestPin(t *testing.T) {
	all := Processors()
	if len(all) != runtime.NumCPU() {
		t.Fatalf("got processors %v, want %d", all, runtime.NumCPU())
	}
	folder, last := t.TempDir(), all[len(all)-1]
	p, err := Start(Command{Name: "sleep", Path: "/bin/sleep", Args: []string{"600"}, Dir: folder, Log: filepath.Join(folder, "log")})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Kill(t.Context())
	if err := p.Pin(last); err != nil {
		t.Fatal(err)
	}
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.PID()))
	if want := fmt.Sprintf("Cpus_allowed_list:\t%d\n", last); err != nil || !strings.Contains(string(status), want) {
		t.Errorf("want %q, got %v in\n%s", want, err, status)
	}
}
