package hosts

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/probes"
)

// The disk of a member on a host breaks and loses power as one here.
func TestDisks(t *testing.T) {
	h, folder := dial(t, cluster.Host{})
	tier.Needs(t, "FUSE", probes.Disks())
	// Whatever a member writes during its launch is durable, so this one waits until that is over.
	launched := filepath.Join(t.TempDir(), "launched")
	script := []string{"-c", `until [ -e "$0" ]; do sleep 0.01; done; while :; do echo written >data/file; done`, launched}
	c, m := launch(t, h, machine.Command{Name: "n1", Path: "/bin/sh", Args: script, Log: "member.log"}, true)
	if err := os.WriteFile(launched, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	disks := c.Disks
	until := func(what string, ok func(cluster.DiskEvents) bool) {
		t.Helper()
		for end := time.Now().Add(time.Minute); !ok(disks.Events("n1")); time.Sleep(time.Millisecond) {
			if time.Now().After(end) {
				t.Fatalf("%s: %+v", what, disks.Events("n1"))
			}
		}
	}
	if err := disks.Break("n1", cluster.DiskFault{FailWrites: true}); err != nil {
		t.Fatal(err)
	}
	until("writes fail", func(e cluster.DiskEvents) bool { return e.Refused > 0 })
	if err := disks.Break("n1", cluster.DiskFault{}); err != nil {
		t.Fatal(err)
	}
	file, err := filepath.Glob(filepath.Join(folder, "*", "n1", "data", "file"))
	if err != nil {
		t.Fatal(err)
	}
	for end := time.Now().Add(time.Minute); len(file) == 0 && time.Now().Before(end); time.Sleep(time.Millisecond) {
		file, _ = filepath.Glob(filepath.Join(folder, "*", "n1", "data", "file"))
	}
	if err := disks.CutPower(bounded(t), []history.NodeID{"n1"}, cluster.PowerCut{}); err != nil {
		t.Fatal(err)
	}
	if e := disks.Events("n1"); e.Lost == 0 || m.State() != "killed" {
		t.Errorf("the member is %s, and its disk lost %+v", m.State(), e)
	}
	if text, err := os.ReadFile(file[0]); err == nil && len(text) > 0 {
		t.Errorf("after a power cut, the file has %q, which was never synced", text)
	}
	if err := m.Start(); err != nil {
		t.Errorf("start again: %v", err)
	}
}
