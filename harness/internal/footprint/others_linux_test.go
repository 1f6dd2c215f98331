//go:build !whitewater_portable

package footprint

import (
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/platform"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/reporting/around"
)

// busyLoop ends by itself, even if the test is killed.
const busyLoop = "while [ $SECONDS -lt 60 ]; do :; done"

// startOtherProgram starts a busy loop that isn't a descendant of this process.
func startOtherProgram(t *testing.T) {
	output, err := exec.Command("bash", "-c", "("+busyLoop+") >/dev/null 2>&1 & echo $!").Output()
	pid, _ := strconv.Atoi(strings.TrimSpace(string(output)))
	if err != nil || pid <= 0 {
		t.Fatalf("start a busy loop: %q, %v", output, err)
	}
	t.Cleanup(func() { _ = syscall.Kill(pid, syscall.SIGKILL) })
}

// A member that always has work loses whatever time it doesn't run. The measured delay must agree with that, however busy the machine is.
func TestDelayAgreesWithTheKernel(t *testing.T) {
	tier.Slow(t, "it keeps all CPUs busy")
	tier.NeedsProgram(t, "bash")
	_, err := platform.ReadProc("self/schedstat")
	tier.Needs(t, "scheduler statistics", err)
	for range 3 * runtime.NumCPU() {
		startOtherProgram(t)
	}
	began := time.Now()
	now := func() time.Duration { return time.Since(began) }
	o := &others{dir: t.TempDir()}
	endLoad := o.start(now)
	member := exec.Command("bash", "-c", busyLoop)
	if err := member.Start(); err != nil {
		t.Fatal(err)
	}
	_ = sleep.For(t.Context(), 3*sampleEvery)
	endLoad()
	var f around.Fidelity
	o.finish(&f)
	_ = member.Process.Kill()
	lasted := now()
	_ = member.Wait()

	d := f.Delays.During(0, lasted)
	lost := 1 - (member.ProcessState.UserTime()+member.ProcessState.SystemTime()).Seconds()/lasted.Seconds()
	// The member shares the blame for its waits with the other programs, of which there are at least three times as many.
	if measured := d.Share(d.Member); measured < .6*lost || measured > lost+d.Share(d.Stalled)+.1 {
		t.Errorf("the member lost %.2f of its time, and %.2f was measured: %+v", lost, measured, d)
	}
}
