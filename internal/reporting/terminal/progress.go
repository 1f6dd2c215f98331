package terminal

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/reporting/progress"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// Modes are the ways of showing progress.
var Modes = []string{"auto", "tty", "plain", "json", "none"}

// NewProgress makes the progress display of a mode. "auto" is a redrawn block on a terminal, plain lines elsewhere.
func NewProgress(mode string, w io.Writer, style Style) (progress.Display, error) {
	auto := mode == "auto" || mode == ""
	switch {
	case mode == "tty", auto && style.TTY:
		return newBlock(w, style), nil
	case mode == "plain", auto:
		return &plainLines{w: w}, nil
	case mode == "json":
		return &jsonLines{w: json.NewEncoder(w)}, nil
	case mode == "none":
		return progress.None, nil
	}
	return nil, fmt.Errorf("progress mode %q is unknown (allowed: %s)", mode, strings.Join(Modes, ", "))
}

// plainLines writes a line every five seconds and one for each event.
type plainLines struct {
	w         io.Writer
	next      time.Duration
	last      string
	explained bool // what certified and behind are
}

const plainEvery = 5 * time.Second

func (p *plainLines) Show(s progress.Snapshot) {
	if s.Stage != p.last {
		p.last, p.next = s.Stage, s.At
		if !p.timed() {
			fmt.Fprintln(p.w, "launching the cluster")
			return
		}
		if s.Stage != "load" {
			fmt.Fprintf(p.w, "t=%ds %s\n", int(s.At.Round(time.Second).Seconds()), s.Stage)
			return
		}
	}
	if s.At < p.next || s.Stage != "load" {
		return
	}
	p.next = s.At.Truncate(plainEvery) + plainEvery
	certified := ""
	if s.Certified > 0 {
		certified = fmt.Sprintf(" certified=%d behind=%s", s.Certified, compact(s.Behind))
		if !p.explained {
			fmt.Fprintln(p.w, "certified = all responses up to this store revision are checked and correct; behind = how far this check is behind the store")
			p.explained = true
		}
	}
	if s.CheckedOps > 0 {
		certified = fmt.Sprintf(" checked=%d behind=%s", s.CheckedOps, compact(s.Behind))
	}
	leader := "" // some members say nothing about that
	if s.Leader != "" || s.Leaderless > 0 {
		leader = " leader=" + cmp.Or(string(s.Leader), "none")
	}
	if s.Term > 0 {
		leader += fmt.Sprintf(" term=%d", s.Term)
	}
	fmt.Fprintf(p.w, "t=%ds ok=%d/s p99=%s unknown=%d%s%s\n", int(s.At.Round(time.Second).Seconds()), s.OK, compact(s.P99), s.Unknown, leader, certified)
}

// timed reports whether it is known when the load starts, from which times count.
func (p *plainLines) timed() bool { return p.last != "" && p.last != "launch" }

func (p *plainLines) Event(at time.Duration, text string) {
	if !p.timed() {
		fmt.Fprintln(p.w, escape.Terminal(text))
		return
	}
	fmt.Fprintf(p.w, "t=%.1fs %s\n", at.Seconds(), escape.Terminal(text))
}

func (p *plainLines) Close() {}

func compact(d time.Duration) string { return strings.ReplaceAll(claims.ShowDuration(d), " ", "") }

// jsonLines writes every snapshot and event as a line of JSON.
type jsonLines struct{ w *json.Encoder }

type progressLine struct {
	Type    string         `json:"type"`
	T       float64        `json:"t"`
	Stage   string         `json:"stage"`
	Ops     int64          `json:"ops"`
	OK      int64          `json:"ok_per_s"`
	Fail    int64          `json:"fail_per_s"`
	Unknown int64          `json:"unknown_per_s"`
	Offered float64        `json:"offered_per_s"`
	P50     float64        `json:"p50_ms"`
	P99     float64        `json:"p99_ms"`
	Leader  history.NodeID `json:"leader"`
	Term    uint64         `json:"term"`
	Fault   string         `json:"fault,omitempty"`

	Certified  int64   `json:"certified_rev,omitempty"`
	CheckedOps int     `json:"checked_ops,omitempty"`
	Behind     float64 `json:"certified_behind_s,omitempty"`
	Violations int     `json:"violations,omitempty"`
}

type eventLine struct {
	Type string  `json:"type"`
	T    float64 `json:"t"`
	Text string  `json:"text"`
}

func (j *jsonLines) Show(s progress.Snapshot) {
	_ = j.w.Encode(progressLine{Type: "progress", T: s.At.Seconds(), Stage: s.Stage,
		Ops: s.Ops, OK: s.OK, Fail: s.Fail, Unknown: s.Unknown, Offered: s.Offered,
		P50: float64(s.P50) / 1e6, P99: float64(s.P99) / 1e6, Leader: s.Leader, Term: s.Term, Fault: s.Fault,
		Certified: s.Certified, CheckedOps: s.CheckedOps, Behind: float64(s.Behind.Milliseconds()) / 1e3, Violations: s.Violations}) // progress is best effort
}

func (j *jsonLines) Event(at time.Duration, text string) {
	_ = j.w.Encode(eventLine{"event", at.Seconds(), text})
}

func (j *jsonLines) Close() {}

// redrawn is the block on a terminal. A goroutine of its own redraws it four times a second, so that the clock moves
// between snapshots; Close ends it.
type redrawn struct {
	w     io.Writer
	style Style
	done  chan struct{}
	wg    sync.WaitGroup

	mu    sync.Mutex
	snap  progress.Snapshot
	taken time.Time
	lines int // drawn, to be drawn over
}

const frame = 250 * time.Millisecond

func newBlock(w io.Writer, style Style) *redrawn {
	r := &redrawn{w: w, style: style, done: make(chan struct{})}
	r.wg.Go(r.run)
	return r
}

func (r *redrawn) run() {
	sleep.Every(r.done, frame, func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.draw()
	})
}

func (r *redrawn) Show(s progress.Snapshot) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.snap, r.taken = s, time.Now()
}

// Event writes a line above the block.
func (r *redrawn) Event(at time.Duration, text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.erase()
	fmt.Fprintln(r.w, r.style.clip(r.style.paint(fmt.Sprintf("  %6.1f s ", at.Seconds()), dim)+escape.Terminal(text)))
	r.draw()
}

// Close ends the drawing and takes the block away: the result takes its place.
func (r *redrawn) Close() {
	close(r.done)
	r.wg.Wait()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.erase()
}

func (r *redrawn) draw() {
	if r.taken.IsZero() {
		return
	}
	s := r.snap
	if s.Stage == "load" || s.Stage == "warm-up" {
		s.At += time.Since(r.taken)
	}
	lines := Frame(s, r.style)
	r.erase()
	fmt.Fprint(r.w, strings.Join(lines, "\n")+"\n")
	r.lines = len(lines)
}

// erase moves back to the block's first line and clears from there on.
func (r *redrawn) erase() {
	if r.lines > 0 {
		fmt.Fprintf(r.w, "\x1b[%dA\x1b[J", r.lines)
		r.lines = 0
	}
}
