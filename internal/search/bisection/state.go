package bisection

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/text/jsonfile"
	"github.com/whitewater-kv/whitewater/reports"
)

// document is a search for programs, and for the next call that continues it.
type document struct {
	Schema   string  `json:"schema"`
	Scenario string  `json:"scenario"`
	Good     string  `json:"good"`
	Bad      string  `json:"bad"`
	Symptom  Symptom `json:"symptom"`
	Seed     uint64  `json:"seed"` // of the first run of each release; it goes up by one each time
	// Bug is the first violation of the bad release that fits Symptom. Only the same bug counts from then on.
	Bug     *symptom.Symptom `json:"bug,omitempty"`
	Runs    []run            `json:"runs"`
	Skipped []skipped        `json:"skipped,omitempty"`
	Result  *result          `json:"result,omitempty"`
}

type run struct {
	Release string  `json:"release"`
	Seed    uint64  `json:"seed"`
	Outcome string  `json:"outcome"` // one of outcomeWords
	Reason  string  `json:"reason"`
	Seconds float64 `json:"seconds"`
	Run     string  `json:"run,omitempty"` // its folder, relative to the store
}

// outcomeWords are the outcomes of runs, in the order of package bisect.
var outcomeWords = []string{"unknown", "good", "bad"}

// skipped is a release that was not tested.
type skipped struct {
	Release string `json:"release"`
	Reason  string `json:"reason"`
}

type result struct {
	Release  string   `json:"release,omitempty"`  // the one that changed; empty: not found
	Before   string   `json:"before,omitempty"`   // the tested release before it
	Untested []string `json:"untested,omitempty"` // releases between the two
	Error    float64  `json:"error,omitempty"`    // probability that Release is wrong
	Text     string   `json:"text"`
	ExitCode int      `json:"exit_code"`
}

const schema = "whitewater/bisect/1"

// load names the search's file after what was asked, and reads it if it exists.
func (b *Bisection) load() error {
	s, good, bad := b.opts.Scenario, string(b.opts.Good), string(b.opts.Bad)
	b.document = document{Schema: schema, Scenario: s.Name, Good: good, Bad: bad, Symptom: b.opts.Symptom, Runs: []run{}}
	asked, err := json.Marshal(b.document)
	if err != nil {
		return err
	}
	if b.opts.Simulated {
		asked = append(asked, "simulated"...)
	}
	key := sha256.Sum256(append(asked, s.YAML()...))
	b.file = filepath.Join(b.opts.Store, fmt.Sprintf("bisect-%s-%s-%s-%x.json", s.Name, good, bad, key[:4]))
	if b.opts.Fresh {
		return nil
	}
	err = jsonfile.Read(b.file, &b.document)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
	case b.Schema != schema:
		err = fmt.Errorf("unknown schema %q", b.Schema)
	case b.Good != good || b.Bad != bad:
		err = fmt.Errorf("its good and bad releases are %q and %q; expected %s and %s", b.Good, b.Bad, good, bad)
	}
	if err != nil {
		err = fmt.Errorf("read the earlier search in %s: %w\nto start over, use --fresh", b.file, err)
		return &campaign.Error{Exit: reports.ExitEnvironment, Err: err}
	}
	b.Result, b.Skipped = nil, nil // skipped releases get another chance
	return nil
}

// store writes the search beside the scenarios' folders.
func (b *Bisection) store() error {
	if err := jsonfile.Write(campaign.Save, b.file, b.document); err != nil {
		return fmt.Errorf("store the search: %w", err)
	}
	return nil
}
