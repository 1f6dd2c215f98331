package main

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/stores/drivers"
)

// These environment variables change the whitewater that tests call.
const (
	// clockFile names a file that carries virtual time from one call to the next. A run of memkv then takes no longer than its
	// computing, and its result doesn't depend on the speed of the machine. Real servers and signals need real time.
	clockFile = "TEST_CLOCK_FILE"
	// noLaunch makes the launch of any built-in store fail with errLaunched.
	noLaunch = "TEST_NO_LAUNCH"
)

var errLaunched = errors.New("the command got as far as its launch")

// testedMain is main, as the variables above change it.
func testedMain() {
	if os.Getenv(noLaunch) != "" {
		for i := range drivers.All {
			drivers.All[i].Launch = func(context.Context, cluster.Spec) (*cluster.Cluster, error) { return nil, errLaunched }
		}
	}
	clock := os.Getenv(clockFile)
	if clock == "" {
		main()
		return
	}
	args, began := os.Args[1:], time.Now()
	if text, err := os.ReadFile(clock); err == nil && began.UnmarshalText(text) != nil {
		panic("the clock's file is damaged: " + clock)
	}
	// The goroutines behind signals never end, so they must start outside virtual time.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	call := func(t *testing.T) {
		time.Sleep(time.Until(began) + time.Second) // runs are ordered by the second in which they began
		code := execute(args, app{out: os.Stdout, err: os.Stderr, getenv: os.Getenv, environ: os.Environ()})
		if err := os.WriteFile(clock, []byte(time.Now().Format(time.RFC3339)), 0o644); err != nil {
			t.Fatal(err)
		}
		os.Exit(code)
	}
	os.Args = os.Args[:1] // only a test can have virtual time, and package testing would read the flags
	all := func(_, _ string) (bool, error) { return true, nil }
	testing.Main(all, []testing.InternalTest{{Name: "whitewater", F: func(t *testing.T) { synctest.Test(t, call) }}}, nil, nil)
}

// inVirtualTime returns the variable that gives the commands of a directory virtual time.
func inVirtualTime(dir string) string { return clockFile + "=" + filepath.Join(dir, ".clock") }

// setClock chooses the time in which the following commands of a story run: clock virtual, or clock real.
func setClock(ts *testscript.TestScript, neg bool, args []string) {
	switch {
	case !neg && len(args) == 1 && args[0] == "virtual":
		ts.Setenv(clockFile, ts.MkAbs(".clock"))
	case !neg && len(args) == 1 && args[0] == "real":
		ts.Setenv(clockFile, "")
	default:
		ts.Fatalf("usage: clock virtual|real")
	}
}
