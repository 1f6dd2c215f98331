package hunt

import (
	"bytes"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/machine/filelock"
)

// Overview is a stored hunt in a list.
type Overview struct {
	Name     string // of its folder
	Target   string
	Began    time.Time
	Verdict  string   // of its last call, in upper case; "" = that call hasn't concluded
	Tried    int      // how many scenarios it has run
	Runs     []string // those that it keeps, as SCENARIO/ID
	Findings []Listed
}

// Listed is a finding in an Overview.
type Listed struct {
	Title string
	Run   string // SCENARIO/ID; "" = it has none
	// Number is its place on the page of findings, from 1; 0 = it is among the accepted ones.
	Number int
}

// Overviews returns the stored hunts, the oldest first.
func (s Store) Overviews() (all []Overview, err error) {
	entries, hunts, err := s.ledger()
	if err != nil {
		return nil, err
	}
	for _, h := range hunts {
		o := Overview{Name: h.name, Target: h.tested(), Began: h.Began, Verdict: strings.ToUpper(h.Verdict), Tried: h.Runs}
		for _, id := range h.kept() {
			if id != "" {
				o.Runs = append(o.Runs, path.Join(scenarioName, id))
			}
		}
		for _, f := range h.Findings {
			listed := Listed{Title: f.Title, Number: numberOnPage(entries, h, f)}
			if f.Run != "" {
				listed.Run = path.Join(scenarioName, f.Run)
			}
			o.Findings = append(o.Findings, listed)
		}
		all = append(all, o)
	}
	return all, nil
}

// numberOnPage returns Listed.Number. If a later hunt has shown the same bug, the page has both as one finding.
func numberOnPage(entries []*entry, h *State, f *Finding) int {
	at := slices.IndexFunc(entries, func(e *entry) bool { return e.hunt == h && e.Number == f.Number })
	if at < 0 {
		at = slices.IndexFunc(entries, func(e *entry) bool {
			return e.hunt != h && e.hunt.sameStore(h) && symptom.Same(&e.Symptom, &f.Symptom)
		})
	}
	if at < 0 || entries[at].status == statusAccepted { // those come last, so they don't change the other numbers
		return 0
	}
	return at + 1
}

// Folder is where the hunts have their folders.
func (s Store) Folder() string { return filepath.Join(s.Root, huntsFolder) }

// Running reports whether a process is running the hunt with this name.
func (s Store) Running(name string) bool {
	folder, err := os.Open(filepath.Join(s.Folder(), name))
	if err != nil {
		return false
	}
	defer folder.Close()
	return !filelock.Share(folder)
}

// WritePage writes the page of findings as the store would have it now.
func (s Store) WritePage(w io.Writer) error { return s.writePage(w, s.Root) }

// UpdatePage replaces the stored page of findings, for example after runs were removed.
func (s Store) UpdatePage() error {
	var page bytes.Buffer
	if err := s.WritePage(&page); err != nil {
		return err
	}
	return campaign.Save(s.Page(), page.Bytes())
}
