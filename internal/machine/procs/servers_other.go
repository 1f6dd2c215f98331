//go:build !linux || whitewater_portable

package procs

import (
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster/levers"
)

// serverWatch can't tell which process listens on a port here. It only notices a shell that stands between Whitewater and the server.
type serverWatch struct {
	process *Process // nil = it has no ports
}

func (w *serverWatch) start(p *Process, ports []int) {
	if len(ports) > 0 {
		w.process = p
	}
}

func (*serverWatch) beginStop()                                {}
func (*serverWatch) end()                                      {}
func (*serverWatch) conclude(status string, _ []string) string { return status }

func (w *serverWatch) servers() (seen levers.Servers) {
	if w.process == nil || w.process.tree.rootEnded.Load() {
		return seen
	}
	program, _ := runPS("-o", "comm=", "-p", strconv.Itoa(w.process.group)) // it may have ended
	if slices.Contains([]string{"sh", "bash", "dash", "ksh", "zsh"}, filepath.Base(strings.TrimSpace(program))) {
		seen.Unseen = "its server runs behind a script, and only Linux shows how such a process exits"
	}
	return seen
}
