package releases

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/cache"
	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// build compiles one program in a scratch module and moves it into the cache when it is complete.
func (c Cache) build(ctx context.Context, v Version, p Program, say func(string)) error {
	if _, _, err := v.source(p); err != nil {
		return err
	}
	step := func(what string) (done func()) {
		if say == nil {
			return func() {}
		}
		return Announce(say, fmt.Sprintf("%s %s: ", p, v), what)
	}
	return cache.Add(c.Dir, c.Path(v, p), func(scratch, out string) error {
		done := step("downloading the source code")
		pkg, err := Download(ctx, v, p, scratch)
		done()
		if err != nil {
			return err
		}
		defer step("compiling (the first time takes minutes)")()
		// Like etcd's own downloads, the program has no debugging information, which makes it faster to build.
		_, err = goCommand(ctx, scratch, "build", "-trimpath", "-buildvcs=false", "-gcflags=all=-dwarf=false", "-ldflags=-w", "-o", filepath.Base(out), pkg)
		return err
	})
}

// Download makes an empty folder a module in which a program of a release can be built, and returns the program's package.
func Download(ctx context.Context, v Version, p Program, folder string) (pkg string, err error) {
	pkg, modules, err := v.source(p)
	if err == nil {
		_, err = goCommand(ctx, folder, "mod", "init", "build")
	}
	if err == nil {
		_, err = goCommand(ctx, folder, append([]string{"get"}, modules...)...)
	}
	return pkg, err
}

// stillEvery is how often a long step says that it goes on.
const stillEvery = 30 * time.Second

// Announce says that a step begins, and then how long it has taken so far, until done is called.
func Announce(say func(string), prefix, step string) (done func()) {
	say(prefix + step)
	return parallel.Start(context.Background(), func(ctx context.Context) {
		for took := stillEvery; sleep.For(ctx, stillEvery) == nil; took += stillEvery {
			say(fmt.Sprintf("%sstill %s after %v", prefix, strings.Fields(step)[0], took))
		}
	})
}

// goCommand runs the go command and returns its output.
func goCommand(ctx context.Context, dir string, args ...string) ([]byte, error) {
	if _, err := exec.LookPath("go"); err != nil {
		return nil, fmt.Errorf("%w: releases are built with Go; install it from https://go.dev/dl, or pass a downloaded etcd with --binary", err)
	}
	env := []string{"GOFLAGS=-mod=mod", "GOWORK=off", "GO111MODULE=on", "CGO_ENABLED=0"}
	out, err := gocommand.Builder{Dir: dir, Env: env}.Run(ctx, args...)
	if failed, ok := errors.AsType[*gocommand.Error](err); ok {
		return nil, fmt.Errorf("go %s: %s", args[0], reason(failed))
	}
	return out, err
}

// reason returns the line of the go command's output that explains why it failed. Lines about changes to go.mod and the headings of
// packages don't.
func reason(failed *gocommand.Error) string {
	for _, line := range failed.Lines {
		line = strings.TrimSpace(line)
		if line != "" && !strings.HasPrefix(line, "go: added ") && !strings.HasPrefix(line, "go: upgraded ") && !strings.HasPrefix(line, "#") {
			return strings.TrimPrefix(line, "go: ")
		}
	}
	return failed.Err.Error()
}
