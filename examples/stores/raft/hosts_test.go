package main

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/places/hosts"
	"github.com/whitewater-kv/whitewater/internal/places/hosts/hoststest"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// The store runs on hosts that SSH reaches, from the same target file. Its program is copied there, each fault proves its effect, and
// nothing stays behind.
func TestOnHosts(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it copies the store to hosts, and breaks it there")
	host := hoststest.Serve(t)
	store, err := scenarios.LoadTarget("target.yaml", harness.Names())
	if err != nil {
		t.Fatal(err)
	}
	store.Command[0] = "{here}/not-built"
	if err := harness.Provide(t.Context(), store); err != nil {
		t.Fatal(err)
	}
	driver := store.Driver("")
	launch, nodes := driver.Launch, ""
	driver.Launch = func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
		spec.Hosts, spec.Site = []cluster.Host{host, host}, hosts.OpenSite // n1 and n3 share the first agent
		nodes = spec.NodesDir()
		return launch(ctx, spec)
	}
	summary := whitewater.Test(t, whitewater.Config{Driver: driver, Change: func(s *scenarios.Scenario) {
		gentle(s, 8*time.Second, []scenarios.Step{
			{T: time.Second, For: time.Second, Do: "kill", Target: "n1"},
			{T: 4 * time.Second, For: time.Second, Do: "pause", Target: "n2"},
			{T: 7 * time.Second, For: time.Second, Do: "partition", Target: "leader"},
		}...)
		s.Target.Client = store.Built.Client
	}})
	var proven []string
	for _, f := range summary.Faults {
		t.Logf("%s: %s", summary.Describe(f.Fault), strings.Join(f.Evidence, "; "))
		if f.TookEffect && len(f.Evidence) > 0 {
			proven = append(proven, f.Name)
		}
	}
	if got := strings.Join(proven, " "); got != "kill pause partition" {
		t.Errorf("these faults took effect: %s", got)
	}
	if args, err := os.ReadFile(filepath.Join(nodes, "n2", "args")); err != nil || strings.Count(string(args), host.Folder) != 4 {
		t.Errorf("n2's folder, assertions, program, and data must be in %s: %v\n%s", host.Folder, err, args)
	}
	if log, err := os.ReadFile(filepath.Join(nodes, "n2", "member.log")); err != nil {
		t.Errorf("n2's log wasn't fetched: %q, %v", log, err)
	}
	if left, err := os.ReadDir(host.Folder); err != nil || len(left) > 0 {
		t.Errorf("left on the host: %v, %v", left, err)
	}
}
