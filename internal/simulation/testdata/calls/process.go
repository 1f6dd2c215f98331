package main

import (
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"time"
)

func useTimers() {
	start, ticker := time.Now(), time.NewTicker(10*time.Millisecond)
	for range 5 {
		<-ticker.C
	}
	fmt.Println("never early", time.Since(start) >= 50*time.Millisecond)
	stopped := time.AfterFunc(time.Hour, func() { panic("the timer has fired") })
	fmt.Println("stopped", stopped.Stop())
}

func useSignals() {
	caught := make(chan os.Signal, 1)
	signal.Notify(caught, syscall.SIGTERM)
	must(0, syscall.Kill(os.Getpid(), syscall.SIGTERM))
	fmt.Println(<-caught)
	defer func() { fmt.Println(recover()) }()
	var missing *int
	fmt.Println(*missing)
}

func useThreads() {
	var mu sync.Mutex
	var all sync.WaitGroup
	count := 0
	for range 8 {
		all.Go(func() {
			runtime.LockOSThread() // the thread ends with the goroutine
			for range 20 {
				mu.Lock()
				before := count
				time.Sleep(10 * time.Microsecond)
				count = before + 1
				mu.Unlock()
			}
		})
	}
	runtime.GC()
	all.Wait()
	fmt.Println("count", count)
}

func useChildren() {
	pipeline := exec.Command("/bin/sh", "-c", "sort | uniq -c | tr -s ' '; sleep 0.01 & wait; yes | head -n 1 > out; cat out; exit 3")
	pipeline.Stdin = strings.NewReader(strings.Repeat("b\na\n", 50_000))
	output, err := pipeline.CombinedOutput()
	fmt.Printf("%q %v\n", output, err)
	for _, signal := range []os.Signal{syscall.SIGTERM, syscall.SIGKILL} {
		sleeper := exec.Command("sleep", "1000")
		must(0, sleeper.Start())
		time.Sleep(20 * time.Millisecond)
		fmt.Println(sleeper.Process.Signal(signal), sleeper.Wait())
	}
	fmt.Println(exec.Command("/no/such/program").Run())
}
