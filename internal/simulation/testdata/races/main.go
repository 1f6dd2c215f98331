// Command races has goroutines share memory in the way that its argument names. Those that begin with "racy" are data races.
package main

import (
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

type store struct {
	mu       sync.RWMutex
	other    sync.Mutex
	count    int
	a, b     bool // in one word
	position struct{ term, index, commit, applied, size int }
	keys     map[int]string
	total    atomic.Int64
	turn     chan struct{}
}

var sink atomic.Int64

func (s *store) write() { s.mu.Lock(); s.count++; s.keys[s.count%4] = "x"; s.mu.Unlock() }

func (s *store) read() {
	s.mu.RLock()
	sink.Add(int64(s.count + len(s.keys[1])))
	s.mu.RUnlock()
}

func (s *store) readUnlocked()  { sink.Add(int64(s.count)) }
func (s *store) lookUp()        { sink.Add(int64(len(s.keys[1]))) }
func (s *store) writeShared()   { s.mu.RLock(); s.count++; s.mu.RUnlock() }
func (s *store) writeOwnLock()  { s.other.Lock(); s.count++; s.other.Unlock() }
func (s *store) writeInTurn()   { s.turn <- struct{}{}; s.count++; clear(s.keys); <-s.turn }
func (s *store) lockInTurn()    { s.turn <- struct{}{}; s.write(); <-s.turn }
func (s *store) writeUnlocked() { s.count++ }
func (s *store) add()           { s.total.Add(1) }
func (s *store) flipA()         { s.a = !s.a }
func (s *store) flipB()         { s.b = !s.b }
func (s *store) advance()       { s.position.index++ }
func (s *store) copyElsewhere() { elsewhere.position = s.position }

// serve is like the handler of a request that forgets the lock in one of two places.
func (s *store) serve() { go func() { s.readUnlocked(); s.read() }() }

// writeLate leaves the search no second write to learn from.
func (s *store) writeLate() {
	time.Sleep(2 * time.Second)
	s.write()
	time.Sleep(time.Second)
	os.Exit(0)
}

var elsewhere store

var pairs = map[string][2]func(*store){
	"locked":            {(*store).write, (*store).read},
	"channel":           {(*store).writeInTurn, (*store).writeInTurn},
	"atomic":            {(*store).add, (*store).add},
	"neighbors":         {(*store).flipA, (*store).flipB},
	"readers":           {(*store).readUnlocked, (*store).lookUp},
	"racy read":         {(*store).write, (*store).readUnlocked},
	"racy map":          {(*store).write, (*store).lookUp},
	"racy read lock":    {(*store).writeShared, (*store).read},
	"racy two locks":    {(*store).write, (*store).writeOwnLock},
	"locked, seldom":    {(*store).read, (*store).write},
	"racy, seldom":      {(*store).read, (*store).writeUnlocked},
	"in turns, seldom":  {(*store).writeInTurn, (*store).lockInTurn},
	"racy once, seldom": {(*store).serve, (*store).writeLate},
	"racy copy":         {(*store).advance, (*store).copyElsewhere},
}

func main() {
	s := &store{keys: map[int]string{}, turn: make(chan struct{}, 1)}
	var all sync.WaitGroup
	length, every := 3*time.Second, [2]time.Duration{7 * time.Millisecond, 11 * time.Millisecond}
	if strings.HasSuffix(os.Args[1], "seldom") { // the accesses stay 50 ms apart, which is too far for a short pause
		length, every = 12*time.Second, [2]time.Duration{100 * time.Millisecond, 2 * time.Second}
	}
	start := time.Now()
	for i, step := range pairs[os.Args[1]] {
		all.Go(func() {
			for at := time.Duration(i) * every[0] / 2; at < length; at += every[i] {
				time.Sleep(time.Until(start.Add(at)))
				step(s)
			}
		})
	}
	all.Wait()
}
