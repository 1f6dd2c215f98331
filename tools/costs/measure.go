package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"
)

// bench measures commands on the inputs of one size.
type bench struct {
	program, repository string
	dir                 string // has the inputs
	scale               int
}

type cost struct {
	cpu       time.Duration // user and system
	peakBytes int64
}

func (c cost) String() string { return fmt.Sprintf("%.2f | %d", c.cpu.Seconds(), c.peakBytes>>20) }

func (b *bench) measure(ctx context.Context, r row) (cost, error) {
	scratch := b.path("scratch")
	if err := errors.Join(os.RemoveAll(scratch), os.MkdirAll(scratch, 0o755)); err != nil {
		return cost{}, err
	}
	if err := b.provide(ctx, r.needs); err != nil {
		return cost{}, err
	}
	if r.keepsRunning {
		return b.serve(ctx, r)
	}
	return b.run(ctx, r.args, r.exits...)
}

func (b *bench) path(name string) string { return filepath.Join(b.dir, name) }

// run runs Whitewater. It fails unless the exit code is 0 or one of those given.
func (b *bench) run(ctx context.Context, args string, exits ...int) (cost, error) {
	cmd := b.command(ctx, args)
	var messages bytes.Buffer
	cmd.Stderr = &messages
	err := cmd.Run()
	if cmd.ProcessState == nil || err != nil && !slices.Contains(exits, cmd.ProcessState.ExitCode()) {
		return cost{}, fmt.Errorf("in %s, whitewater %s: %w\n%s", b.dir, scaled(args, b.scale), err, &messages)
	}
	return costOf(cmd.ProcessState), nil
}

func (b *bench) command(ctx context.Context, args string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, b.program)
	for _, word := range strings.Fields(scaled(args, b.scale)) {
		if strings.Contains(word, "*") {
			cmd.Args = append(cmd.Args, matches(b.dir, word)...)
		} else {
			cmd.Args = append(cmd.Args, strings.ReplaceAll(word, "$REPOSITORY", b.repository))
		}
	}
	// The figures are those of the program's own settings for the garbage collector.
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "GOGC=") || strings.HasPrefix(v, "GOMEMLIMIT=") })
	cmd.Dir, cmd.Cancel = b.dir, func() error { return cmd.Process.Signal(os.Interrupt) }
	return cmd
}

func matches(dir, pattern string) []string {
	names, _ := fs.Glob(os.DirFS(dir), pattern) // the patterns are ours, and valid
	return names
}

func costOf(ended *os.ProcessState) cost {
	peak := int64(ended.SysUsage().(*syscall.Rusage).Maxrss)
	if runtime.GOOS != "darwin" { // the others count kibibytes
		peak <<= 10
	}
	return cost{ended.UserTime() + ended.SystemTime(), peak}
}

// serve measures a server from its start until it has printed its address, and sent the row's page if there is one.
func (b *bench) serve(ctx context.Context, r row) (cost, error) {
	serving, stop := context.WithCancel(ctx)
	defer stop()
	server := b.command(serving, r.args)
	server.Stderr = io.Discard
	stdout, err := server.StdoutPipe()
	if err == nil {
		err = server.Start()
	}
	if err != nil {
		return cost{}, err
	}
	address, err := bufio.NewReader(stdout).ReadString('\n')
	if err == nil && r.page != "" {
		err = get(strings.TrimRight(address, "/\n") + expandPage(r.page, b.path(r.needs.dir)))
	}
	stop()
	server.Wait() // it was interrupted
	return costOf(server.ProcessState), err
}

var pagePattern = regexp.MustCompile(`\[(\w+=)?(.*?)\]`)

// expandPage replaces [PATTERN] by the name in a store that matches, and [NAME=PATTERN] by a query parameter for each match.
func expandPage(page, store string) string {
	return pagePattern.ReplaceAllStringFunc(page, func(bracketed string) string {
		parts := pagePattern.FindStringSubmatch(bracketed)
		names := strings.Join(matches(store, parts[2]), "&"+parts[1])
		return parts[1] + strings.TrimSuffix(names, ".html") // a matrix is named after its page
	})
}

func get(url string) error {
	response, err := http.Get(url)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("GET %.200s: %s", url, response.Status)
	}
	_, err = io.Copy(io.Discard, response.Body)
	return err
}
