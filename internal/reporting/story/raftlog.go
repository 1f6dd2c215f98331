package story

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
)

// topic is a kind of line with which members of most stores log a step of Raft.
type topic struct {
	words *regexp.Regexp
	says  string // what the member logs about
	most  int    // lines that are told
}

// topics are the steps at which Raft's mistakes take effect, the most telling first.
var topics = []topic{
	{regexp.MustCompile(`(?i)truncat|conflict|overwrit|clearing log|discard|replace the unstable`), "dropping entries", 2},
	{regexp.MustCompile(`(?i)\b(grant(s|ed|ing)? .{0,20}vote|vot(ed|es|ing) for|vote granted|cast Msg)`), "a vote", 3},
}

// leading matches the lines with which a member says that it has won an election.
var leading = regexp.MustCompile(`(?i)bec(ame|ome|oming) (the )?leader|entering leader|election won|won (the )?election|elected (as )?leader`)

// withFields returns a line's text with its fields, which have the term, the index, or the candidate.
func (l *line) withFields() string {
	text := lastwords.Plain(l.raw)
	_, fields, _ := strings.Cut(l.raw, text)
	if !strings.HasPrefix(l.raw, "{") && strings.Contains(fields, "=") { // the text of a line of JSON has them already
		text += strings.TrimRight(strings.TrimPrefix(fields, `"`), "\r\n")
	}
	return clip(text, quoteLength)
}

// decisiveSpan returns the time in which the proof's requests were under way, and some elections before it. Final reads only show what
// had happened earlier, so what counts then is the time after the last of the other requests.
func (t *teller) decisiveSpan() (from, to time.Duration) {
	const electionsBefore, electionsAfter = 3, 8
	pace := history.Tempo(t.h.Meta.ElectionTimeout)
	from, to = t.at, t.at
	for _, op := range t.y.Ops {
		if op.Stage != history.Final {
			from = min(from, op.Call)
		}
	}
	if from < t.h.Meta.LoadEnd && to > t.h.Meta.LoadEnd {
		to = from + electionsAfter*pace
	}
	return max(t.start, min(from, t.h.Meta.LoadEnd)-electionsBefore*pace), to
}

// raftLines adds what the members logged about their logs and their votes around the proof. They show the decisive moments of a bug in Raft,
// but nothing says which of them is its cause.
func (t *teller) raftLines() {
	stormy, told := t.stormy(), topics
	if !stormy && !t.y.OfData || len(t.faultsUntil(t.at)) == 0 {
		return
	}
	if !stormy {
		told = topics[:1]
	}
	from, to := t.decisiveSpan()
	for _, topic := range told {
		var found []Step
		for _, node := range t.h.Meta.Nodes {
			for _, l := range t.linesBetween(node, from, to, topic.words) {
				says := fmt.Sprintf("%s logs this about %s:", node, topic.says)
				found = append(found, Step{At: l.at, Member: node, Kind: Logged, Says: says, Quote: l.withFields()})
			}
		}
		slices.SortStableFunc(found, func(a, b Step) int { return int(t.distance(a.At) - t.distance(b.At)) })
		for _, s := range found[:min(len(found), topic.most)] {
			t.add(important, s).needed = stormy
		}
	}
}

// distance returns how far a moment is from the nearest request of the proof, or from the symptom.
func (t *teller) distance(at time.Duration) time.Duration {
	nearest := (t.at - at).Abs()
	for _, op := range t.y.Ops {
		nearest = min(nearest, (op.Call - at).Abs(), (op.Return - at).Abs())
	}
	return nearest
}

// linesBetween returns a member's lines with some words between two moments.
func (r *Run) linesBetween(node history.NodeID, from, to time.Duration, words *regexp.Regexp) (found []*line) {
	for i := range r.logs[node] {
		l := &r.logs[node][i]
		if from <= l.at && l.at <= to && words.MatchString(l.raw) {
			found = append(found, l)
		}
	}
	return found
}

// stormy reports whether the run had a storm.
func (r *Run) stormy() bool { return r.h.Storm() != nil }

// reignsOfStorm adds who led when around the proof. A member that logs its election is quoted, which also shows those that never served.
func (t *teller) reignsOfStorm() {
	const most, sameElection = 6, 10 * time.Millisecond
	from, to := t.decisiveSpan()
	var all []Step
	for _, node := range t.h.Meta.Nodes {
		lines := t.linesBetween(node, from, to, leading)
		for _, l := range slices.CompactFunc(lines, func(a, b *line) bool { return (a.at - b.at).Abs() < sameElection }) {
			all = append(all, Step{At: l.at, Member: node, Kind: Election, Says: fmt.Sprintf("%s logs that it has become the leader:", node), Quote: l.withFields()})
		}
	}
	logged := len(all) > 0
	for i, e := range t.elections {
		isLastBefore := e.at < from && (i+1 == len(t.elections) || t.elections[i+1].at >= from)
		if isLastBefore || !logged && from <= e.at && e.at <= to {
			all = append(all, e.step())
		}
	}
	slices.SortStableFunc(all, func(a, b Step) int { return int(t.distance(a.At) - t.distance(b.At)) })
	for _, s := range all[:min(len(all), most)] {
		t.add(important, s).needed = true
	}
}
