//go:build !whitewater_portable

package procs

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster/levers"
)

// familyLimit is the most processes whose totals are added up.
const familyLimit = 1000

// Totals returns what the process and its descendants have used. Memory is the peak since the last call.
func (p *Process) Totals() (t levers.Totals) {
	if _, ended := p.Exit(); ended { // another process may have its ID
		return t
	}
	for pids, i := []string{strconv.Itoa(p.group)}, 0; i < min(len(pids), familyLimit); i++ {
		folder := "/proc/" + pids[i]
		fields, err := stat(folder + "/stat")
		if err != nil {
			continue // it has ended
		}
		status, _ := os.ReadFile(folder + "/status") // what can't be read counts as 0
		traffic, _ := os.ReadFile(folder + "/io")
		peak := "VmHWM:"
		if os.WriteFile(folder+"/clear_refs", []byte("5"), 0) != nil { // which resets the peak
			peak = "VmRSS:"
		}
		t.CPU += ticks(fields[11:15])
		t.Memory += numberAfter(status, peak) << 10
		t.Heap += numberAfter(status, "RssAnon:") << 10
		t.Written += numberAfter(traffic, "write_bytes:")
		pids = append(pids, children(folder)...)
	}
	return t
}

// children returns the processes that any thread of a process has started.
func children(folder string) (pids []string) {
	lists, _ := filepath.Glob(folder + "/task/*/children") // the pattern is valid
	for _, list := range lists {
		text, _ := os.ReadFile(list) // the thread has ended
		pids = append(pids, strings.Fields(string(text))...)
	}
	return pids
}

// numberAfter returns the number in the line that begins with a name; 0 if there is none.
func numberAfter(text []byte, name string) (n int64) {
	_, rest, _ := strings.Cut(string(text), "\n"+name)
	line, _, _ := strings.Cut(rest, "\n")
	n, _ = strconv.ParseInt(strings.TrimSpace(strings.TrimSuffix(line, "kB")), 10, 64)
	return n
}
