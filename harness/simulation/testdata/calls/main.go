// Command calls makes seeded sequences of system calls, and prints their results. They must be the same on the kernel and in a simulation.
//
// With the arguments DIRECTORY and PAUSE, it makes the calls. Without arguments, it is a conductor that runs itself in a simulation.
package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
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

func main() {
	switch len(os.Args) {
	case 1:
		conduct()
		return
	case 2:
		unsimulated(os.Args[1])
		return
	}
	pause := must(time.ParseDuration(os.Args[2]))
	for seed := range uint64(seeds) {
		d := dice{rand.New(rand.NewPCG(seed, 1)), pause}
		dir := fmt.Sprintf("%s/%d", os.Args[1], seed)
		must(0, os.MkdirAll(dir, 0o755))
		must(0, os.Chdir(dir))
		fmt.Println("seed", seed)
		if seed%2 == 0 {
			useFiles(d, dir)
		} else {
			useSockets(d)
		}
	}
	useHost(os.Args[1])
}
