//go:build !whitewater_portable

package simulation

import (
	"bytes"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
	"github.com/whitewater-kv/whitewater/internal/simulation/inside"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
	"github.com/whitewater-kv/whitewater/internal/simulation/simulated"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Two accesses that are seconds apart are listed as a conflict. A hold of the earlier one shows a race, unless something orders them.
func TestDataRacesWithHolds(t *testing.T) {
	server := program{path: buildForTest(t, recipe{folder: ".", pkg: "./testdata/holds", flags: []string{"-gcflags=" + announceAccesses}})}
	new(toolchain).link(&server)
	for _, way := range []string{"locked", "neighbors"} {
		if got := runWithHolds(t, server, way); len(got.conflicts) > 0 || got.race != "" {
			t.Errorf("%s: want neither a conflict nor a race, got %+v", way, got)
		}
	}
	for way, want := range map[string]string{"racy": "data race between main.(*store).add and main.(*store).room", "ordered": ""} {
		first := runWithHolds(t, server, way)
		if len(first.conflicts) != 1 || first.race != "" {
			t.Fatalf("%s: want one conflict and no race, got %+v", way, first)
		}
		c := first.conflicts[0]
		if c.Earlier.Function != "main.(*store).room" || c.Earlier.Skip != 1 || c.Earlier.NearLock || !c.Later.NearLock || !c.Later.Exclusive {
			t.Errorf("%s: got the conflict %+v", way, c)
		}
		const precision = 2 * time.Millisecond
		hold := scenarios.Hold{Access: c.Earlier.Access, Member: c.Member, From: c.Earlier.At - precision, Until: c.Earlier.At + precision, Pause: 3 * time.Second}
		if got := runWithHolds(t, server, way, hold); got.race != want || len(got.warnings) > 0 {
			t.Errorf("%s: got %+v, want the race %q", way, got, want)
		}
		otherMember, tooLate, tooEarly, gone := hold, hold, hold, hold
		otherMember.Member, gone.Line = "n2", 1
		tooLate.From, tooLate.Until, tooEarly.From, tooEarly.Until = hold.Until, 0, 0, hold.From
		if got := runWithHolds(t, server, way, otherMember, tooLate, tooEarly, gone); got.race != "" || len(got.warnings) != 1 {
			t.Errorf("%s: want no race, and a warning about the line that is gone, got %+v", way, got)
		}
	}
}

type heldRun struct {
	conflicts []Conflict
	race      string
	warnings  []string
}

// runWithHolds runs testdata/holds.
func runWithHolds(t *testing.T, server program, way string, holds ...scenarios.Hold) heldRun {
	t.Helper()
	p, root := &prepared{programs: map[string]program{inside.Server: server}}, t.TempDir()
	if err := p.makePlan(&scenarios.Timing{Disturbances: scenarios.Disturbances{Races: true}, Holds: holds}); err != nil {
		t.Fatal(err)
	}
	if err := p.setUp(root); err != nil {
		t.Fatal(err)
	}
	start := conductorStart(1)
	cmd := exec.CommandContext(t.Context(), server.path, way, inside.PlanFile, path.Join(inside.Programs, inside.Server))
	cmd.Dir, cmd.Env, cmd.Stdin = root, simulated.RuntimeEnv, bytes.NewReader(wire.Bytes(&start))
	if said, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, said)
	}
	conflicts, err := p.conflictsIn(root + simulated.TraceFile)
	if err != nil {
		t.Fatal(err)
	}
	log, err := os.ReadFile(filepath.Join(root, "nodes", "n1", "log"))
	if err != nil {
		t.Fatal(err)
	}
	return heldRun{conflicts, lastwords.Of(strings.Split(string(log), "\n")).Signature(), p.warnings}
}
