package procs

import (
	"bytes"
	"fmt"

	"github.com/whitewater-kv/whitewater/internal/machine/platform"
)

// Undebugged reports whether a process exists, and no debugger is attached to it. Only Linux says that.
func Undebugged(pid int) bool {
	status, _ := platform.ReadProc(fmt.Sprintf("%d/status", pid)) // without it, the answer is no
	return bytes.Contains(status, []byte("\nTracerPid:\t0\n"))
}
