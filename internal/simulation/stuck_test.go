package simulation

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/records/problems"
)

// The error about a loop that never sleeps names the member and the line, and not the goroutines that wait.
func TestStuckNamesTheLoop(t *testing.T) {
	const log = `serving
SIGQUIT: quit
PC=0x48e5c1 m=0 sigcode=0

goroutine 1 gp=0xc000002380 m=nil [IO wait]:
main.main()
	example.com/kv/main.go:20 +0x1d

goroutine 7 gp=0xc000003180 m=0 mp=0x9a0 [running]:
aeshashbody()
	runtime/asm_amd64.s:1349
sync.(*Mutex).Lock(...)
	sync/mutex.go:46
example.com/kv/raft.(*Server).loop(0xc0000a0000)
	example.com/kv/raft/server.go:88 +0x2a
`
	path := filepath.Join(t.TempDir(), "member.log")
	if err := os.WriteFile(path, []byte(log), 0o644); err != nil {
		t.Fatal(err)
	}
	for want, s := range map[string]suspect{
		"simulate n2: it ran on the CPU for 1m0s while less than a simulated second passed, in raft.(*Server).loop (server.go:88)": {"n2", path, time.Minute},
		"simulate n3: it ran on the CPU for 1m0s while less than a simulated second passed":                                        {"n3", path + ".gone", time.Minute},
		"is waiting for something outside of the simulation":                                                                       {},
	} {
		if err := s.stuck(70 * time.Second); !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		} else if isLimit := errors.As(err, new(problems.SimulatorLimit)); isLimit != (s.name != "") {
			t.Errorf("%v: a limit of the simulator = %v", err, isLimit)
		}
	}
}
