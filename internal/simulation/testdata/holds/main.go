// Command holds conducts one guest, which reads a value without its lock, and writes it two seconds later. The argument "ordered" has the
// writer wait for the reader, "locked" has the reader take the lock, and "neighbors" has it use another field.
package main

import (
	"context"
	"log/slog"
	"os"
	"runtime"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/simulation/simulated"
)

type store struct {
	mu           sync.Mutex
	limit, count int32 // in one word
}

//go:noinline
func (s *store) room() int32 { return s.limit - s.count }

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
		if way == "neighbors" {
			s.limit++
			return
		}
		if way == "locked" {
			s.mu.Lock()
			defer s.mu.Unlock()
			for range 1000 { // so many waiters must not make the process forget who has the lock
				all.Go(s.add)
			}
			time.Sleep(time.Second)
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
