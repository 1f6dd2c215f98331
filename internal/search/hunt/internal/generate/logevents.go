package generate

import (
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Line is a message in the store's logs for which faults can wait.
type Line struct {
	Pattern string `json:"pattern"`
	When    string `json:"when"` // one of profile.Occasions
	Tries          // of faults to wait for it
}

const (
	maxLines    = 10      // for each occasion
	maxFiles    = 16      // patterns of names
	maxWords    = 5       // of a pattern
	maxLogBytes = 1 << 20 // that are read of a log
	recurring   = 5       // how often a message must appear without faults to count as steady
	// learningRuns is for how many runs the hunt looks for further lines. Reading logs takes time, and later runs rarely have new ones.
	learningRuns = 60
)

// memberLogs has the messages in each member's log, in order.
type memberLogs map[history.NodeID][]string

// readLogs reads those in a run's directory of nodes. A log that can't be read only teaches nothing.
func readLogs(nodes string) memberLogs {
	logs := memberLogs{}
	entries, _ := os.ReadDir(nodes)
	for _, node := range entries {
		file, err := os.Open(filepath.Join(nodes, node.Name(), "member.log"))
		if err != nil {
			continue
		}
		text, _ := io.ReadAll(io.LimitReader(file, maxLogBytes))
		file.Close()
		for line := range strings.Lines(string(text)) {
			if m := messageOf(line); m != "" {
				logs[history.NodeID(node.Name())] = append(logs[history.NodeID(node.Name())], m)
			}
		}
	}
	return logs
}

var plainWords = regexp.MustCompile(`\b[A-Za-z]+( [A-Za-z]+)+\b`)

// messageOf returns a pattern for a line's message: the beginning of its longest series of plain words. Times, numbers, and names vary.
func messageOf(line string) string {
	var longest []string
	for _, series := range plainWords.FindAllString(line, -1) {
		if words := strings.Fields(series); len(words) > len(longest) {
			longest = words
		}
	}
	return strings.ToLower(strings.Join(longest[:min(len(longest), maxWords)], "."))
}

// each calls do for the messages of all members, the last ones first: the first lines of a process come too early to be waited for.
func (logs memberLogs) each(do func(node history.NodeID, message string, times int)) {
	for _, node := range slices.Sorted(maps.Keys(logs)) {
		times := map[string]int{}
		for _, m := range logs[node] {
			times[m]++
		}
		for _, m := range slices.Backward(logs[node]) {
			do(node, m, times[m])
		}
	}
}

// readCalm learns from the logs of a run without faults.
func (l *Learned) readCalm(logs memberLogs) {
	l.Usual = map[string]int{}
	logs.each(func(_ history.NodeID, m string, times int) {
		if l.Usual[m] = max(l.Usual[m], times); times >= recurring {
			l.add(m, profile.Steady)
		}
	})
}

// readAfter learns from the logs of a run whose only fault took the leader away. What members log more often than usual is due to it.
func (l *Learned) readAfter(f *history.Fault, logs memberLogs) {
	logs.each(func(node history.NodeID, m string, times int) {
		switch {
		case times <= l.Usual[m] || l.Usual[m] >= recurring:
		case !slices.Contains(f.Nodes, node):
			l.add(m, profile.Election)
		case f.Does(history.Kills):
			l.add(m, profile.Restart)
		default:
			l.add(m, profile.CatchUp)
		}
	})
}

// rareStep matches the words that most stores use for steps which the calibration runs may be too short for.
var rareStep = regexp.MustCompile(`snapshot|compact|truncat|catch`)

// readLater learns the messages about rare steps from the logs of any run.
func (l *Learned) readLater(faults []summary.Fault, logs memberLogs) {
	logs.each(func(node history.NodeID, m string, _ int) {
		if !rareStep.MatchString(m) || slices.ContainsFunc(l.Lines, func(known *Line) bool { return known.Pattern == m }) {
			return
		}
		when := profile.Steady
		if slices.ContainsFunc(faults, func(f summary.Fault) bool { return slices.Contains(f.Nodes, node) }) {
			when = profile.CatchUp
		}
		l.Lines = append(l.Lines, &Line{Pattern: m, When: when})
	})
}

// add makes a message one for which faults can wait, if there is room for it.
func (l *Learned) add(message, when string) {
	same := slices.DeleteFunc(slices.Clone(l.Lines), func(known *Line) bool { return known.When != when })
	if len(same) < maxLines && !slices.ContainsFunc(same, func(known *Line) bool { return known.Pattern == message }) {
		l.Lines = append(l.Lines, &Line{Pattern: message, When: when})
	}
}

// follow takes the files that a run's members wrote, whether the lines came for which its faults waited, and whether power cuts were judged.
func (l *Learned) follow(r *Run) {
	sum := r.Summary
	for _, name := range sum.Meta.Files {
		if len(l.Files) < maxFiles && !slices.Contains(l.Files, name) {
			l.Files = append(l.Files, name)
		}
	}
	for _, f := range sum.Faults {
		step := stepOf(r, &f)
		for _, line := range l.Lines {
			if step.On == line.event() && len(f.Nodes) > 0 {
				line.count(!f.Unprompted)
			}
		}
	}
	for _, c := range sum.Checks {
		if c.Checker == "power-cuts" && c.Verdict != verdict.Skipped {
			l.PowerCuts.count(c.Verdict != verdict.Unknown)
		}
	}
}

func (line *Line) event() string { return nemesis.OnLog + line.Pattern }

// events returns the lines of an occasion that are worth waiting for, or those of all occasions for "". l may be nil.
func (l *Learned) events(occasion string) (all []string) {
	if l == nil {
		return nil
	}
	for _, line := range l.Lines {
		if (line.When == occasion || occasion == "") && !line.futile() {
			all = append(all, line.event())
		}
	}
	return all
}

// counts says how many lines and files faults can wait for.
func (l *Learned) counts() string {
	text := verdict.Count(len(union(l.events(""))), "log message")
	if len(l.Files) > 0 {
		text += " and the files " + strings.Join(l.Files, ", ")
	}
	return text
}
