package hunt

import (
	"bufio"
	"io"
	"os"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
	"github.com/whitewater-kv/whitewater/internal/records/traffic"
)

// Flood counts the runs in which a member logged one error again and again, and describes the first. That breaks no promise, but the member
// often retries something that can never succeed.
type Flood struct {
	Runs  int    `json:"runs"`
	Run   string `json:"run"`
	Lines int    `json:"lines"`
}

const (
	// floodLines is how often a member must log an error, and floodBytes the size of the shortest log that can have so many.
	floodLines, floodBytes = 1000, 32 << 10
	// mostFloods is how many different errors are kept, each with a run. Only floodSearchBytes of a log are read.
	mostFloods, floodSearchBytes = 10, 32 << 20
)

// countFloods looks for such an error in a run without a violation.
func (h *Hunt) countFloods(r campaign.Result) {
	if r.Summary == nil {
		return
	}
	worst, most := "", floodLines-1
	for _, node := range r.Summary.Meta.Nodes {
		for _, name := range traffic.LogNames {
			if message, n := commonestError(h.opts.Store.fileOf(r.Summary.Meta.Run, filepath.Join("nodes", string(node), name))); n > most {
				worst, most = message, n
			}
		}
	}
	flood, seen := h.state.Floods[worst]
	if worst == "" || !seen && len(h.state.Floods) >= mostFloods {
		return
	}
	if !seen {
		flood = Flood{Run: r.Summary.Meta.Run, Lines: most}
	}
	if flood.Runs++; h.state.Floods == nil {
		h.state.Floods = map[string]Flood{}
	}
	h.state.Floods[worst] = flood
}

// commonestError returns the error that a log has most often, without its numbers and data.
func commonestError(path string) (message string, lines int) {
	file, err := os.Open(path)
	if err != nil { // a member only has one of the names
		return "", 0
	}
	defer file.Close()
	if info, err := file.Stat(); err != nil || info.Size() < floodBytes {
		return "", 0
	}
	count := map[string]int{}
	log := bufio.NewScanner(io.LimitReader(file, floodSearchBytes))
	for log.Buffer(nil, floodSearchBytes); log.Scan(); {
		if text := lastwords.Error(log.Text()); text != "" {
			if count[text]++; count[text] > lines {
				message, lines = text, count[text]
			}
		}
	}
	return message, lines
}
