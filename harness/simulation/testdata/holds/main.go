// Command holds conducts one guest, which reads a value without its lock, and writes it two seconds later. The argument "ordered" has the
// writer wait for the reader, and "locked" has the reader take the lock.
package main

import (
	"context"
	"log/slog"
	"os"
	"runtime"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/cluster/simulated"
)

type store struct {
	mu           sync.Mutex
	limit, count int
}

//go:noinline
func (s *store) room() int { return s.limit - s.count }

//go:noinline
func (s *store) add() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.count++
}

func share(way string) {
	s, read := new(store), make(chan struct{})
	runtime.GC()
	var all sync.WaitGroup
	all.Go(func() {
		time.Sleep(time.Second)
		if way == "locked" {
			s.mu.Lock()
			defer s.mu.Unlock()
		}
		s.room()
		close(read)
	})
	all.Go(func() {
		time.Sleep(3 * time.Second)
		if way == "ordered" {
			<-read
		}
		runtime.GC() // the read must not be forgotten
		s.add()
	})
	all.Wait()
}

func main() {
	if len(os.Args) == 2 {
		share(os.Args[1])
		return
	}
	way, planFile, program := os.Args[1], os.Args[2], os.Args[3]
	var plan simulated.Plan
	copy(plan.Bytes(), must(os.ReadFile(planFile)))
	conductor := simulated.NewConductor(1, &plan)
	go conductor.Conduct(context.Background())
	host := must(conductor.Machine("/nodes", slog.New(slog.DiscardHandler)).Host("n1"))
	<-must(host.Start(machine.Command{Name: "n1", Path: program, Args: []string{way}, Log: "log"})).Done()
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
