package serve

import (
	"net/http"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/reporting/html/chinese"
	"github.com/whitewater-kv/whitewater/internal/reporting/listing"
)

// livePage is a live page before its script has filled it.
type livePage struct {
	*runPage
	API    string
	Window int // how many seconds its charts show
	// Following is set if the page moves on to the next run when its own has ended.
	Following *following
	Drawn     map[string]string // what the script writes, with its Chinese text
}

// following is what a page that follows all runs shows besides the current one.
type following struct {
	Command   string     // that begins a run
	Campaigns []campaign // those that are running, or that the latest runs belong to
	Latest    []row      // the newest runs that have ended
}

// latestShown is the length of following.Latest.
const latestShown = 5

// drawn are the texts that the script of live pages writes, beside a run's reason.
var drawn = []string{
	"ok", "unknown", "fail", "longest", "time", "closed loop", "term", "none", "now", "took effect", "no effect seen", "none so far", "The report",
	"not healed",
	"The cluster is being launched.", "Warm-up: checked, not measured.", "Under load.", "Faults are healed, members catch up.",
	"Every key is read through every member.", "The history is being checked.", "Reading what was recorded so far.",
	"The run has ended, and was not checked. To check it:", "Lost the connection to the server:",
	"leader", "follower", "no leader", "silent", "killed", "paused", "stopped", "exited", "running",
	"PASS", "VIOLATION", "CLAIM MISSED", "UNKNOWN", "ENVIRONMENT", "INTERNAL ERROR", "INTERRUPTED", running, notChecked,
}

func inChinese(texts ...string) map[string]string {
	all := map[string]string{}
	for _, text := range texts {
		if translated, ok := chinese.Translate(text); ok {
			all[text] = translated
		}
	}
	return all
}

func (s *site) live(w http.ResponseWriter, r *http.Request) error {
	follows := r.URL.Query().Has("follow")
	f, err := s.find(r)
	if err != nil && follows { // a hunt removes most of its runs as soon as they end
		return s.current(w, r)
	}
	if err != nil {
		return err
	}
	defer f.files.Close()
	run, err := s.runPage(f)
	if err != nil {
		return err
	}
	p := livePage{runPage: run, API: "/api" + address(f.scenario, f.id, "live"), Window: secondsKept, Drawn: inChinese(append([]string{run.Reason}, drawn...)...)}
	if follows {
		if p.Following, err = s.following(f.path); err != nil {
			return err
		}
	}
	return s.show(w, http.StatusOK, "live", frame{Title: "Live: " + f.id, Tab: "live", Run: run, Page: p})
}

// following returns what has happened around the run in a folder; "" = no run is shown.
func (s *site) following(shown string) (*following, error) {
	c, err := s.contents()
	if err != nil {
		return nil, err
	}
	ended := slices.DeleteFunc(c.runs, func(r listing.Run) bool { return r.Running || r.Path == shown })
	f := &following{Command: s.command("run"), Latest: c.rows(ended[:min(len(ended), latestShown)])}
	for _, e := range c.campaigns {
		if e.Running || slices.ContainsFunc(f.Latest, func(r row) bool { return slices.Contains(e.Runs, r.Ref) }) {
			f.Campaigns = append(f.Campaigns, e)
		}
	}
	return f, nil
}

// current leads to the run under way; if there is none, its page waits for one.
func (s *site) current(w http.ResponseWriter, r *http.Request) error {
	runs, err := s.underWay()
	if err != nil {
		return err
	}
	if len(runs) > 0 {
		http.Redirect(w, r, runs[0].URL+"?follow", http.StatusFound)
		return nil
	}
	f, err := s.following("")
	if err != nil {
		return err
	}
	return s.show(w, http.StatusOK, "live", frame{Title: "Live", Tab: "live", Page: livePage{Following: f}})
}

// currentJSON names the runs under way, the newest first.
func (s *site) currentJSON(w http.ResponseWriter, _ *http.Request) error {
	runs, err := s.underWay()
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, map[string]any{"runs": runs})
}

// runUnderWay is a run in progress, with the address of its live page.
type runUnderWay struct {
	Scenario string `json:"scenario"`
	ID       string `json:"id"`
	URL      string `json:"url"`
}

func (s *site) underWay() ([]runUnderWay, error) {
	all, err := s.directory.Running()
	runs := []runUnderWay{}
	for _, r := range slices.DeleteFunc(all, isCluster) {
		runs = append(runs, runUnderWay{r.Scenario, r.ID, address(r.Scenario, r.ID, "live")})
	}
	return runs, err
}
