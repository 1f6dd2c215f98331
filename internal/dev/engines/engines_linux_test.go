//go:build !whitewater_portable

package engines

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/probes"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// modes are the ways in which a server can run.
var modes = []struct {
	name, flags string
	needs       func() error
	// How many storms an engine gets in the slow tier, and in a soak test. Only traced ones don't depend on the machine's speed.
	storms, soakStorms int
}{
	{"native", "--nemesis kill,pause", func() error { return nil }, 0, 10},
	{"fuse", "", probes.Disks, 0, 30},
	{"traced", "--simulate", probes.Tracing, 2, 60},
}

// eachServer runs a test for each server, with the target file of a setting. Only a soak test has the runtimes.
func eachServer(t *testing.T, setting string, test func(t *testing.T, s server, target string)) {
	t.Parallel()
	tier.Slow(t, "it runs real servers under faults")
	for _, s := range servers {
		if !s.isRuntime || tier.Soaking() {
			t.Run(s.name, func(t *testing.T) {
				t.Parallel()
				test(t, s, s.targetFile(t, setting))
			})
		}
	}
}

// A durable setting never gets a violation, and 98 % of its storms reach a verdict.
func TestDurableSettingsPass(t *testing.T) {
	eachServer(t, "durable", func(t *testing.T, s server, target string) {
		var runs, undecided atomic.Int64
		t.Cleanup(func() {
			t.Logf("%d storms, %d without a verdict", runs.Load(), undecided.Load())
			if 50*undecided.Load() > runs.Load() {
				t.Error("too many storms have no verdict")
			}
		})
		for _, mode := range modes {
			storms := tier.Rounds(t, mode.storms, mode.soakStorms)
			if s.isRuntime { // it takes much longer to start
				storms /= 5
			}
			for seed := 1; seed <= storms; seed++ {
				t.Run(fmt.Sprint(mode.name, "-", seed), func(t *testing.T) {
					t.Parallel()
					tier.Needs(t, "support for the mode "+mode.name, mode.needs())
					code, out := whitewater(t, t.TempDir(), target, fmt.Sprint("run storm --duration 12s --seed ", seed, " ", mode.flags))
					runs.Add(1)
					switch code {
					case summary.ExitPass:
					case summary.ExitUnknown, summary.ExitEnvironment:
						undecided.Add(1)
						t.Log(out)
					default:
						t.Errorf("exit code %d:\n%s", code, out)
					}
				})
			}
		}
	})
}

// A weak setting loses an acknowledged write in a power failure, on both kinds of simulated disks. A soak test also hunts for that.
func TestWeakSettingsLoseWrites(t *testing.T) {
	eachServer(t, "weak", func(t *testing.T, _ server, target string) {
		for _, mode := range modes[1:] {
			t.Run(mode.name, func(t *testing.T) {
				tier.Needs(t, "support for the mode "+mode.name, mode.needs())
				const storms = "run storm --duration 6s --nemesis power-loss --checks linearizable,durable --seed 1 --repeat 20 --until-fail "
				if code, out := whitewater(t, t.TempDir(), target, storms+mode.flags); code != summary.ExitViolation {
					t.Errorf("exit code %d:\n%s", code, out)
				}
			})
		}
		if tier.Soaking() {
			t.Run("hunt", func(t *testing.T) { hunt(t, target) })
		}
	})
}

// hunt requires that a default hunt finds a bug, and logs how much CPU time that has taken.
func hunt(t *testing.T, target string) {
	dir := t.TempDir()
	code, out := whitewater(t, dir, target, "hunt --seed 1 --until-fail --runs 40")
	paths, _ := filepath.Glob(dir + "/hunts/*/hunt.json") // the pattern is valid
	if code != summary.ExitViolation || len(paths) == 0 {
		t.Fatalf("exit code %d, and the hunts %q:\n%s", code, paths, out)
	}
	var stored struct {
		Simulated bool
		Findings  []struct {
			Title      string
			Run        int     `json:"found_in"`
			CPUSeconds float64 `json:"found_after"`
		}
	}
	text, err := os.ReadFile(paths[len(paths)-1])
	if err != nil || json.Unmarshal(text, &stored) != nil {
		t.Fatalf("%v: %s", err, text)
	}
	t.Logf("%+v", stored)
}
