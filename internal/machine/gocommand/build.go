package gocommand

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/machine/room"
)

// Builder runs go commands that may compile, with settings that make them cheaper.
type Builder struct {
	Path string   // of the go command; by default, the one in PATH
	Dir  string   // the working directory
	Env  []string // added to this process's environment
}

// Run returns the standard output of a go command. If that fails, the error is an *Error, or the context's error if it has ended.
func (b Builder) Run(ctx context.Context, args ...string) ([]byte, error) {
	cmd := at(ctx, cmp.Or(b.Path, "go"), args...)
	cmd.Dir = b.Dir
	// cmd.Environ would set PWD to Dir. If that is a symbolic link, the go command would then look for go.mod above the link.
	cmd.Env = slices.Concat(os.Environ(), buildEnv(), b.Env)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if err != nil {
		lines := slices.DeleteFunc(strings.Split(stderr.String(), "\n"), func(line string) bool {
			return line == "" || strings.HasPrefix(line, "go: downloading ")
		})
		return nil, &Error{Subcommand: args[0], Err: err, Lines: lines}
	}
	return out, nil
}

// Error is the failure of a go command.
type Error struct {
	Subcommand string
	Err        error
	Lines      []string // its standard error, without the lines about downloads
}

// shownLines limits how much of the go command's output an error message has. The compiler stops after a heading and ten errors.
const shownLines = 12

func (e *Error) Error() string {
	lines := append([]string{e.Err.Error()}, e.Lines[:min(len(e.Lines), shownLines)]...)
	if omitted := len(e.Lines) - shownLines; omitted > 0 {
		lines = append(lines, fmt.Sprintf("… and %d more", omitted))
	}
	return fmt.Sprintf("go %s: %s", e.Subcommand, strings.Join(lines, "\n  | "))
}

func (e *Error) Unwrap() error { return e.Err }

// buildEnv returns environment variables that make a build cheaper, and don't change its output. With them, the compiler and the linker
// only collect garbage at a memory limit. It returns none if the user has set GOMEMLIMIT, or if memory is short.
func buildEnv() []string {
	if os.Getenv("GOMEMLIMIT") != "" {
		return nil
	}
	memory, _ := room.MemoryNow() // if it isn't known, none counts as free
	return collectorSettings(memory.Free, runtime.GOMAXPROCS(0))
}

// These bound the memory limit of each process in a build. Below the minimum, the linker would collect garbage all the time.
const minHeapBytes, maxHeapBytes = 1 << 30, 2 << 30

// collectorSettings divides half of the free memory among the go command and its compilers, of which it runs one for each processor.
func collectorSettings(freeBytes int64, processors int) []string {
	limit := min(freeBytes/2/int64(processors+1), maxHeapBytes)
	if limit < minHeapBytes {
		return nil
	}
	return []string{"GOGC=off", fmt.Sprintf("GOMEMLIMIT=%dMiB", limit>>20)}
}
