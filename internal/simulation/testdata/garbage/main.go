// Command garbage keeps as many MiB as its argument says, and prints by how many MiB its heap may grow before the next collection.
package main

import (
	"fmt"
	"log"
	"os"
	"runtime"
	"strconv"
)

func main() {
	mebibytes, err := strconv.Atoi(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	kept := make([]byte, mebibytes<<20)
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	fmt.Print(int(m.NextGC>>20) - len(kept)>>20)
	runtime.KeepAlive(kept)
}
