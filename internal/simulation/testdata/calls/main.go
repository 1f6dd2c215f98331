// Command calls is the conformance suite. It makes system calls, and prints their results, which must be the same on the kernel, with the
// overlay, and under the tracer.
//
// With the arguments CASE, DIRECTORY, and PAUSE, it makes the calls. Without arguments, it is a conductor.
package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"
)

const (
	seeds = 40
	steps = 120
)

// dice chooses the calls of one sequence.
type dice struct {
	*rand.Rand
	pause time.Duration // in which whatever was sent arrives
}

func oneOf[T any](d dice, from ...T) T { return from[d.IntN(len(from))] }

func (d dice) text() []byte {
	return []byte(strconv.FormatUint(d.Uint64(), 36)[:1+d.IntN(8)])
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

var cases = map[string]func(){
	"sequences":    useSequences,
	"host":         useHost,
	"full-buffers": useFullBuffers,
	"resets":       useResets,
	"timers":       useTimers,
	"signals":      useSignals,
	"threads":      useThreads,
	"children":     useChildren,
	"inotify":      func() { fmt.Println(syscall.InotifyInit1(0)) },
	"needs-openat2": func() {
		if !hasOpenat2() {
			os.Exit(1)
		}
		fmt.Println("it exists")
	},
	"tries-openat2": func() {
		hasOpenat2()
		fmt.Println("either way is fine")
	},
}

func hasOpenat2() bool {
	const openat2 = 437
	_, _, errno := syscall.Syscall(openat2, 0, 0, 0)
	return errno != syscall.ENOSYS
}

func main() {
	if len(os.Args) == 1 {
		conduct()
		return
	}
	must(0, os.MkdirAll(os.Args[2], 0o755))
	must(0, os.Chdir(os.Args[2]))
	if way, syncs := strings.CutPrefix(os.Args[1], "sync:"); syncs {
		useSync(way)
	} else {
		cases[os.Args[1]]()
	}
}

// useSequences makes seeded sequences of calls about files, pipes, and TCP, UDP, and Unix sockets.
func useSequences() {
	pause := must(time.ParseDuration(os.Args[3]))
	for seed := range uint64(seeds) {
		d := dice{rand.New(rand.NewPCG(seed, 1)), pause}
		dir := fmt.Sprintf("%s/%d", os.Args[2], seed)
		must(0, os.MkdirAll(dir, 0o755))
		must(0, os.Chdir(dir))
		fmt.Println("seed", seed)
		if seed%2 == 0 {
			useFiles(d, dir)
		} else {
			useSockets(d)
		}
	}
}
