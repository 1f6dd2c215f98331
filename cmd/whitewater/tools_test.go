package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
)

// The comparison with etcd's benchmark runs through, here with a stand-in for that program, and fails loudly if one of the
// two does.
func TestCompareBenchmark(t *testing.T) {
	tier.Slow(t, "it builds the program")
	run := func(benchmark string) (string, error) {
		program := filepath.Join(t.TempDir(), "benchmark")
		if err := os.WriteFile(program, []byte("#!/bin/sh\n"+benchmark+"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
		cmd := compareBenchmark()
		cmd.Env = append(os.Environ(), "PEERS=etcd", "BENCHMARK="+program, "ROUNDS=1", "TOTAL=300", "NODES=1")
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	if out, err := run("echo Requests/sec: 1000"); err != nil || len(regexp.MustCompile(`(?m)^\| (puts|reads|serializable-reads) \| 1 \| 1000 \| [1-9]`).FindAllString(out, -1)) != 3 {
		t.Errorf("%v:\n%s", err, out)
	}
	if out, err := run("echo no such flag >&2; exit 3"); err == nil || !regexp.MustCompile(`exit 3 of: .*\n[^|]*no such flag`).MatchString(out) {
		t.Errorf("%v:\n%s", err, out)
	}
}

// A peer that can't be measured is reported before anything is built.
func TestCompareBenchmarkNamesAMissingPeer(t *testing.T) {
	path := t.TempDir()
	for _, name := range []string{"dirname", "head", "tr"} {
		program, err := exec.LookPath(name)
		if err == nil {
			err = os.Symlink(program, filepath.Join(path, name))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for peer, want := range map[string]string{
		"redis-benchmark": "needs redis-server .* leave redis-benchmark out of PEERS",
		"ab":              "unknown peer ab; allowed in PEERS: etcd, ",
	} {
		cmd := compareBenchmark()
		cmd.Env = []string{"PATH=" + path, "PEERS=" + peer}
		if out, err := cmd.CombinedOutput(); err == nil || !regexp.MustCompile(want).Match(out) {
			t.Errorf("%s: %v:\n%s", peer, err, out)
		}
	}
}

func compareBenchmark() *exec.Cmd {
	gocommand.AvoidTestCache() // the script may have changed, and it builds the program
	return exec.Command("bash", "../../tools/compare-benchmark.sh")
}
