// Command busy has two goroutines wake each other, in the way that its argument names.
package main

import (
	"os"
	"time"
)

//go:noinline
func spin(to chan<- int, length time.Duration, works bool) {
	for i, start := 0, time.Now(); time.Since(start) < length; i++ {
		to <- i
		if works && i%50 == 0 {
			os.Stdout.Write(nil)
		}
	}
}

func main() {
	numbers := make(chan int)
	go func() {
		for range numbers {
		}
	}()
	switch way := os.Args[1]; way {
	case "bursts":
		for range 3 {
			spin(numbers, time.Second, false)
			time.Sleep(5 * time.Second)
		}
	default:
		spin(numbers, 5*time.Second, way == "working")
	}
}
