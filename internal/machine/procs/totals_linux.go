//go:build !whitewater_portable

package procs

import (
	"os"
	"strconv"
	"strings"

	promfs "github.com/prometheus/procfs"

	"github.com/whitewater-kv/whitewater/cluster/levers"
)

// Totals returns what the processes of the tree have used. Memory is the peak since the last call.
func (p *Process) Totals() (t levers.Totals) {
	for _, pid := range p.unsortedPIDs() {
		folder := "/proc/" + strconv.Itoa(pid)
		fields, err := stat(folder + "/stat")
		if err != nil {
			continue // it has ended
		}
		process, err := promfs.NewProc(pid)
		if err != nil {
			continue
		}
		status, _ := process.NewStatus() // what can't be read counts as 0
		traffic, _ := process.IO()
		peak := status.VmHWM
		if os.WriteFile(folder+"/clear_refs", []byte("5"), 0) != nil { // which resets the peak
			peak = status.VmRSS
		}
		t.CPU += ticks(fields[11:15])
		t.Memory += int64(peak)
		t.Heap += int64(status.RssAnon)
		t.Written += int64(traffic.WriteBytes)
	}
	return t
}

// numberAfter returns the number in the line that begins with a name; 0 if there is none.
func numberAfter(text []byte, name string) (n int64) {
	_, rest, _ := strings.Cut(string(text), "\n"+name)
	line, _, _ := strings.Cut(rest, "\n")
	n, _ = strconv.ParseInt(strings.TrimSpace(line), 10, 64)
	return n
}
