package lookalike

import (
	"bytes"
	"io"
	"os"
	"path"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/records/traffic"
	"github.com/whitewater-kv/whitewater/internal/reporting/story"
	"github.com/whitewater-kv/whitewater/store"
)

// searchedBytes is how much of a log is read.
const searchedBytes = 32 << 20

// logs are those of the members in the run of a symptom. A file that can't be read has no evidence, so errors only prevent a match.
type logs struct {
	run  *store.Run
	seen *symptom.Symptom

	texts map[history.NodeID][]byte // nil = they haven't been read yet
}

// have reports whether a member has logged the message of a bug often enough.
func (l *logs) have(b *bug) bool {
	for node, text := range l.read() {
		inWholeLog := bytes.Count(text, []byte(b.logged)) > b.usual
		if inWholeLog && (b.usual == 0 || l.countInOutage(node, b.logged) > b.usual) {
			return true
		}
	}
	return false
}

func (l *logs) read() map[history.NodeID][]byte {
	if l.texts != nil {
		return l.texts
	}
	l.texts = map[history.NodeID][]byte{}
	members, _ := os.ReadDir(l.run.File("nodes"))
	for _, member := range members {
		if log, err := os.Open(l.run.File(path.Join("nodes", member.Name(), "member.log"))); err == nil {
			l.texts[history.NodeID(member.Name())], _ = io.ReadAll(io.LimitReader(log, searchedBytes))
			log.Close()
		}
	}
	return l.texts
}

// countInOutage returns how many lines with a message a member has logged since the outage began.
func (l *logs) countInOutage(node history.NodeID, message string) int {
	h, err := l.run.History()
	if err != nil || l.seen.Lead == nil {
		return 0
	}
	sources := story.Sources{Logs: map[history.NodeID][]byte{node: l.texts[node]}}
	if file, err := l.run.Unpack(traffic.File); err == nil { // it dates the lines that have no timestamp
		sources.Traffic, _ = traffic.Read(file)
		file.Close()
	}
	return story.NewRun(h, sources).CountLines(node, message, outageStart(h, l.seen.Lead))
}

// outageStart returns when the store last acknowledged a write before a finding, or when the finding's events began if that is earlier.
func outageStart(h *history.History, found *symptom.Sighting) (start time.Duration) {
	for i := range h.Ops {
		if op := &h.Ops[i]; op.IsWrite() && op.Result.Outcome == history.OK && op.Return <= found.At {
			start = max(start, op.Return)
		}
	}
	if found.From > 0 {
		return min(start, found.From)
	}
	return start
}
