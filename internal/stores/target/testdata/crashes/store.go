// This program crashes in the way that its argument names.
package main

import (
	"os"
	"runtime/debug"
	"sync"
)

func main() {
	switch os.Args[1] {
	case "fatal":
		new(sync.Mutex).Unlock()
	case "handled":
		defer func() {
			println("recovered from", recover().(string))
			debug.PrintStack()
		}()
	}
	panic("lost entry 7")
}
