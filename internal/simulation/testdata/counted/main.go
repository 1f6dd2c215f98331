// Command counted is a store with one member, for the client of examples/stores/starter. If EXTRA is set, each put does a known amount of
// further work. Before it serves anything, it does what a rewritten binary is most likely to get wrong.
package main

import (
	"crypto/sha256"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"strings"
	"sync"
)

var (
	mu       sync.Mutex
	values   = map[string]string{}
	log      *os.File
	echoes   net.Conn
	from, to [256 << 10]byte
	kept     [][]byte
	newest   *byte
	sum      int
)

func main() {
	if got, want := tricks(), "nil pointer, divide by zero, 5000050000, adbcefghi, ABC, ba7816bf, main.tricks"; got != want {
		panic(got)
	}
	var err error
	if log, err = os.Create(filepath.Join(os.Args[2], "log")); err != nil {
		panic(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		panic(err)
	}
	if echoes, err = net.Dial("tcp", listener.Addr().String()); err != nil {
		panic(err)
	}
	other, _ := listener.Accept()
	go io.Copy(other, other)
	panic(http.ListenAndServe(os.Args[1], http.HandlerFunc(serve)))
}

func serve(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	mu.Lock()
	defer mu.Unlock()
	switch value, found := values[r.URL.Path]; {
	case r.Method == http.MethodPut:
		log.Write(make([]byte, 100))
		log.Sync()
		if values[r.URL.Path] = string(body); os.Getenv("EXTRA") != "" {
			loop()
			copyAll()
			keep()
			scatter()
			syncTwice()
			ask()
		}
	case found:
		fmt.Fprint(w, value)
	default:
		w.WriteHeader(http.StatusNotFound)
	}
}

// loop takes from three to five instructions each time, and is inlined.
func loop() {
	for i := range 100_000 {
		sum ^= i
	}
}

//go:noinline
func copyAll() { copy(to[:len(to)-sum&1], from[:]) }

//go:noinline
func keep() { kept = append(kept, make([]byte, 32<<10)) }

// scatter allocates far more objects than the sampling of a put's own ones can be off by.
//
//go:noinline
func scatter() {
	for range 100 {
		newest = new(byte)
	}
}

//go:noinline
func syncTwice() {
	log.Write(make([]byte, 1000))
	log.Sync()
	log.Sync()
}

//go:noinline
func ask() {
	echoes.Write([]byte{1})
	echoes.Read(make([]byte, 1))
}

func tricks() string {
	var nowhere *int
	cases := ""
	for _, i := range []int{0, 3, 1, 2, 4, 5, 6, 7, 8} {
		cases += choose(i)
	}
	called := reflect.ValueOf(strings.ToUpper).Call([]reflect.Value{reflect.ValueOf("abc")})[0].String()
	pc, _, _, _ := runtime.Caller(0)
	return fmt.Sprintf("%s, %s, %d, %s, %s, %.4x, %s", recovered("nil pointer", func() { sum = *nowhere }), recovered("divide by zero", func() { sum = 1 / sum }),
		deep(100_000), cases, called, sha256.Sum256([]byte("abc")), runtime.FuncForPC(pc).Name())
}

func recovered(want string, f func()) (got string) {
	defer func() {
		if got = fmt.Sprint(recover()); strings.Contains(got, want) {
			got = want
		}
	}()
	f()
	return "no panic"
}

// deep makes its stack grow, and has the garbage collector scan it.
func deep(n int) int {
	if n == 0 {
		runtime.GC()
		return 0
	}
	return n + deep(n-1)
}

// choose has a jump table.
//
//go:noinline
func choose(i int) string {
	switch i {
	case 0:
		return "a"
	case 1:
		return "b"
	case 2:
		return "c"
	case 3:
		return "d"
	case 4:
		return "e"
	case 5:
		return "f"
	case 6:
		return "g"
	case 7:
		return "h"
	}
	return "i"
}
