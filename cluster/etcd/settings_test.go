package etcd

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/server/v3/embed"

	"github.com/whitewater-kv/whitewater/cluster"
)

// The same seed gives the same settings, seeds differ, and what the caller sets stays.
func TestVary(t *testing.T) {
	help := "--snapshot-count --pre-vote --auto-compaction-retention --compaction-batch-limit "
	choose := func(seed uint64, help string, spec cluster.Spec) string {
		spec.Vary, spec.Dir = seed, t.TempDir()
		spec, err := defaults(spec)
		if err != nil {
			t.Fatal(err)
		}
		s := newSystem(spec)
		defer s.close()
		common, err := s.common(t.Context(), &binary{path: "/bin/true", version: "3.7.0", help: help, tools: toolsOf(spec)})
		if err != nil {
			t.Fatal(err)
		}
		return strings.Join(common.varied, " ")
	}
	seen := map[string]bool{}
	for seed := uint64(1); seed <= 20; seed++ {
		chosen := choose(seed, help, cluster.Spec{})
		if chosen != choose(seed, help, cluster.Spec{}) {
			t.Errorf("seed %d gives other settings the second time", seed)
		}
		seen[chosen] = true
		if got := choose(seed, help+catchUpFlag+" ", cluster.Spec{SnapshotCount: 5}); !strings.Contains(got+" ", catchUpFlag+"=5 ") {
			t.Errorf("seed %d keeps more entries than there are between snapshots: %s", seed, got)
		}
	}
	if len(seen) < 10 {
		t.Errorf("20 seeds gave only %d different settings", len(seen))
	}
	help += catchUpFlag + " "
	intervals, gated := map[string]bool{}, false
	for seed := uint64(1); seed <= 40; seed++ {
		chosen := choose(seed, help+"--backend-batch-interval --feature-gates CompactHashCheck=true|false", cluster.Spec{})
		_, interval, _ := strings.Cut(chosen, "--backend-batch-interval=")
		intervals[interval], gated = true, gated || strings.Contains(chosen, "--feature-gates=CompactHashCheck=true")
		if !strings.HasPrefix(chosen, choose(seed, help, cluster.Spec{})) || strings.Contains(chosen, "LeaseCheckpoint") {
			t.Errorf("seed %d changes the usual settings, or has a feature that the release lacks: %s", seed, chosen)
		}
	}
	if len(intervals) < 5 || !gated {
		t.Errorf("40 seeds gave %d intervals, and switched a feature: %t", len(intervals), gated)
	}
	got := choose(7, help, cluster.Spec{SnapshotCount: 77, Election: 3 * time.Second, Args: []string{"--pre-vote=false"}})
	if !strings.Contains(got, "--snapshot-count=77") || strings.Count(got, "--snapshot-count") != 1 || !strings.Contains(got, "--election-timeout=3000") || strings.Contains(got, "pre-vote") {
		t.Errorf("the caller's settings: %s", got)
	}
}

// A retention means revisions in one mode and a time in the other, so the two are only ever chosen together.
func TestVaryModes(t *testing.T) {
	b := &binary{help: "--auto-compaction-retention --auto-compaction-mode --log-level "}
	byRevisions := regexp.MustCompile(`^--auto-compaction-mode=revision --auto-compaction-retention=\d+( --log-level=debug)?$`)
	var revisions, verbose int
	for seed := uint64(1); seed <= 200; seed++ {
		free, given := newFlags(nil), newFlags([]string{"--auto-compaction-retention=1h"})
		free.vary(b, cluster.Spec{Vary: seed})
		given.vary(b, cluster.Spec{Vary: seed, From: []string{"private.db"}})
		chosen := strings.Join(free.args, " ")
		if strings.Contains(chosen, "revision") != byRevisions.MatchString(chosen) || len(given.args) > 0 {
			t.Errorf("seed %d chooses %s, and %s beside the caller's retention and data", seed, chosen, given.args)
		}
		revisions, verbose = revisions+strings.Count(chosen, "revision"), verbose+strings.Count(chosen, "debug")
	}
	if revisions == 0 || verbose == 0 || revisions+verbose > 50 {
		t.Errorf("of 200 seeds, %d compact by revisions, and %d log everything", revisions, verbose)
	}
}

func TestHashChecksComeDuringTheRun(t *testing.T) {
	b, switched := &binary{help: "--feature-gates CompactHashCheck= " + hashCheckFlag + " "}, 0
	for seed := uint64(1); seed <= 100; seed++ {
		f := newFlags(nil)
		f.vary(b, cluster.Spec{Vary: seed})
		if chosen := strings.Join(f.args, " "); strings.Contains(chosen, hashCheckGate) {
			if switched++; strings.Count(chosen, hashCheckFlag) != 1 {
				t.Errorf("seed %d chooses %s", seed, chosen)
			}
		}
	}
	if switched == 0 {
		t.Error("no seed turns the check on")
	}
}

// etcd reads from a configuration file what it would have read from the flags.
func TestConfigFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), configName)
	args := []string{"--name=n1", "--data-dir=data", "--heartbeat-interval=30", "--election-timeout=300", "--pre-vote=false", "--force-new-cluster",
		"--auto-compaction-retention=0", "--watch-progress-notify-interval=500ms", "--quota-backend-bytes=-1", "--listen-peer-urls=unix://p:1"}
	if err := os.WriteFile(path, []byte(configOf(args, "30")), 0o644); err != nil {
		t.Fatal(err)
	}
	c, err := embed.ConfigFromFile(path)
	if err != nil {
		t.Fatal(err)
	}
	got := fmt.Sprintln(c.Name, c.Dir, c.TickMs, c.ElectionMs, c.PreVote, c.ForceNewCluster, c.AutoCompactionRetention, c.WatchProgressNotifyInterval,
		c.QuotaBackendBytes, &c.ListenPeerUrls[0], c.EnableGRPCGateway)
	if want := "n1 data 30 300 false true 0 500ms -1 unix://p:1 true\n"; got != want {
		t.Errorf("got %swant %s", got, want)
	}
	if text := configOf(nil, "30"); !strings.Contains(text, `"SnapshotCatchUpEntries": 30`) {
		t.Errorf("the setting of older releases is missing: %s", text)
	}
}
