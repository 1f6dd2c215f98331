package simulation

import (
	"bytes"
	"os/exec"
	"strconv"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster/simulated"
	"github.com/whitewater-kv/whitewater/internal/overlay/wire"
)

// A small heap may grow fivefold between two collections, but a large one may not.
func TestGarbageIsLimited(t *testing.T) {
	program := buildForTest(t, recipe{folder: ".", pkg: "./testdata/garbage"})
	for kept, want := range map[int]int{10: 40, 100: 96, 400: 200} {
		start := conductorStart(1)
		cmd := exec.CommandContext(t.Context(), program, strconv.Itoa(kept))
		cmd.Dir, cmd.Env, cmd.Stdin = t.TempDir(), simulated.RuntimeEnv, bytes.NewReader(wire.Bytes(&start))
		said, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, said)
		}
		const ofRuntime = 8
		if got, err := strconv.Atoi(string(said)); err != nil || got < want || got > want+ofRuntime {
			t.Errorf("with %d MiB in use, the heap may grow by %s MiB, want about %d", kept, said, want)
		}
	}
}
