// Package selftest is the strategy that tests the checks with planted bugs.
package selftest

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Options say which planted bugs are looked for.
type Options struct {
	Names                     []string      // none = all
	Controls, Bugs, Mutations bool          // the kinds
	Duration                  time.Duration // of a run with a bug of the in-memory store
	Temp                      string        // a folder for these runs; each is removed when it has been judged
	Log                       io.Writer     // gets a line for each of these bugs
	// Load returns a built-in scenario.
	Load func(name string) (*scenarios.Scenario, error)
}

// The kinds of trials.
const (
	control  = "control"  // a real cluster, used wrongly
	bug      = "bug"      // a store that is wrong
	mutation = "mutation" // a history with an error
)

// schema names the format of a trial in JSON.
const schema = "whitewater/selftest/1"

// trial is one planted mistake, and the checks that noticed it.
type trial struct {
	Schema   string   `json:"schema"`
	Name     string   `json:"name"`
	Kind     string   `json:"kind"`
	Doc      string   `json:"doc"`
	Workload string   `json:"workload"`
	Expected []string `json:"expected,omitempty"` // the checkers that should notice
	Caught   []string `json:"caught"`             // those that did
	Noticed  bool     `json:"noticed"`
	Seconds  float64  `json:"seconds"`
	Error    string   `json:"error,omitempty"`

	job  campaign.Job // its first run
	runs int          // that have been started
}

// bugRuns is how many runs a bug gets to show itself: it strikes by chance.
const bugRuns = 3

// Selftest goes through the trials. Only those of the in-memory store run side by side.
type Selftest struct {
	log     io.Writer
	trials  []*trial
	waiting []*trial
	running map[string]*trial // by the names of their jobs
}

// New prepares the trials.
func New(opts Options) (*Selftest, error) {
	all, err := catalog(opts)
	if err != nil {
		return nil, err
	}
	var names []string
	s := &Selftest{log: opts.Log, running: map[string]*trial{}}
	kinds := map[string]bool{control: opts.Controls, bug: opts.Bugs, mutation: opts.Mutations}
	for _, t := range all {
		names = append(names, t.Name)
		if kinds[t.Kind] && (len(opts.Names) == 0 || slices.Contains(opts.Names, t.Name)) {
			s.trials = append(s.trials, t)
		}
	}
	for _, name := range opts.Names {
		if !slices.Contains(names, name) {
			return nil, scenarios.Unknown("mistake", name, names)
		}
	}
	s.waiting = slices.Clone(s.trials)
	return s, nil
}

// Next implements campaign.Strategy.
func (s *Selftest) Next() (campaign.Job, bool) {
	if len(s.waiting) == 0 {
		return campaign.Job{}, false
	}
	t := s.waiting[0]
	for _, other := range s.running {
		if t.Kind != bug || other.Kind != bug {
			return campaign.Job{}, false
		}
	}
	job := t.job
	job.Name = t.Name
	if job.Scenario != nil {
		job.Scenario = campaign.Nth(job.Scenario, t.runs)
	}
	t.runs++
	s.waiting, s.running[job.Name] = s.waiting[1:], t
	return job, true
}

// Record implements campaign.Strategy.
func (s *Selftest) Record(r campaign.Result) error {
	t := s.running[r.Name]
	delete(s.running, r.Name)
	t.add(r)
	switch {
	case t.Kind != bug:
	case !t.Noticed && t.Error == "" && t.runs < bugRuns && !r.Interrupted:
		s.waiting = slices.Insert(s.waiting, 0, t)
	default:
		fmt.Fprintln(s.log, campaign.Tick(t.Noticed), t.Name)
	}
	return nil
}

// add counts a run of the trial.
func (t *trial) add(r campaign.Result) {
	t.Seconds += r.Took.Seconds()
	if r.Err != nil {
		t.Error = r.Err.Error()
	}
	if r.Summary == nil {
		return
	}
	for _, c := range r.Summary.Checks {
		if c.Verdict == checker.Fail {
			t.Caught = append(t.Caught, c.Checker)
		}
		if c.Bug != "" {
			t.Error = strings.TrimSpace(c.Checker + ": " + c.Bug)
		}
	}
	t.Noticed = len(t.Caught) > 0
	if t.Kind == control { // its scenario expects the violation
		t.Noticed = r.Exit() == reports.ExitPass
	}
}

// Conclude implements campaign.Strategy. Trials that were not begun are left out.
func (s *Selftest) Conclude(signal int) (campaign.Outcome, error) {
	var begun []*trial
	noticed := 0
	rows := [][]string{{"", "planted bug", "kind", "found by", "expected", ""}}
	for _, t := range s.trials {
		if t.runs == 0 {
			continue
		}
		begun = append(begun, t)
		if t.Noticed {
			noticed++
		}
		rows = append(rows, []string{
			campaign.Tick(t.Noticed), t.Name, t.Kind, strings.Join(t.Caught, ","), strings.Join(t.Expected, ","),
			strings.TrimSpace(t.Doc + " " + t.Error),
		})
	}
	o := campaign.Outcome{Exit: signal, Table: rows, Document: begun}
	o.Text = fmt.Sprintf("\n%d of %d planted bugs found\n", noticed, len(begun))
	if signal == 0 && (noticed < len(s.trials) || noticed == 0) {
		o.Exit = reports.ExitUnknown
	}
	return o, nil
}
