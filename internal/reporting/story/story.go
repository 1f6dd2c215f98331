package story

import (
	"cmp"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/traffic"
	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
)

// Story is what happened before one symptom.
type Story struct {
	// Symptom is the check's sentence about it, by which a hunt finds the story of a finding.
	Symptom string `json:"symptom"`
	Steps   []Step `json:"steps"` // in order of time
}

// MostSteps is the length of the longest story, unless a shrunk run has more faults and requests than that leaves room for.
const MostSteps = 10

// Step is one thing that happened.
type Step struct {
	At     time.Duration  `json:"at_ns"`            // since the start of the load
	Member history.NodeID `json:"member,omitempty"` // "" = it isn't about a single one
	Kind   Kind           `json:"kind"`
	Says   string         `json:"says"`            // one sentence
	Notes  []string       `json:"notes,omitempty"` // further sentences
	Quote  string         `json:"quote,omitempty"` // something that was recorded: a request with its answer, or a line of a log
}

// Kind says what a step is about.
type Kind string

// The kinds of steps.
const (
	Load      Kind = "load"
	Election  Kind = "election"
	Fault     Kind = "fault"
	Heal      Kind = "heal"
	Snapshot  Kind = "snapshot"
	Logged    Kind = "log"
	State     Kind = "state"
	Operation Kind = "operation"
	Watch     Kind = "watch"
	Caused    Kind = "cause" // experiments have found it
	Shown     Kind = "symptom"
)

// Sources are what a run's directory has beside the history. Each may be missing.
type Sources struct {
	Traffic *traffic.Record
	Logs    map[history.NodeID][]byte
	// Probes are the requests that Whitewater itself has sent around faults, in the order of their calls. An outline doesn't have them.
	Probes []history.Op
	// Requests are those of the load, if that is a short list.
	Requests []Op
	// Gaps are sentences about what couldn't be read.
	Gaps []string
}

// Symptom is the end of a story.
type Symptom struct {
	Name    string // see Story.Symptom
	Title   string // "Stale read"
	Seen    string // what a client saw, in general
	Finding verdict.Finding
	Ops     []Op // that show it, in the order of their calls
	// Earlier is the first finding with the same cause, if that isn't this one, and EarlierWhy is its sentence.
	Earlier    *verdict.Finding
	EarlierWhy string
	Cause      *cause.Cause // nil = there were no experiments
	OfData     bool         // the store's data is wrong
}

// Op is an operation with its request and its answer as text.
type Op struct {
	history.Op
	Asked, Told string
}

// Run is a simulated run, ready to be told. Its own times count from the run's epoch, as those of the history do.
type Run struct {
	h          *history.History
	start, end time.Duration // of the load, and of all that was recorded
	messages   []traffic.Message
	logs       map[history.NodeID][]line
	elections  []election
	probes     []history.Op
	requests   []Op
	gaps       []string
}

// NewRun prepares a run. Of the history, it needs the outline.
func NewRun(h *history.History, from Sources) *Run {
	r := &Run{h: h, start: h.Start(), end: endOf(h), logs: map[history.NodeID][]line{}, probes: from.Probes, requests: from.Requests, gaps: slices.Clone(from.Gaps)}
	var sizes map[history.NodeID][]traffic.LogSize
	if t := from.Traffic; t == nil {
		r.gaps = append(r.gaps, "Messages between members weren't recorded in this run.")
	} else {
		sizes = t.Logs
		r.messages = slices.DeleteFunc(slices.Clone(t.Messages), func(m traffic.Message) bool {
			return m.Sent > r.end || !slices.Contains(h.Meta.Nodes, m.From) || !slices.Contains(h.Meta.Nodes, m.To)
		})
		if t.Full > 0 {
			r.gaps = append(r.gaps, "The message trace reached its size limit at "+h.When(t.Full)+", so later ones may be missing.")
		}
	}
	for node, text := range from.Logs {
		r.logs[node] = r.readLog(node, text, sizes[node])
	}
	r.elections = elections(h)
	return r
}

func endOf(h *history.History) time.Duration {
	end := max(h.End(), h.Meta.Healed, h.Meta.Converged, h.Meta.FinalEnd)
	if n := len(h.Statuses); n > 0 {
		end = max(end, h.Statuses[n-1].At)
	}
	return end
}

// Tell returns the story of a symptom.
func (r *Run) Tell(y Symptom) Story {
	t := &teller{Run: r, y: y, at: r.first(&y), shown: r.moment(&y.Finding), members: y.members()}
	for _, add := range []func(){
		t.symptom, t.cause, t.operations, t.neededRequests, t.ownWrites, t.watch, t.faults, t.exits, t.leaders, t.oldLeader, t.snapshots, t.restores,
		t.raftLines, t.warning, t.background,
	} {
		add()
	}
	return Story{Symptom: y.Name, Steps: t.choose()}
}

// moment returns when a finding showed. For one that only showed when the run was over, that is the run's end.
func (r *Run) moment(f *verdict.Finding) time.Duration {
	if f.At == verdict.Forever {
		return r.end
	}
	return f.At
}

// first returns when the first symptom with the same cause showed.
func (r *Run) first(y *Symptom) time.Duration {
	if y.Earlier == nil {
		return r.moment(&y.Finding)
	}
	return min(r.moment(&y.Finding), y.Earlier.At)
}

// members returns those that the symptom is about, that of the first symptom first.
func (y *Symptom) members() (all []history.NodeID) {
	add := func(node history.NodeID) {
		if node != "" && !slices.Contains(all, node) {
			all = append(all, node)
		}
	}
	if y.Earlier != nil {
		add(y.Earlier.Node)
	}
	add(y.Finding.Node)
	for _, s := range y.stacks() {
		add(history.NodeID(s.Member))
	}
	return all
}

// claimedStack is a stack with the claim that it belongs to.
type claimedStack struct {
	cause.Stack
	claim *cause.Claim
}

// stacks returns the stacks of all claims that have frames.
func (y *Symptom) stacks() (all []claimedStack) {
	if y.Cause == nil {
		return nil
	}
	for i := range y.Cause.Claims {
		for _, s := range y.Cause.Claims[i].Stacks {
			if len(s.Frames) > 0 && s.Member != "" && y.Cause.Claims[i].Kind != cause.Harmless { // that claim is about what this run didn't get to
				all = append(all, claimedStack{s, &y.Cause.Claims[i]})
			}
		}
	}
	return all
}

// teller collects the steps that a story could have, and chooses among them.
type teller struct {
	*Run
	y          Symptom
	at         time.Duration // of the first symptom; the story is about what came before it
	shown      time.Duration // when this symptom showed
	members    []history.NodeID
	candidates []candidate
}

type candidate struct {
	Step
	weight int
	needed bool // the run was shrunk, and this step is left, so it is told in addition to the others
	fault  int  // the number of the fault that it belongs to, from 1; 0 = none
}

// shrunk reports whether experiments have left so little of the run that all of it can be told.
func (t *teller) shrunk() bool {
	return t.y.Cause != nil && len(t.h.Faults) <= 2*MostSteps || t.stormy() && len(t.h.Faults) <= MostSteps
}

// The weights of steps. If a story has too many, the lightest are left out. Among those of one kind, each counts less than the next one.
const (
	essential = 1000
	important = 100
	useful    = 60
	filler    = 0 // it is only told if the story would be shorter than fewestSteps otherwise

	earlier  = 6  // the loss of weight for each later step of the same kind
	involved = 25 // the gain for a step about a member that the symptom is about
)

const fewestSteps = 5

// add takes a step whose time counts from the run's epoch.
func (t *teller) add(weight int, s Step) *candidate {
	s.At -= t.start
	s.Quote = clip(s.Quote, quoteLength)
	t.candidates = append(t.candidates, candidate{Step: s, weight: weight})
	return &t.candidates[len(t.candidates)-1]
}

// weigh returns the weight of a step that has some later ones of its kind before the symptom.
func (t *teller) weigh(base, later int, nodes ...history.NodeID) int {
	if slices.ContainsFunc(nodes, func(n history.NodeID) bool { return slices.Contains(t.members, n) }) {
		base += involved
	}
	return max(filler+1, base-earlier*later)
}

func (t *teller) choose() []Step {
	all := t.candidates
	slices.SortStableFunc(all, func(a, b candidate) int { return b.weight - a.weight })
	var steps []Step
	told := map[int]bool{}
	untold, needed := 0, 0
	for _, c := range all {
		room := len(steps)-needed < MostSteps && (c.weight > filler || len(steps) < fewestSteps)
		switch {
		case c.needed:
			steps, told[c.fault], needed = append(steps, c.Step), true, needed+1
		case room && (c.Kind != Heal || told[c.fault]):
			steps, told[c.fault] = append(steps, c.Step), true
		case c.Kind == Fault && c.fault > 0:
			untold++
		}
	}
	slices.SortStableFunc(steps, func(a, b Step) int { return cmp.Or(cmp.Compare(a.At, b.At), a.Kind.rank()-b.Kind.rank()) })
	if i := slices.IndexFunc(steps, func(s Step) bool { return s.Kind == Load }); i >= 0 && untold > 0 {
		steps[i].Notes = append(steps[i].Notes, "These steps leave out "+count(untold, "other fault")+" before the first symptom.")
	}
	return steps
}

// rank orders the steps of one moment.
func (k Kind) rank() int {
	if k == Shown {
		return 1
	}
	return 0
}

// quoteLength is the most characters that are shown of something that was recorded.
const quoteLength = 200

func clip(text string, most int) string { return verdict.ClipText(escape.Terminal(text), most) }
