package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/whitewater-kv/whitewater/tools/searchbench/realbugs"
)

// fix describes the way from the start of a hunt to a confirmed fix. Times are CPU seconds.
type fix struct {
	HuntSeconds float64 `json:"hunt_seconds"` // until a finding had a regression test
	TestSeconds float64 `json:"test_seconds"` // of that test on the unmodified store
	Status      string  `json:"status"`
}

// measureFix continues a hunt until a finding has a regression test, and runs that on the bug's control. The control must have been built.
func (o options) measureFix(ctx context.Context, dir string, bug realbugs.Bug, seed int) (*fix, error) {
	measured := func(f finding) bool { return f.Measured }
	state, err := o.hunt(ctx, dir, bug.Name(), seed, func(s huntState) bool {
		return slices.ContainsFunc(s.Findings, measured) || s.Seconds >= o.fixLimit.Seconds()
	})
	at := slices.IndexFunc(state.Findings, measured)
	if err != nil || at < 0 {
		return &fix{HuntSeconds: state.Seconds, Status: "no test"}, err
	}
	files, _ := fs.Glob(os.DirFS(dir), fmt.Sprintf("hunts/*/%d-*.yaml", state.Findings[at].Number))
	if len(files) != 1 {
		return nil, fmt.Errorf("expected one regression test for finding %d, got %q", state.Findings[at].Number, files)
	}
	control := o.realTargets[bug.Control().Name()]
	cmd := exec.CommandContext(ctx, o.whitewater, "run", filepath.Join(dir, files[0]), "--target", control, "--store", filepath.Join(dir, "fix"), "--output", "json")
	output, exit := cmd.Output()
	var result struct{ Findings []struct{ Status string } }
	if err := json.Unmarshal(output, &result); err != nil || len(result.Findings) != 1 {
		return nil, fmt.Errorf("run %s: %w: %s", files[0], errors.Join(exit, err), output)
	}
	return &fix{state.Seconds, (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds(), result.Findings[0].Status}, nil
}

// describeFixes returns a line for each hunt whose fix was measured.
func describeFixes(seeds []result) (lines []string) {
	for _, r := range seeds {
		if f := r.Fix; f != nil {
			lines = append(lines, fmt.Sprintf("The fix of `%s`: %s after %.0f CPU seconds (%.0f for the hunt, %.0f for the test).\n",
				r.Mistake, f.Status, f.HuntSeconds+f.TestSeconds, f.HuntSeconds, f.TestSeconds))
		}
	}
	return lines
}
