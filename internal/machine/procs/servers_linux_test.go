//go:build !whitewater_portable

package procs

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// wrapped is a script that starts servers with "serve STEPS".
type wrapped struct {
	*Process
	t   *testing.T
	dir string
}

func startWrapped(t *testing.T, script string) wrapped {
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	free.Close()
	port, dir := free.Addr().(*net.TCPAddr).Port, t.TempDir()
	self, _ := os.Executable()
	p, err := Start(Command{
		Name: "n1", Path: "/bin/sh", Args: []string{"-c", `ulimit -c 0; serve() { PROCS_STEPS="$*" "$0"; }; ` + script, self}, Dir: dir,
		Env: []string{fmt.Sprint("PROCS_PORT=", port), "PATH=" + os.Getenv("PATH")}, Log: filepath.Join(dir, "log"), Tree: true, Ports: []int{port},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.Kill(context.Background()) })
	return wrapped{p, t, dir}
}

// awaitLine returns when the log has a line, and the watch has looked at the processes since.
func (w wrapped) awaitLine(line string) {
	until(w.t, "it says "+line, func() bool { return slices.Contains(w.Tail(5), line) })
	w.Servers()
}

func (w wrapped) create(name string) {
	if err := os.WriteFile(filepath.Join(w.dir, name), nil, 0o600); err != nil {
		w.t.Fatal(err)
	}
}

func (w wrapped) statuses() string {
	var all []string
	for _, exit := range w.Servers().Exits {
		all = append(all, exit.Status)
	}
	return strings.Join(all, ", ")
}

// withoutPidfds stands for a kernel before 6.15.
func withoutPidfds(t *testing.T) {
	usual := pidfdsKeepStatus
	pidfdsKeepStatus = func() bool { return false }
	t.Cleanup(func() { pidfdsKeepStatus = usual })
}

func TestServersThatEndBehindAScript(t *testing.T) {
	if !pidfdsKeepStatus() {
		tier.Lacks(t, "Linux 6.15, for the status of a process that another one has reaped")
	}
	const next = "; serve listen say=next SIGTERM"
	for _, c := range []struct{ about, script, want string }{
		{"a crash", "serve listen say=up await=go die=BUS" + next, "signal: bus error"},
		{"a clean exit", "serve listen say=up await=go" + next, "exit status 0"},
		{"a crash before it listens", "serve say=up await=go abort" + next, "signal: aborted"},
		{"a helper's crash", `sh -c 'echo up; until [ -e go ]; do sleep 0.01; done; kill -SEGV $$'` + next, ""},
		{"a daemon", "serve listen fork=SIGTERM say=up await=go; echo next; sleep 600", ""},
	} {
		t.Run(c.about, func(t *testing.T) {
			w := startWrapped(t, c.script)
			w.awaitLine("up")
			w.create("go")
			w.awaitLine("next")
			if err := w.Stop(bounded(t)); err != nil || w.State() != "stopped" || w.statuses() != c.want || w.Servers().Unseen != "" {
				t.Errorf("it is %s, with %+v, want %q: %v", w.State(), w.Servers(), c.want, err)
			}
		})
	}
}

// The server doesn't reap its workers, so this needs no pidfd.
func TestOnlyTheCrashOfAWorkerCounts(t *testing.T) {
	w := startWrapped(t, "serve listen fork=await=go fork=await=go,die=KILL fork=await=go,die=SEGV say=up SIGTERM; exit")
	w.awaitLine("up")
	w.create("go")
	until(t, "a worker has crashed", func() bool { return w.statuses() != "" })
	if err := w.Stop(bounded(t)); err != nil || w.statuses() != "signal: segmentation fault" {
		t.Errorf("%+v: %v", w.Servers(), err)
	}
}

func TestAnExitIsSeenEvenIfItsStatusIsNot(t *testing.T) {
	withoutPidfds(t)
	w := startWrapped(t, "serve listen say=up await=go die=SEGV; serve listen say=next SIGTERM")
	w.awaitLine("up")
	w.create("go")
	w.awaitLine("next")
	if got := w.statuses(); got != UnknownStatus && got != "signal: segmentation fault" { // the watch may have met the zombie
		t.Errorf("got %q", got)
	}
}

func TestAScriptCannotHideACrashInAStop(t *testing.T) {
	for _, c := range []struct{ last, want string }{{"", "stopped: exit status 0"}, {"die=BUS", "exited: signal: bus error"}} {
		for _, traced := range []bool{false, true} {
			t.Run(fmt.Sprint(c.want, ", traced=", traced), func(t *testing.T) {
				if traced {
					withoutPidfds(t)
				}
				w := startWrapped(t, `trap : TERM; PROCS_STEPS="listen say=up SIGTERM close say=closed await=go `+c.last+`" "$0" & wait; wait; exit 0`)
				if !pidfdsKeepStatus() && !ptraceWorks.Load() {
					tier.Lacks(t, "ptrace")
				}
				w.awaitLine("up")
				stopped := make(chan error)
				go func() { stopped <- w.Stop(bounded(t)) }()
				w.awaitLine("closed")
				w.create("go")
				err := <-stopped
				if exit, _ := w.Exit(); err != nil || w.State()+": "+exit.Status != c.want || w.statuses() != "" || w.Servers().Unseen != "" {
					t.Errorf("it is %s, with %s and %+v: %v", w.State(), exit.Status, w.Servers(), err)
				}
			})
		}
	}
}

func TestATracedShutdownCanBePausedAndKilled(t *testing.T) {
	withoutPidfds(t)
	w := startWrapped(t, `trap : TERM; PROCS_STEPS="listen say=up SIGTERM say=leaving await=never" "$0" & wait; wait`)
	w.awaitLine("up")
	go w.Stop(t.Context())
	w.awaitLine("leaving")
	for _, step := range []func(context.Context) error{w.Pause, w.Resume, w.Pause, w.Kill} {
		if err := step(bounded(t)); err != nil {
			t.Fatal(err)
		}
	}
	if w.State() != "killed" || w.statuses() != "" {
		t.Errorf("it is %s, with %+v", w.State(), w.Servers())
	}
}

func TestAStopEndsIfItsTracerLosesTheServer(t *testing.T) {
	withoutPidfds(t)
	w := startWrapped(t, `trap : TERM; PROCS_STEPS="listen say=up SIGTERM exec-in-thread" "$0" & wait; wait`)
	w.awaitLine("up")
	if err := w.Stop(bounded(t)); err != nil || w.State() != "stopped" {
		t.Errorf("it is %s, with %+v: %v", w.State(), w.Servers(), err)
	}
}

func TestAWrapperAndItsServerAreOneExit(t *testing.T) {
	w := startWrapped(t, "serve listen say=up await=go die=SEGV; exit 0")
	w.awaitLine("up")
	w.create("go")
	<-w.Done()
	exit, _ := w.Exit()
	if exit.Asked || pidfdsKeepStatus() && exit.Status+w.statuses() != "signal: segmentation fault" && w.statuses() != "signal: segmentation fault" {
		t.Errorf("%+v, with %+v", exit, w.Servers())
	}
}

func TestAServerThatNeverListensIsUnidentified(t *testing.T) {
	for script, want := range map[string]bool{"serve say=up SIGTERM; exit": true, "serve listen say=up SIGTERM; exit": false, `PROCS_STEPS="say=up SIGTERM" exec "$0"`: false} {
		w := startWrapped(t, script)
		if w.awaitLine("up"); w.Servers().Unidentified != want {
			t.Errorf("%s: %+v", script, w.Servers())
		}
	}
}
