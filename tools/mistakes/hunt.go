package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// hunt is what this program needs of a hunt's state.
type hunt struct {
	Runs     int       `json:"runs"`
	Passed   int       `json:"passed"`
	Seconds  float64   `json:"processor_seconds"`
	Findings []finding `json:"findings"`
	// Started says, for each number of members, whether such a cluster has started.
	Started  map[int]bool `json:"started"`
	Programs struct {
		Changed []changedAnswer `json:"changed_answers"`
	} `json:"programs"`
}

type finding struct {
	Title    string    `json:"title"`
	Known    *struct{} `json:"known"`
	Accepted *struct{} `json:"accepted"`
	Seconds  float64   `json:"found_after"`
	Blame    *blame    `json:"blame"`
}

func readHunt(dir string) (h hunt, err error) {
	data, err := os.ReadFile(filepath.Join(dir, "hunt.json"))
	if err == nil {
		err = json.Unmarshal(data, &h)
	}
	return h, err
}

// symptom returns the title without what the finding needs, which differs from run to run.
func (f finding) symptom() string {
	symptom, _, _ := strings.Cut(f.Title, " [")
	return symptom
}

// news returns the first finding that is neither known nor accepted, and that the unchanged server doesn't have either. The hunt in that server misses some
// of its rare bugs, so ignore has the titles of the others; it may be nil.
func (h hunt) news(baseline hunt, ignore *regexp.Regexp) (finding, bool) {
	for _, f := range h.Findings {
		old := slices.ContainsFunc(baseline.Findings, func(old finding) bool { return old.symptom() == f.symptom() })
		if f.Known == nil && f.Accepted == nil && !old && (ignore == nil || !ignore.MatchString(f.Title)) {
			return f, true
		}
	}
	return finding{}, false
}

// earlierHunt is the name that the hunt in the unchanged server has beside that for a mistake.
const earlierHunt = "unchanged"

// examine hunts for one mistake until the hunt has a new finding, or has used its budget. It says how that ended.
func (o *options) examine(ctx context.Context, s *server, m mistake, number int, baseline hunt) (outcome string, err error) {
	undo, err := s.plant(m)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, undo()) }()
	return o.hunt(ctx, s, "mistake", number, func(h hunt) string { return o.outcomeOf(h, baseline) })
}

// hunt runs the command until outcomeOf says how its hunt has ended.
func (o *options) hunt(ctx context.Context, s *server, name string, number int, outcomeOf func(hunt) string, args ...string) (outcome string, err error) {
	store := filepath.Join(o.work, fmt.Sprintf("seed-%d-%s-%d", o.seed, name, number))
	if err := os.RemoveAll(store); err != nil {
		return "", err
	}
	if err := os.CopyFS(filepath.Join(store, "hunts", earlierHunt), os.DirFS(o.reached)); err != nil { // so its findings aren't explained again
		return "", err
	}
	if !slices.Contains(o.command, "--budget") {
		args = append(args, "--budget", "0")
	}
	for _, arg := range slices.Backward(o.command[1:]) {
		args = slices.Insert(args, 0, strings.ReplaceAll(arg, "{}", s.root))
	}
	hunting, stop := context.WithCancel(ctx)
	defer stop()
	var said bytes.Buffer
	cmd := exec.CommandContext(hunting, o.command[0], append(args, "--store", store, "--seed", fmt.Sprint(number), "--quiet")...)
	cmd.Cancel, cmd.WaitDelay, cmd.Stderr = func() error { return cmd.Process.Signal(os.Interrupt) }, time.Minute, &said
	if err := cmd.Start(); err != nil {
		return "", err
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	for over := false; outcome == "" && !over; {
		select {
		case <-ended:
			over = true
		case <-time.After(time.Second):
		}
		if outcome = outcomeOf(huntIn(store)); outcome != "" && !over {
			stop()
			<-ended
		}
	}
	if outcome == "" { // the server doesn't compile, or doesn't start
		outcome = "the hunt gave up: " + strings.Join(strings.Fields(string(said.Bytes()[max(0, said.Len()-300):])), " ")
	}
	return outcome, ctx.Err()
}

// huntIn returns the hunt that is under way in a store.
func huntIn(store string) (h hunt) {
	if dirs, _ := filepath.Glob(filepath.Join(store, "hunts", "[0-9]*")); len(dirs) > 0 { // the pattern is right
		h, _ = readHunt(dirs[0]) // it is written after the first run
	}
	return h
}

// outcomeOf says how a hunt has ended; "" = it should go on.
func (o *options) outcomeOf(h, baseline hunt) string {
	if f, found := h.news(baseline, o.ignore); found && f.Seconds <= o.budget.Seconds() {
		return fmt.Sprintf("found after %.0f s: %s", f.Seconds, f.Title)
	}
	if h.Seconds >= o.budget.Seconds() {
		if started, tried := h.Started[3]; tried && !started && baseline.Started[3] { // the hunt goes on with single members, and doesn't pass
			return "found without a finding: no cluster of 3 members has started"
		}
		return fmt.Sprintf("survived %d runs, of which %d passed", h.Runs, h.Passed)
	}
	return ""
}
