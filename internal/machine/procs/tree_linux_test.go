//go:build !whitewater_portable

package procs

import (
	"bufio"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/procfs"
)

func TestLimitsAndTotalsCoverTheServer(t *testing.T) {
	for way := range startScripts {
		t.Run(way, func(t *testing.T) {
			p, server := startServer(t, way)
			pid, _, _ := parse(server)
			if pids := p.PIDs(); pids[0] != pid {
				t.Errorf("the server is %d, and not the first of %v", pid, pids)
			}
			status, _ := os.ReadFile(filepath.Join("/proc", strings.Fields(server)[0], "status"))
			if own := numberAfter(status, "RssAnon:") << 10; p.Totals().Memory < own {
				t.Errorf("the tree has %d bytes, and the server alone %d", p.Totals().Memory, own)
			}
			_, before, _ := readLimit(pid, levers.OpenFiles)
			err := p.Limit(levers.OpenFiles)
			if has, limit, _ := readLimit(pid, levers.OpenFiles); err != nil || limit.Cur != has {
				t.Errorf("the server has %d files, and may have %d: %v", has, limit.Cur, err)
			}
			err = p.Lift()
			if _, limit, _ := readLimit(pid, levers.OpenFiles); err != nil || limit != before {
				t.Errorf("its limit was %v, and is %v: %v", before, limit, err)
			}
		})
	}
}

func TestATreeDiesWithTheHarness(t *testing.T) {
	harness := exec.Command(os.Args[0])
	harness.Env = []string{"PROCS_TEST=tree-harness", "PROCS_SCRIPT=" + startScripts["a daemon"], "PATH=" + os.Getenv("PATH")}
	out, outErr := harness.StdoutPipe()
	starting, startingErr := harness.StderrPipe()
	if err := errors.Join(outErr, startingErr, harness.Start()); err != nil {
		t.Fatal(err)
	}
	defer harness.Wait()
	io.Copy(io.Discard, starting)
	pid, _ := bufio.NewReader(out).ReadString('\n')
	start, err := startTime(procfs.Numbers(strings.Fields(pid + " 0"))[0])
	harness.Process.Kill()
	if err != nil {
		t.Fatalf("the harness said %q: %v", pid, err)
	}
	until(t, "the server has ended", func() bool { return !Alive(strings.TrimSpace(pid) + " " + start) })
}

func TestAHeldProcessOnlyRunsAfterItIsPrepared(t *testing.T) {
	log := filepath.Join(t.TempDir(), "log")
	cmd, output, err := Command{Path: "cat", Args: []string{"/proc/self/limits", "/proc/self/status"}, Log: log}.prepare()
	if err != nil {
		t.Fatal(err)
	}
	defer output.Close()
	started := forkHeld(cmd, func(pid int) {
		if !allThreadsIn(pid, "t") {
			t.Error("the process is already running")
		}
		(&tree{mark: 4711}).setMark(pid)
	})
	if !started {
		tier.Lacks(t, "ptrace")
	}
	err = cmd.Wait()
	text, _ := os.ReadFile(log)
	words := strings.Join(strings.Fields(string(text)), " ")
	if err != nil || !strings.Contains(words, "Max file locks 4711 ") || !strings.Contains(words, "TracerPid: 0 ") {
		t.Errorf("the process isn't marked, or is still traced: %v\n%s", err, text)
	}
}

func TestATreeReportsWhyItsRootCannotStart(t *testing.T) {
	program := filepath.Join(t.TempDir(), "missing")
	if _, err := Start(Command{Path: program, Tree: true, Log: os.DevNull}); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("got %v", err)
	}
}

func TestATreeStartsIfPtraceIsFatal(t *testing.T) {
	const confined = "PROCS_CONFINED"
	if os.Getenv(confined) == "" { // a filter can't be removed, so it gets a process of its own
		child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), confined+"=1")
		if out, err := child.CombinedOutput(); err != nil {
			t.Errorf("%v\n%s", err, out)
		}
		return
	}
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}, // the number of the call
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: unix.SYS_PTRACE, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_KILL_PROCESS},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW},
	}
	installed := make(chan error)
	forks() <- func() {
		program := &unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
		err := errors.Join(unix.Setrlimit(unix.RLIMIT_CORE, &unix.Rlimit{}), unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0))
		if _, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, 0, uintptr(unsafe.Pointer(program))); errno != 0 {
			err = errno
		}
		installed <- err
	}
	if err := <-installed; err != nil {
		t.Fatal(err)
	}
	startServer(t, "a shell")
	if !ptraceKills.Load() {
		t.Error("the next start would call ptrace again")
	}
}

func TestUsageCountsTheServerForItsStartScript(t *testing.T) {
	for way := range startScripts {
		p, server := startServer(t, way)
		pid, _, _ := parse(server)
		for _, read := range []func() (Usage, bool){ReadUsage, ReadOwnUsage} {
			if usage, _ := read(); !usage.below(pid, p.PID()) || !slices.Contains(usage.Descendants(os.Getpid()), pid) {
				t.Errorf("a server that is started by %s counts as another program", way)
			}
		}
	}
}
