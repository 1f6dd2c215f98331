package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"
)

// These histories are written directly, because a run would take too long to record them.
var (
	jepsenHistory = &input{dir: "jepsen-test", make: func(_ context.Context, b *bench, dir string) error {
		return writeFile(filepath.Join(dir, "history.edn"), writeJepsen, 10_000*b.scale)
	}}
	jepsenSuite = &input{dir: "suite", make: func(_ context.Context, b *bench, dir string) (err error) {
		for n := 0; n < 10*b.scale && err == nil; n++ {
			err = writeFile(filepath.Join(dir, fmt.Sprintf("test-%d.edn", n)), writeJepsen, 1000)
		}
		return err
	}}
	soakTest = &input{dir: "soak", make: func(_ context.Context, b *bench, dir string) error {
		return writeFile(filepath.Join(dir, "history.txt"), writeSoakTest, 1000*b.scale)
	}}
)

func writeFile(path string, write func(w io.Writer, size int), size int) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	buffered := bufio.NewWriter(f)
	write(buffered, size)
	return errors.Join(buffered.Flush(), f.Close())
}

// writeJepsen writes rounds in which ten clients each write a key, and then read it.
func writeJepsen(w io.Writer, operations int) {
	const clients = 10
	var now time.Duration
	for round := range operations / clients {
		for _, kind := range []string{"invoke", "ok"} {
			for client := range clients {
				f, value := "write", fmt.Sprint(round)
				if round%2 == 1 {
					f, value = "read", map[string]string{"invoke": "nil", "ok": fmt.Sprint(round - 1)}[kind]
				}
				now += 500 * time.Microsecond
				fmt.Fprintf(w, "{:type :%s, :process %d, :f :%s, :value [%d %s], :time %d}\n", kind, client, f, client, value, now)
			}
		}
	}
}

// writeSoakTest writes a run in Whitewater's text format. Every eight seconds, its leader is killed, paused, or cut off, and the next member
// takes over.
func writeSoakTest(w io.Writer, faults int) {
	const period = 8
	node := func(n int) string { return fmt.Sprint("n", 1+n%3) }
	fmt.Fprintf(w, "meta nodes=(n1 n2 n3) load-end=%ds planned=%d\n", faults*period, faults)
	for n := range faults {
		start, term := n*period+1, n+2
		name := []string{"kill", "pause", "partition"}[n%3]
		fmt.Fprintf(w, "fault %d [%ds %[2]d.01s %ds %[3]d.01s] %s leader nodes=(%s) took-effect leader-before=%[5]s term-before=%d\n",
			n, start, start+3, name, node(n), term)
		for at := n * period; at < (n+1)*period; at++ {
			leader, applied := n, at+1
			if at > start {
				leader++
			}
			for member := n; member < n+3; member++ {
				if member == n && at >= start && at < start+3 {
					fmt.Fprintf(w, "status %s [%d.5s] down running\n", node(member), at)
				} else {
					fmt.Fprintf(w, "status %s [%d.5s] up running leader=%s term=%d applied=%d\n", node(member), at, node(leader), leader+2, applied)
				}
			}
			if at != start {
				fmt.Fprintf(w, "p0 %s [%d.1s %[2]d.11s] put x %[2]d -> ok\np0 %[1]s [%[2]d.2s %[2]d.21s] get x -> %[2]d\n", node(leader), at)
			}
		}
	}
}
