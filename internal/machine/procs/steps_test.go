//go:build unix

package procs

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// steps are those that this program must take as a server; none = it runs the tests.
var steps = stepsOnMainThread()

// stepsOnMainThread keeps a server on the thread that a tracer follows through execve. That is only certain during initialization.
func stepsOnMainThread() []string {
	all := strings.Fields(os.Getenv("PROCS_STEPS"))
	if len(all) > 0 {
		runtime.LockOSThread()
	}
	return all
}

// takeSteps makes this program a server that does what a test needs, and then exits.
func takeSteps() {
	port, _ := strconv.Atoi(os.Getenv("PROCS_PORT"))
	stops := make(chan os.Signal, 1)
	signal.Notify(stops, syscall.SIGTERM)
	var listener *net.TCPListener
	for _, step := range steps {
		switch verb, word, _ := strings.Cut(step, "="); verb {
		case "listen":
			listener, _ = net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port})
		case "close":
			listener.Close()
		case "fork":
			file, _ := listener.File()
			child := exec.Command(os.Args[0])
			child.Env, child.ExtraFiles = []string{"PROCS_STEPS=" + strings.ReplaceAll(word, ",", " ")}, []*os.File{file}
			_ = child.Start()
		case "await":
			for _, err := os.Stat(word); err != nil; _, err = os.Stat(word) {
				<-time.After(time.Millisecond)
			}
		case "say":
			fmt.Println(word)
		case "SIGTERM":
			<-stops
		case "exec-in-thread":
			go syscall.Exec("/bin/sh", []string{"sh", "-c", "exit 0"}, nil)
			<-time.After(time.Hour)
		case "abort":
			debug.SetTraceback("crash")
			panic("aborted")
		case "die":
			_ = syscall.Exec("/bin/sh", []string{"sh", "-c", "kill -" + word + " $$"}, nil)
		}
	}
	os.Exit(0)
}
