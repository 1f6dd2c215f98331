package main

import (
	"fmt"
	"net"
	"os/exec"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/platform"
	"github.com/whitewater-kv/whitewater/internal/machine/probes"
	"github.com/whitewater-kv/whitewater/reports"
)

// wrappedRedis is a target file for a durable Redis that the script start.sh starts.
const wrappedRedis = `version: 1
nodes: 1
command: [sh, '{here}/start.sh', redis-server, --bind, '{host}', --port, '{port}', --protected-mode, 'no', --dir, '{data}',
  --appendonly, 'yes', --appendfsync, always, --save, '']
api: redis
`

// runWrapped runs that store with further flags, and returns the exit code and the output.
func runWrapped(t *testing.T, script string, flags ...string) (int, string) {
	tier.Slow(t, "it runs a real server under faults")
	tier.NeedsProgram(t, "redis-server")
	dir := t.TempDir()
	fileWith(t, dir, "start.sh", script)
	args := []string{"run", "testdata/patient.yaml", "--quiet", "--target", fileWith(t, dir, "target.yaml", wrappedRedis), "--store", dir,
		"--nemesis=none", "--mix=read=1,write=1", "--rate=100/s", "--duration=14s"}
	args = append(args, flags...)
	out, err := exec.Command("whitewater", args...).CombinedOutput() // TestMain provides it
	if exit, failed := err.(*exec.ExitError); failed {
		return exit.ExitCode(), string(out)
	}
	must(err)
	return reports.ExitPass, string(out)
}

// verdictBehind returns the exit code for a healthy server behind a wrapper. Outside Linux, a shell hides whether its server has crashed.
func verdictBehind(way string) int {
	if !platform.Linux && (way == "a shell" || way == "a supervisor") {
		return reports.ExitUnknown
	}
	return reports.ExitPass
}

// A run only passes if each fault has taken effect: the server's own date has changed, and it has answered nothing while it was down.
func TestProcessFaultsReachAWrappedServer(t *testing.T) {
	t.Parallel()
	faults := strings.Fields("--fault=pause@1s+1s --fault=kill@3s+500ms --fault=stop@5s+500ms --fault=duty@7s+1s --fault=restart@9s+500ms")
	if platform.Linux {
		faults = append(faults, "--fault=date:n1:ahead=90s@11s+1s")
	}
	for way, c := range map[string]struct{ needs, script string }{
		"exec":            {"sh", `exec "$@"`},
		"a shell":         {"sh", `"$@" & wait`},
		"an init process": {"dumb-init", `exec dumb-init "$@"`},
		"a new session":   {"setsid", `exec setsid --fork --wait "$@"`},
		"a supervisor":    {"setsid", `while :; do setsid --wait "$@"; sleep 1; done`},
	} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			tier.NeedsProgram(t, c.needs)
			if code, out := runWrapped(t, c.script, faults...); code != verdictBehind(way) {
				t.Errorf("exit code %d:\n%s", code, out)
			}
		})
	}
}

// This Redis only saves its data when it gets SIGTERM. Its wrapper ends long before that is done.
func TestAGracefulStopWaitsForAWrappedServer(t *testing.T) {
	t.Parallel()
	const server = `"$@" --appendonly no --save 3600 1`
	for way, c := range map[string]struct{ needs, script string }{
		"a shell":                     {"sh", server + "; true"},
		"a new session":               {"setsid", "setsid --wait " + server + "; true"},
		"an init process and a shell": {"dumb-init", `exec dumb-init sh -c '` + server + `; true' sh "$@"`},
	} {
		for _, simulated := range []bool{false, true} {
			t.Run(fmt.Sprint(way, ", simulated=", simulated), func(t *testing.T) {
				t.Parallel()
				tier.NeedsProgram(t, c.needs)
				if simulated {
					simulates(t)
					tier.Needs(t, "user namespaces and ptrace", probes.Tracing())
				}
				code, out := runWrapped(t, c.script, "--fault=stop@1s+500ms", "--duration=3s", fmt.Sprint("--simulate=", simulated))
				if !platform.Linux && way == "a new session" {
					way = "a shell" // which waits for setsid
				}
				if code != verdictBehind(way) {
					t.Errorf("exit code %d:\n%s", code, out)
				}
			})
		}
	}
}

// Redis has no handler for SIGTRAP, so it dies without a word. The loop starts it again, and no write is lost.
func TestACrashBehindASupervisorIsAViolation(t *testing.T) {
	t.Parallel()
	if !platform.Linux {
		tier.Lacks(t, "Linux, to see how a server behind a script exits")
	}
	const script = `ulimit -c 0; "$@" & until [ -e crash ]; do sleep 0.1; done; kill -TRAP $!; wait; while :; do "$@"; done`
	for _, simulated := range []bool{false, true} {
		t.Run(fmt.Sprint("simulated=", simulated), func(t *testing.T) {
			t.Parallel()
			if simulated {
				simulates(t)
				tier.Needs(t, "user namespaces and ptrace", probes.Tracing())
			}
			const afterWrites = `(until grep -qrs SET data; do sleep 0.1; done; sleep 1; : >crash) & `
			code, out := runWrapped(t, afterWrites+script, "--duration=4s", fmt.Sprint("--simulate=", simulated))
			if code != reports.ExitViolation || !strings.Contains(out, "Member crashed") {
				t.Errorf("exit code %d:\n%s", code, out)
			}
		})
	}
}

// As with docker run, the command only asks another process to start the server. No signal reaches that, and the store isn't to blame.
func TestAFaultThatMissesTheServerHasNoEffect(t *testing.T) {
	t.Parallel()
	tier.NeedsProgram(t, "bash")
	for _, fault := range []string{"pause", "kill"} {
		t.Run(fault, func(t *testing.T) {
			t.Parallel()
			_, port, _ := net.SplitHostPort(serveLikeADaemon(t))
			script := `exec bash -c 'exec 3<>/dev/tcp/127.0.0.1/` + port + `; printf "%s\n" "$@" END >&3; cat <&3; exit 1' bash "$@"`
			code, out := runWrapped(t, script, "--fault="+fault+"@2s+3s")
			if code != reports.ExitUnknown || !strings.Contains(strings.Join(strings.Fields(out), " "), "n1 answered a request that was sent during the fault") {
				t.Errorf("exit code %d:\n%s", code, out)
			}
		})
	}
}

// serveLikeADaemon runs the command that it gets on each connection, and sends back its output. The commands end with the test.
func serveLikeADaemon(t *testing.T) (address string) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(err)
	t.Cleanup(func() { listener.Close() })
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			go func() {
				defer conn.Close()
				var text []byte
				for buffer := make([]byte, 4096); !strings.HasSuffix(string(text), "\nEND\n"); {
					n, err := conn.Read(buffer)
					if text = append(text, buffer[:n]...); err != nil {
						return
					}
				}
				words := strings.Split(strings.TrimSuffix(string(text), "\nEND\n"), "\n")
				out, _ := exec.CommandContext(t.Context(), words[0], words[1:]...).CombinedOutput()
				_, _ = conn.Write(out) // the command may have been killed
			}()
		}
	}()
	return listener.Addr().String()
}
