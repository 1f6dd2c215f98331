package reports_test

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/records/traffic"
	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/internal/reporting/html"
	"github.com/whitewater-kv/whitewater/internal/reporting/story"
	"github.com/whitewater-kv/whitewater/reports"
)

const (
	ms      = time.Millisecond
	hostile = "</script><img src=x onerror=alert(1)>"
)

// forgetful is a simulated run whose load begins at 1 s. The leader n1 is killed, comes back, gets a snapshot, and answers with an old value.
func forgetful(t *testing.T) (*history.History, story.Sources) {
	h, err := history.ParseHistory(`p1 n2 [1100ms 1110ms] put x 1 -> ok
p1 n2 [3000ms 3010ms] put x 2 -> ok
p2 n1 [5000ms 5002ms] get x -> 1
`)
	if err != nil {
		t.Fatal(err)
	}
	h.Meta = history.Meta{Simulated: true, Workload: "register", Nodes: []history.NodeID{"n1", "n2", "n3"}, LoadStart: 1000 * ms, LoadEnd: 9000 * ms,
		Epoch: time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)}
	h.Faults = []history.Fault{
		{Name: "kill", Nodes: []history.NodeID{"n1"}, Start: 2000 * ms, Active: 2000 * ms, Heal: 4000 * ms, End: 4000 * ms, TookEffect: true, LeaderBefore: "n1"},
		{ID: 1, Name: "pause", Nodes: []history.NodeID{"n3"}, Start: 2100 * ms, Active: 2100 * ms, Heal: 2200 * ms, End: 2200 * ms}, // it had no effect
		{ID: 2, Name: "pause", Nodes: []history.NodeID{"n2"}, Start: 6000 * ms, Active: 6000 * ms, Heal: 7000 * ms, End: 7000 * ms, TookEffect: true},
	}
	h.Evidence = []history.Evidence{
		{Node: "n1", Leads: []history.Lead{{At: 500 * ms, Term: 2}}},
		{Node: "n2", Leads: []history.Lead{{At: 2500 * ms, Term: 3}}},
		{Node: "n3", Sent: &history.Sent{Votes: []history.Vote{{At: 2499 * ms, Term: 3, For: "n2"}}}},
	}
	message := func(at time.Duration, from, to history.NodeID, kind string, term uint64, fate traffic.Fate) traffic.Message {
		return traffic.Message{Sent: at * ms, Left: at * ms, From: from, To: to, Type: kind, Term: term, Fate: fate}
	}
	// The first line has no timestamp, and the second one's is of a clock that is a day ahead.
	first, second := "defragmenting "+hostile+"\n", "2000-01-02T00:00:04.900Z WARN the file is short\n"
	return h, story.Sources{
		Logs: map[history.NodeID][]byte{"n1": []byte(first + second), "n2": []byte("2000-01-01T00:00:04.950Z INFO all is well\nwithout a time\n")},
		Traffic: &traffic.Record{
			Logs: map[history.NodeID][]traffic.LogSize{"n1": {{At: 1990 * ms, Bytes: int64(len(first))}, {At: 4900 * ms, Bytes: int64(len(first + second))}}},
			Messages: []traffic.Message{
				message(2490, "n2", "n3", "Vote", 3, traffic.Passed), message(2491, "n2", "n1", "Vote", 3, traffic.Lost),
				message(4100, "n1", "n3", "App", 2, traffic.Passed), message(4200, "n2", "n1", "Snap", 3, traffic.Passed),
				message(4300, "n1", "n2", "HeartbeatResp", 3, traffic.Held), message(4999, "n2", "n3", "Heartbeat", 3, traffic.Passed),
			},
		},
	}
}

func race() *cause.Cause {
	point := func(at time.Duration, shown int) cause.Point { return cause.Point{At: at * ms, Shown: shown, Runs: 6} }
	return &cause.Cause{
		Claims: []cause.Claim{{
			Kind: cause.Pause, Says: "It needs a pause.", Trials: []cause.Trial{{Shown: 7, Runs: 12, Of: "seeds with this pause"}},
			Stacks: []cause.Stack{{Member: "n1", At: 3205 * ms, Doing: "pausing", Frames: []cause.Frame{{Function: "a/b.load", File: "a/b/disk.go", Line: 8}},
				Source: []cause.Line{{Number: 7, Text: "before()"}, {Number: 8, Text: "\tif a < b {"}}}},
			Unsynced: []string{hostile},
		}},
		Curve:   []cause.Point{point(0, 0), point(3100, 1), point(3200, 0), point(3210, 6), point(3300, 6), point(4000, 6)},
		Decided: &cause.Span{From: 3200 * ms, To: 3210 * ms}, Runs: 48, Seconds: 20,
	}
}

func told(h *history.History, from story.Sources, c *cause.Cause) *reports.Summary {
	results := checker.Judge(context.Background(), h, []string{"linearizable"}, checker.Limits{})
	return reports.Summarise(h, results, reports.Options{Sources: func() story.Sources { return from }, Cause: c})
}

func rendered(t *testing.T, s *reports.Summary, format string) string {
	t.Helper()
	var out bytes.Buffer
	f, _ := reports.Find(format)
	if err := f.Write(&out, s); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// The story has what came before the symptom, and neither a fault without an effect nor a later one.
func TestStory(t *testing.T) {
	h, sources := forgetful(t)
	s := told(h, sources, nil)
	var got []string
	for _, step := range s.Steps {
		got = append(got, strings.TrimSpace(fmt.Sprintf("%v %s %s", step.At, step.Text(), step.Quote)))
	}
	want := []string{
		"0s The register workload starts on 3 members.",
		"100ms Client 1 sends op 0 to n2, and gets the response 10.0 ms later. put x 1 → ok",
		"1s The fault kill takes n1 down. n1 was the leader. n1 had just logged: defragmenting " + hostile,
		"1.5s n2 becomes the leader in term 3, elected by n3.",
		"2s Client 1 sends op 1 to n2, and gets the response 10.0 ms later. put x 2 → ok",
		"3s n1 is started again.",
		"3.2s n2 sends n1 a snapshot.",
		"3.9s n1 logs a warning or an error: the file is short",
		"4s Client 2 sends op 2 to n1, and gets the response 2.00 ms later. This operation reveals the violation. get x → 1",
		"4.002s Stale read: " + s.Headline().Seen + ".",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	for _, format := range []string{"text", "markdown", "html"} {
		if !strings.Contains(rendered(t, s, format), "n2 sends n1 a snapshot.") {
			t.Errorf("the format %s lacks the story", format)
		}
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, story.File), []byte(rendered(t, s, "story")), 0o644); err != nil {
		t.Fatal(err)
	}
	for symptom, want := range map[string][]story.Step{s.Symptoms[0].First: s.Steps, "another one": nil} {
		if stored, err := story.Read(dir, symptom); err != nil || !reflect.DeepEqual(stored, want) {
			t.Errorf("%s: read %v, %v", symptom, stored, err)
		}
	}
}

// A heartbeat of an old term shows that a member hasn't noticed its successor.
func TestStoryOfOldLeader(t *testing.T) {
	h, sources := forgetful(t)
	sources.Traffic.Messages[2].Type = "Heartbeat"
	steps := told(h, sources, nil).Steps
	if !slices.ContainsFunc(steps, func(s story.Step) bool { return s.At == 3100*ms && s.Says == "n1 still acts as the leader of term 2." }) {
		t.Errorf("got\n%s", story.Markdown(steps))
	}
}

func TestTimeline(t *testing.T) {
	h, sources := forgetful(t)
	line := told(h, sources, nil).Timeline
	var roles, arrows []string
	for _, b := range line.Lanes[0].Bars {
		roles = append(roles, fmt.Sprint(b.From, " ", b.Label))
	}
	for _, a := range line.Arrows {
		arrows = append(arrows, fmt.Sprintf("%s %s>%s", a.Kind, line.Lanes[a.Source].Name, line.Lanes[a.Target].Name))
	}
	if want := []string{"-500ms leader in term 2", "1s down", "3s running", "3.3s follower in term 3"}; !slices.Equal(roles, want) {
		t.Errorf("roles of n1: %q", roles)
	}
	for _, want := range []string{"vote n2>n3", "lost n2>n1", "stale n1>n3", "snapshot n2>n1", "held n1>n2", "routine n2>n3", "request client 2>n1", "accused n1>client 2"} {
		if !slices.Contains(arrows, want) {
			t.Errorf("%s is not among the arrows %q", want, arrows)
		}
	}
	if marks := line.Lanes[1].Marks; len(marks) != 1 || marks[0].At != 3950*ms { // without sizes of the log, only timestamps date its lines
		t.Errorf("lines of n2: %v", marks)
	}
	if line.Decided || line.Decisive.To != 4002*ms || line.View.From > 4000*ms || line.View.To < 4002*ms || line.View == line.Whole {
		t.Errorf("it begins with %v, around %v", line.View, line.Decisive)
	}
}

// With a cause, the timeline begins at the point of no return. The page shows all of it before any chart, and what was recorded stays text.
func TestCause(t *testing.T) {
	h, sources := forgetful(t)
	s := told(h, sources, race())
	if line := s.Timeline; !line.Decided || line.Decisive != story.Span(*race().Decided) || line.View.From > 3200*ms {
		t.Errorf("it begins with %v, around %v", line.View, line.Decisive)
	}
	var findings bytes.Buffer
	if err := html.WriteFindings(&findings, html.Findings{Findings: []html.Finding{{Status: "new", Steps: s.Steps, Cause: s.Cause}}}, "."); err != nil {
		t.Fatal(err)
	}
	report := rendered(t, s, "html")
	for _, page := range []string{report, findings.String()} {
		for _, want := range []string{"A goroutine of n1 is pausing in b.load (b/disk.go:8).", "7 of 12 seeds with this pause", "<mark><b>8</b>\tif a &lt; b {</mark>",
			"Around the point of no return", "3.210 s: 6 of 6 runs", "&lt;img src=x"} {
			if !strings.Contains(page, want) {
				t.Errorf("a page lacks %q", want)
			}
		}
		if strings.Contains(page, "<img src=x") || strings.Contains(page, "ZgotmplZ") {
			t.Error("a page has markup of a recorded text, or a value that the template refused")
		}
	}
	if timeline, cause, rate := strings.Index(report, `id="timeline"`), strings.Index(report, `id="cause"`), strings.Index(report, `id="rate"`); timeline < 0 || cause < timeline || rate < cause {
		t.Errorf("the timeline is at byte %d, the cause at %d, and the throughput at %d", timeline, cause, rate)
	}
}

// A run from before traffic was recorded has a story, too. One in real time has none, and neither has one that passed.
func TestStoryWithoutSources(t *testing.T) {
	h, _ := forgetful(t)
	h.Faults, h.Evidence = nil, nil
	s := told(h, story.Sources{}, nil)
	if len(s.Steps) < 5 || !strings.Contains(rendered(t, s, "html"), "Messages between members weren&#39;t recorded in this run.") {
		t.Errorf("steps: %v", s.Steps)
	}
	h.Meta.Simulated = false
	inRealTime := told(h, story.Sources{}, race())
	h.Meta.Simulated, h.Ops = true, h.Ops[:2]
	for _, s := range []*reports.Summary{inRealTime, told(h, story.Sources{}, nil)} {
		if s.Timeline != nil || rendered(t, s, "story") != "" || strings.Contains(rendered(t, s, "html"), `id="story"`) {
			t.Errorf("%s has a story", s.Verdict)
		}
	}
}

// However much happened, the story and the page stay short, keep what is near the symptom, and say what they leave out.
func TestLongStory(t *testing.T) {
	tier.Slow(t, "it draws the reports of a long run")
	h, sources := forgetful(t)
	var log bytes.Buffer
	for i := range time.Duration(20_000) {
		at := i * 400 * time.Microsecond
		fmt.Fprintf(&log, "%s INFO line %d %s\n", h.Meta.Epoch.Add(at).Format("2006-01-02T15:04:05.000Z"), i, strings.Repeat("x", 300))
		sources.Traffic.Messages = append(sources.Traffic.Messages, traffic.Message{Sent: at, Left: at, From: "n2", To: "n3", Fate: []traffic.Fate{traffic.Passed, traffic.Lost}[i%2]})
	}
	sources.Logs["n3"] = log.Bytes()
	for i := range time.Duration(1000) {
		at := 2000*ms + i*5*ms
		h.Faults = append(h.Faults, history.Fault{ID: 3 + int(i), Name: "delay", Nodes: []history.NodeID{"n3"}, Start: at, Active: at, Heal: at + ms, End: at + ms, TookEffect: true})
	}
	slices.SortStableFunc(h.Faults, func(a, b history.Fault) int { return int((a.Start - b.Start) / ms) })
	s := told(h, sources, race())
	page := rendered(t, s, "html")
	if len(s.Steps) != story.MostSteps || len(page) > 1<<20 {
		t.Errorf("%d steps, %d bytes", len(s.Steps), len(page))
	}
	for _, want := range []string{"other faults before the first symptom", "too many log lines", "too many messages", "too many faults", "line 10512 "} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

// What Whitewater has written by itself is part of the story, and so is a snapshot that the member restored. Lines that it logs all the time
// aren't quoted. The timeline begins with the writes and the restart in view.
func TestStoryOfOwnStore(t *testing.T) {
	h, _ := forgetful(t)
	h.Evidence, h.Ops[2].Node, h.Ops[2].Result.By = nil, "n3", "n1"
	var log bytes.Buffer
	for at := 1000 * ms; at < 5000*ms; at += 50 * ms {
		stamp := h.Meta.Epoch.Add(at).Format("2006-01-02T15:04:05.000Z")
		if fmt.Fprintf(&log, "%s WARN heartbeat %d took long\n", stamp, at/ms); at == 4050*ms {
			fmt.Fprintf(&log, "%s INFO restored from snapshot 2-41\n", stamp)
		}
	}
	s := told(h, story.Sources{Logs: map[history.NodeID][]byte{"n1": log.Bytes()}, Probes: []history.Op{{
		ID: 7, Node: "n1", Stage: history.Probe, Call: 1990 * ms, Return: 1995 * ms, Result: history.Result{Error: "EOF"},
		Request: history.Request{Kind: history.Put, Key: "probe-last", Value: strings.Repeat("x", 20<<10)},
	}}}, nil)
	var got []string
	for _, step := range s.Steps {
		got = append(got, strings.TrimSpace(step.Text()+" "+step.Quote))
	}
	want := []string{
		"The register workload starts on 3 members. Whitewater adds 1 request of its own around the faults.",
		"Client 1 sends op 0 to n2, and gets the response 10.0 ms later. put x 1 → ok",
		"Whitewater itself sends op 7 to n1, and gets no definite result 5.00 ms later. put probe-last (20.0 KiB) → unknown: EOF",
		"The fault kill takes n1 down. n1 was the leader.",
		"Client 1 sends op 1 to n2, and gets the response 10.0 ms later. put x 2 → ok",
		"n1 is started again.",
		"n1 logs this about restoring a snapshot: restored from snapshot 2-41",
		"Client 2 sends op 2 to n1, and gets the response 2.00 ms later. This operation reveals the violation. get x → 1",
		"Stale read: " + s.Headline().Seen + ".",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	if view := s.Timeline.View; view.From > 100*ms || view.To < 4002*ms {
		t.Errorf("the timeline begins with %v", view)
	}
}

// A member can survive errors of its disk, so the story only has the restarts that the run has seen.
func TestStoryOfDiskErrors(t *testing.T) {
	const strike = "1s The fault disk breaks the disk of n1."
	for name, c := range map[string]struct {
		state    string
		evidence []string
		want     []string
	}{
		"it goes on":        {"running", nil, []string{strike}},
		"it exits":          {"exited", nil, []string{strike, "2s n1 is started again."}},
		"it serves no more": {"running", []string{"n1 served no write after its disk was repaired, so it was restarted"}, []string{strike, "3s n1 is started again."}},
	} {
		h, _ := forgetful(t)
		h.Statuses = []history.Status{{At: 2500 * ms, Node: "n1", State: c.state}}
		h.Faults = []history.Fault{{
			Name: "disk", Nodes: []history.NodeID{"n1"}, Start: 2000 * ms, Active: 2000 * ms, Heal: 3000 * ms, End: 4000 * ms, TookEffect: true,
			Effects: []history.Effect{history.Kills, history.BreaksDisk, history.SparesData}, Evidence: c.evidence,
		}}
		var got []string
		for _, step := range told(h, story.Sources{}, nil).Steps {
			if step.Kind == story.Fault || step.Kind == story.Heal {
				got = append(got, fmt.Sprint(step.At, " ", step.Says))
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// A rolling upgrade restarts one member after another, and may not have got to the last one when the symptom appears.
func TestStoryOfAnUpgrade(t *testing.T) {
	h, _ := forgetful(t)
	h.Faults = []history.Fault{{
		Name: "upgrade", Nodes: []history.NodeID{"n1", "n2"}, Start: 2000 * ms, Active: 9000 * ms, Heal: 9000 * ms, End: 9000 * ms, TookEffect: true,
		Effects: []history.Effect{history.Kills, history.Finishes}, Switches: []history.Switch{{Node: "n1", At: 3000 * ms}, {Node: "n2", At: 8000 * ms}},
	}}
	var got []string
	for _, step := range told(h, story.Sources{}, nil).Steps {
		if step.Kind == story.Fault || step.Kind == story.Heal {
			got = append(got, fmt.Sprint(step.At, " ", step.Says))
		}
	}
	if want := []string{"1s The fault upgrade begins to restart n1 and n2.", "2s n1 is started on the new build."}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
