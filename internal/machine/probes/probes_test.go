package probes

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/platform"
)

func TestSimulationFollowsPATH(t *testing.T) {
	if lack := SimulationOn(platform.Name, runtime.GOARCH); lack != nil {
		tier.Lacks(t, "linux/amd64")
	}
	dir := t.TempDir()
	t.Setenv("PATH", dir)
	if lack, ok := errors.AsType[*capability.Lack](simulation()); !ok || !strings.Contains(lack.Remedy, "https://go.dev/dl") {
		t.Errorf("without Go: got %v", lack)
	}
	for _, name := range []string{"go", "go.exe"} {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if err := simulation(); err != nil {
		t.Errorf("with Go: got %v", err)
	}
}

func TestCPULimitsIsConclusive(t *testing.T) {
	err := cpuLimits()
	t.Log(err)
	if lack, ok := errors.AsType[*capability.Lack](err); err != nil && (!ok || lack.Inconclusive) {
		t.Errorf("got %v", err)
	}
}
