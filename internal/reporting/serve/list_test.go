package serve

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/store"
)

// listed is what the list answers to a query: "verdict scenario", the newest first.
func (s *shop) listed(query string) string {
	s.t.Helper()
	var answer struct{ Runs []Run }
	if err := json.Unmarshal(s.get("/api/runs"+query, http.StatusOK).Body.Bytes(), &answer); err != nil {
		s.t.Fatal(err)
	}
	var lines []string
	for _, r := range answer.Runs {
		lines = append(lines, r.Words()+" "+r.Scenario)
	}
	return strings.Join(lines, ", ")
}

func TestList(t *testing.T) {
	s := open(t)
	s.has(s.get("/", http.StatusOK), "There are no runs in", "whitewater run --store elsewhere")
	s.judged("calm", "2026-11-22T06:15:00Z", "PASS", 0)
	s.judged("register-chaos", "2026-11-22T06:16:00Z", "VIOLATION", 1)
	s.begin("register-chaos", "2026-11-22T06:17:00Z")
	s.begin("cluster", "2026-11-22T06:18:00Z") // from "cluster up"
	lost := s.begin("calm", "2026-11-22T06:14:00Z")
	if err := lost.Finish(); err != nil { // recorded, and never judged
		t.Fatal(err)
	}
	for query, want := range map[string]string{
		"":                    "RUNNING register-chaos, VIOLATION register-chaos, PASS calm, NOT CHECKED calm",
		"?scenario=calm":      "PASS calm, NOT CHECKED calm",
		"?verdict=VIOLATION":  "VIOLATION register-chaos",
		"?verdict=not-passed": "VIOLATION register-chaos, NOT CHECKED calm",
		"?q=违反一致性":            "VIOLATION register-chaos",
		"?q=1,000+12.5":       "VIOLATION register-chaos, PASS calm",
		"?q=" + url.QueryEscape(localTime(time.Date(2026, 11, 22, 6, 14, 0, 0, time.UTC))): "NOT CHECKED calm",
		"?q=violation":                    "VIOLATION register-chaos",
		"?q=REASON+3.7.3":                 "VIOLATION register-chaos, PASS calm",
		"?q=20261122T0617":                "RUNNING register-chaos",
		"?q=nothing+of+the+kind":          "",
		"?page=2":                         "",
		"?page=9223372036854775807":       "",
		"?scenario=calm&verdict=PASS":     "PASS calm",
		"?scenario=calm&verdict=PASS&q=7": "PASS calm",
	} {
		if got := s.listed(query); got != want {
			t.Errorf("%s:\n got %s\nwant %s", query, got, want)
		}
	}
	w := s.get("/?q=reason", http.StatusOK)
	s.has(w, "VIOLATION", "the &lt;b&gt;reason&lt;/b&gt; of it", "12.5 s", "1,000", "etcd 3.7.3 × 3", `class="badge bad"`, `class="badge good"`, "1–2 of 2 matching (4 in all)")
	s.get("/?page=zero", http.StatusBadRequest)
	s.get("/api/runs?page=-1", http.StatusBadRequest)
}

func TestPaging(t *testing.T) {
	s := open(t)
	at := time.Date(2026, 11, 22, 0, 0, 0, 0, time.UTC)
	for i := range perPage + 3 {
		s.judged("calm", at.Add(time.Duration(i)*time.Minute).Format(time.RFC3339), "PASS", 0)
	}
	w := s.get("/?scenario=calm", http.StatusOK)
	s.has(w, "1–50 of 53", `name="page" value="2"`)
	w = s.get("/?page=2&scenario=calm", http.StatusOK)
	s.has(w, "51–53 of 53", `name="page" value="1"`)
	if strings.Contains(w.Body.String(), `id="older"`) {
		t.Error("there is no third page")
	}
	if last := s.get("/?page=9&scenario=calm", http.StatusFound).Header().Get("Location"); last != "/?page=2&scenario=calm" {
		t.Errorf("a page past the end leads to %s", last)
	}
}

// A mark stays when its run is on another page, or doesn't match the filter.
func TestMarks(t *testing.T) {
	s := open(t)
	shown := "calm/" + s.judged("calm", "2026-11-22T06:15:00Z", "PASS", 0).ID()
	filtered := "storm/" + s.judged("storm", "2026-11-22T06:16:00Z", "PASS", 0).ID()
	w := s.get("/?scenario=calm&base="+shown+"&new="+filtered, http.StatusOK)
	s.has(w, `name="base" value="`+shown+`" checked`, `<input type="hidden" name="new" value="`+filtered+`">`, "Also marked: 0 base, 1 new")
	s.has(s.get("/?q=nothing&base="+shown, http.StatusOK), `<a href="/?base=`+url.QueryEscape(shown)+`">`)
}

// The list shows the settings in which the runs of a scenario differ, and the search finds them.
func TestListSettings(t *testing.T) {
	s := open(t)
	for nodes, verdict := range map[int]string{1: "UNKNOWN", 3: "PASS"} {
		run := s.begin("calm", "2026-11-22T06:15:00Z")
		scenario := fmt.Sprintf("version: 1\nname: calm\nseed: %d\ntarget: {name: memkv, nodes: %[1]d}\n", nodes)
		if err := run.Write("scenario.yaml", []byte(scenario)); err != nil {
			t.Fatal(err)
		}
		s.end(run, verdict, 0)
	}
	s.has(s.get("/", http.StatusOK), "calm <code>target.nodes=1</code><span", "calm <code>target.nodes=3</code><span")
	if got := s.listed("?q=target.nodes%3D1"); got != "UNKNOWN calm" {
		t.Errorf("the search finds %q", got)
	}
}

// A run that is judged again is read again, and one that was pruned is gone.
func TestListAgain(t *testing.T) {
	s := open(t)
	run := s.judged("calm", "2026-11-22T06:15:00Z", "PASS", 0)
	if got := s.listed(""); got != "PASS calm" {
		t.Fatal(got)
	}
	s.end(run, "CLAIM MISSED", 3)
	if got := s.listed(""); got != "CLAIM MISSED calm" {
		t.Errorf("judged again: %s", got)
	}
	if _, err := store.Prune(s.root, store.Keep{}, time.Now()); err != nil {
		t.Fatal(err)
	}
	if got := s.listed(""); got != "" {
		t.Errorf("pruned: %s", got)
	}
	s.get(address("calm", run.ID()), http.StatusNotFound)
}
