//go:build !whitewater_portable

package calibration_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
)

// This file runs one real store with and without something that isn't the store's doing. A claim whose truth that can't change may be
// inconclusive in either run, but neither may get the wrong verdict. So no pair has both PASS and CLAIM MISSED.

// pair is a claim, and two runs that differ in one thing.
type pair struct {
	claim string
	holds bool
	// run carries out one side. It has the thing in question if with is true.
	run func(t *testing.T, s *side, with bool)
}

var pairs = map[string]pair{
	"a checkpoint during an outage": {"availability >= 90%", false, func(t *testing.T, s *side, with bool) {
		s.launchRedis(t, `test -e "$0/started" && sleep 6; touch "$0/started"; exec redis-server "$@"`)
		s.storm(t, "{t: 2s, do: kill, target: n1, for: 100ms, storm: true}", only(with, "{t: 2.1s, do: checkpoint, for: 100ms, storm: true}"))
	}},
	"a checkpoint in a healthy store": {"unavailable.max < 3s", true, func(t *testing.T, s *side, with bool) {
		s.launchRedis(t, `exec redis-server "$@"`)
		s.storm(t, "{t: 1s, do: pause, target: n1, for: 200ms, storm: true}", only(with, "{t: 3s, do: checkpoint, for: 5s, storm: true}"))
	}},
	"clients that fail over": {"availability{n2} >= 80%", false, func(t *testing.T, s *side, with bool) {
		s.whitewater(t, "run calm --rate 60/s --duration 10s --fault kill:n2@1s+7s "+only(with, "--failover"))
	}},
	"more clients": {"read.p90 < 300ms", true, func(t *testing.T, s *side, with bool) {
		s.during = func(int) { s.redis("client pause 3000 write") }
		s.benchRedis(t, "ycsb-a --rate 200/s "+only(with, "--clients 700..2000"))
	}},
	"slow writes": {"read.p90 < 300ms", true, func(t *testing.T, s *side, with bool) {
		if with {
			s.during = func(int) { s.redis("client pause 3000 write") }
		}
		s.benchRedis(t, "ycsb-a --rate 200/s --clients 20")
	}},
	"a pause of Whitewater": {"read.max < 1s", true, func(t *testing.T, s *side, with bool) {
		if with {
			s.during = func(pid int) { suspend(pid, 1500*time.Millisecond) }
		}
		s.benchRedis(t, "bench-reads --rate 0 --clients 1")
	}},
	"a CPU quota for Whitewater": {"read.rate >= 500/s", true, func(t *testing.T, s *side, with bool) {
		if with {
			s.during = func(pid int) { throttle(pid, s.ended) }
		}
		s.benchRedis(t, "bench-reads --rate 0 --clients 1")
	}},
	"idle neighbors": {"unavailable.max < 1s", false, func(t *testing.T, s *side, with bool) {
		for i := 0; with && i < runtime.NumCPU(); i++ {
			background(t, tier.NeedsProgram(t, "chrt"), "--idle", "0", "timeout", "30", "sh", "-c", "while :; do :; done")
		}
		s.during = func(int) { s.redis("client pause 4000 all") }
		s.benchRedis(t, "bench-reads --rate 20/s")
	}},
	"a start script that detaches the server": {"read.p50 < 300ms", true, func(t *testing.T, s *side, with bool) {
		script := `exec redis-server "$@"`
		if with {
			script = `(redis-server "$@" &); exec sleep 600`
		}
		s.launchRedis(t, script)
		s.whitewater(t, "bench bench-reads --target target.yaml --key-space-size 20 --rate 200/s --duration 10s")
	}},
}

func TestPairs(t *testing.T) {
	tier.Slow(t, "it runs real stores")
	tier.NeedsProgram(t, "redis-server")
	program := filepath.Join(t.TempDir(), "whitewater")
	if out, err := gocommand.New(t.Context(), "build", "-ldflags=-w", "-o", program, "../../../cmd/whitewater").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for name, p := range pairs {
		wrong := "met"
		if p.holds {
			wrong = "missed"
		}
		for variant, with := range map[string]bool{"with": true, "without": false} {
			t.Run(variant+" "+name, func(t *testing.T) {
				t.Parallel()
				s := &side{program: program, dir: t.TempDir(), claim: p.claim, ended: make(chan struct{})}
				p.run(t, s, with)
				result, why := s.verdict(t)
				t.Logf("%s is %s: %s", p.claim, result, why)
				if result == wrong {
					t.Errorf("that is the wrong verdict:\n%s", &s.output)
				}
			})
		}
	}
}

// side is one run of a pair.
type side struct {
	program, dir, claim string
	port                string        // of a Redis that is already running
	during              func(pid int) // is called with Whitewater's process once that Redis gets its load
	ended               chan struct{} // is closed when Whitewater has ended
	output              bytes.Buffer
}

func only(wanted bool, text string) string {
	if wanted {
		return text
	}
	return ""
}

func (s *side) write(t *testing.T, name, text string) {
	if err := os.WriteFile(filepath.Join(s.dir, name), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// launchRedis writes a target file whose member is started by a shell script. That gets the data directory, and the server's arguments.
func (s *side) launchRedis(t *testing.T, script string) {
	s.write(t, "target.yaml", fmt.Sprintf(`version: 1
nodes: 1
api: redis
election-timeout: 1s
command: [sh, -c, %q, "{data}", --bind, "{host}", --port, "{port}", --protected-mode, "no", --dir, "{data}", --appendonly, "yes", --save, ""]
`, script))
}

func (s *side) storm(t *testing.T, fault, checkpoint string) {
	steps := strings.TrimSuffix(fault+", "+checkpoint, ", ")
	s.write(t, "storm.yaml", fmt.Sprintf("version: 1\nload: {rate: 30/s, duration: 12s}\nfaults: {at: [%s]}\n", steps))
	s.whitewater(t, "run storm.yaml --target target.yaml")
}

// benchRedis starts a Redis, and measures it as a store that is already running.
func (s *side) benchRedis(t *testing.T, arguments string) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	_, s.port, _ = net.SplitHostPort(listener.Addr().String())
	listener.Close()
	background(t, "redis-server", "--bind", "127.0.0.1", "--port", s.port, "--save", "", "--dir", s.dir)
	for deadline := time.Now().Add(time.Minute); !strings.Contains(s.redis("ping"), "PONG"); <-time.After(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("Redis didn't start")
		}
	}
	s.write(t, "target.yaml", "version: 1\napi: redis\ndelete: DEL {key}\n")
	s.whitewater(t, "bench "+arguments+" --key-space-size 20 --duration 10s --target target.yaml --allow-writes --endpoints 127.0.0.1:"+s.port)
}

func (s *side) redis(command string) string {
	out, _ := exec.Command("redis-cli", strings.Fields("-h 127.0.0.1 -p "+s.port+" "+command)...).Output() // callers look at the response
	return string(out)
}

// awaitLoad reports whether Redis has got more reads than the preparation of a run sends, before Whitewater has ended.
func (s *side) awaitLoad() bool {
	for {
		_, counter, _ := strings.Cut(s.redis("info commandstats"), "cmdstat_get:calls=")
		var reads int
		if _, err := fmt.Sscanf(counter, "%d", &reads); err == nil && reads > 60 {
			return true
		}
		select {
		case <-s.ended:
			return false
		case <-time.After(50 * time.Millisecond):
		}
	}
}

func (s *side) whitewater(t *testing.T, arguments string) {
	cmd := exec.CommandContext(t.Context(), s.program, append(strings.Fields(arguments), "--warmup", "0s", "--quiet", "--claim", s.claim)...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = s.dir, &s.output, &s.output
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	var disturbing sync.WaitGroup
	if s.during != nil {
		disturbing.Go(func() {
			if !s.awaitLoad() {
				t.Error("Redis got no load")
				return
			}
			s.during(cmd.Process.Pid)
		})
	}
	_ = cmd.Wait() // verdict.json has the result
	close(s.ended)
	disturbing.Wait()
}

// verdict returns the claim's result. It requires a measurement, so that a broken run can't pass for an inconclusive one.
func (s *side) verdict(t *testing.T) (result, why string) {
	var document struct {
		Claims []struct {
			Result, Detail string
			Value          *float64
		}
	}
	data, err := os.ReadFile(filepath.Join(s.dir, "runs", "latest", "verdict.json"))
	if err == nil {
		err = json.Unmarshal(data, &document)
	}
	if err != nil || len(document.Claims) != 1 || document.Claims[0].Value == nil {
		t.Fatalf("the claim wasn't measured (%v):\n%s", err, &s.output)
	}
	return document.Claims[0].Result, document.Claims[0].Detail
}

// background runs a command, with all that it starts, until the test ends.
func background(t *testing.T, name string, arguments ...string) {
	cmd := exec.Command(name, arguments...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // it may have ended
		_ = cmd.Wait()
	})
}

func suspend(pid int, length time.Duration) {
	_ = syscall.Kill(pid, syscall.SIGSTOP) // it may have ended
	<-time.After(length)
	_ = syscall.Kill(pid, syscall.SIGCONT)
}

// throttle lets a process run for about 1 % of the next ten seconds, as a cgroup's CPU quota would. Unlike that, it needs no privileges.
func throttle(pid int, ended <-chan struct{}) {
	for range 100 {
		suspend(pid, 95*time.Millisecond)
		select {
		case <-ended:
			return
		case <-time.After(time.Millisecond):
		}
	}
}
