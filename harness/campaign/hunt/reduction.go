package hunt

import (
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/symptom"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/probe"
	"github.com/whitewater-kv/whitewater/harness/campaign/shrink"
	"github.com/whitewater-kv/whitewater/scenarios"
)

const (
	// attempts is how many seeds a smaller scenario gets to show a finding.
	attempts = 2
	// mostShrinkRuns ends the shrinking of one finding in one call.
	mostShrinkRuns = 60
	// mostMisses ends it earlier. After so many runs in a row without the finding, further ones would only find it by luck.
	mostMisses = 20
	// otherSeeds is how many further seeds of a shrunk scenario are tried. Their rate says what a run without the finding is worth later.
	otherSeeds = 6
)

// reduction is the work on a finding after its first run: it is shrunk, turned into a list of requests, and then tried with other seeds.
// It has one job at a time.
type reduction struct {
	search *shrink.Simulated
	list   *shrink.Requests    // nil until the load is shrunk
	root   string              // of all runs
	shrunk *scenarios.Scenario // the smallest so far
	runs   int
	misses int // in a row
	busy   bool
	took   time.Duration // the run from which it starts; 0 = not known
}

// reduce plans what is left to do for a finding.
func (h *Hunt) reduce(f *Finding) error {
	s, err := f.scenario()
	switch {
	case err != nil:
		return err
	case !f.Shrunk:
		r := &reduction{search: shrink.NewOfScenario(f.quicker(*s), harness.ExactSchedule(s), attempts), shrunk: s, root: h.opts.Store.Root}
		h.reductions[f], f.Shrunk = r, r.done()
	case f.Seeds < otherSeeds:
		h.reductions[f] = &reduction{shrunk: s, root: h.opts.Store.Root}
	}
	return nil
}

// beginWith makes a run the one from which a finding is shrunk.
func (h *Hunt) beginWith(f *Finding, seen symptom.Symptom, result campaign.Result) error {
	f.adopt(seen, result)
	err := h.reduce(f)
	if err == nil {
		h.reductions[f].took = result.Took
	}
	return err
}

// preferQuicker takes another run of a known bug. Those are shrunk last, so until then they keep the quickest run that names them.
func (h *Hunt) preferQuicker(f *Finding, seen symptom.Symptom, result campaign.Result) error {
	r := h.reductions[f]
	if seen.Known == nil || f.Known == nil || r == nil || f.Shrunk || r.busy || r.runs > 0 || r.took > 0 && r.took <= result.Took {
		return nil
	}
	return h.beginWith(f, seen, result)
}

func (f *Finding) scenario() (*scenarios.Scenario, error) {
	return scenarios.Parse(fmt.Sprint("of finding ", f.Number), []byte(f.Scenario), scenarios.Names{})
}

// quicker returns a scenario without the check of power cuts, which takes longer than the run, unless the finding comes from that check.
func (f *Finding) quicker(s scenarios.Scenario) *scenarios.Scenario {
	s.Checker.PowerCuts = s.Checker.PowerCuts && f.Check == "power-cuts"
	return &s
}

// done reports whether there is no smaller scenario left to try.
func (r *reduction) done() bool {
	_, more := r.search.Next()
	return !more || r.runs >= mostShrinkRuns || r.misses >= mostMisses
}

func (r *reduction) next(f *Finding) campaign.Job {
	r.busy = true
	if f.Shrunk && f.Seeds == 0 && f.Test+f.NoTest == "" && r.list == nil {
		r.list = shrink.NewRequests(r.root, f.Run, f.quicker(*r.shrunk), new(f.Symptom))
	}
	if r.listing() {
		job, _ := r.list.Next()
		return job
	}
	if f.Shrunk {
		return campaign.Job{Scenario: campaign.Nth(r.shrunk, attempts+f.Seeds)} // shrinking has tried the seeds before these
	}
	job, _ := r.search.Next()
	return job
}

// listing reports whether the search for a list of requests is under way.
func (r *reduction) listing() bool {
	if r.list == nil {
		return false
	}
	_, more := r.list.Next()
	return more
}

// recordListed takes a run of that search. Only its last one can become the finding's run.
func (h *Hunt) recordListed(f *Finding, seen *symptom.Symptom, result campaign.Result) (news []string) {
	r := h.reductions[f]
	if r.list.RecordShown(seen != nil); !r.list.Found() {
		return nil
	}
	f.adopt(*seen, result)
	f.Shrunk, r.shrunk = true, result.Scenario
	if test, whyNot := r.list.Test(f.Run); whyNot != nil {
		f.NoTest = whyNot.Error()
	} else {
		f.Test = string(test)
	}
	return append([]string{fmt.Sprintf("finding %d is shrunk to %s", f.Number, f.size())}, h.merge(f)...)
}

// recordSmaller takes a run of a finding's reduction.
func (h *Hunt) recordSmaller(f *Finding, result campaign.Result) (news []string) {
	r := h.reductions[f]
	if r == nil {
		return nil // it has been merged while this run was under way
	}
	r.busy = false
	var seen *symptom.Symptom
	if result.Summary != nil {
		seen = probe.Bug{Symptom: &f.Symptom}.In(result.Summary).Symptom
	}
	switch {
	case result.Interrupted:
	case r.listing():
		return h.recordListed(f, seen, result)
	case f.Shrunk:
		if f.Seeds++; seen != nil {
			f.Shown++
		}
		if f.Seeds >= otherSeeds {
			delete(h.reductions, f)
			f.Elusive = f.Shown == 0
			return h.merge(f)
		}
	default:
		r.runs, r.misses = r.runs+1, r.misses+1
		if r.search.RecordShown(seen != nil); seen != nil {
			f.adopt(*seen, result)
			r.shrunk, r.misses = result.Scenario, 0
		}
		if f.Shrunk = r.done(); f.Shrunk {
			news = []string{fmt.Sprintf("finding %d is shrunk to %s", f.Number, f.size())}
		}
		return append(news, h.merge(f)...)
	}
	return nil
}

// merge makes one finding of all that have turned out to be the same as one that has changed. Until they are shrunk, a fault that two findings
// have in common may be a coincidence, so at least one must be, unless their titles are equal.
func (h *Hunt) merge(f *Finding) (news []string) {
	for _, other := range slices.DeleteFunc(slices.Clone(h.state.Findings), func(listed *Finding) bool { return listed == f }) {
		if other.Title != f.Title && !other.settles(f) && !f.settles(other) && !f.sameCause(other) {
			continue
		}
		if other.outranks(f) {
			f, other = other, f
		}
		if f.OtherSymptoms = append(f.OtherSymptoms, other.OtherSymptoms...); f.sameCause(other) && !f.shownBy(&other.Symptom) {
			f.OtherSymptoms = append(f.OtherSymptoms, other.Symptom)
		}
		f.Runs += other.Runs
		f.OtherTitles = slices.DeleteFunc(union(f.OtherTitles, other.OtherTitles, []string{other.Title}), func(title string) bool { return title == f.Title })
		f.FoundIn, f.FoundAt = min(f.FoundIn, other.FoundIn), min(f.FoundAt, other.FoundAt)
		f.Workloads = union(f.Workloads, other.Workloads)
		h.state.Findings = slices.DeleteFunc(h.state.Findings, func(listed *Finding) bool { return listed == other })
		h.forget(other)
		h.opts.Store.removeFiles(h.state, other)
		news = append(news, fmt.Sprintf("finding %d is the same as finding %d", other.Number, f.Number))
	}
	return news
}

// settles reports whether a shrunk finding accounts for another one. That one is shrunk too, or had everything that this one needs.
func (f *Finding) settles(other *Finding) bool {
	return f.Shrunk && symptom.Same(&f.Symptom, &other.Symptom) && (other.Shrunk || other.HadAllOf(&f.Symptom))
}

// outranks reports whether a finding says more than another one of the same bug, and so is the one to keep.
func (f *Finding) outranks(other *Finding) bool {
	switch {
	case (f.Known == nil) != (other.Known == nil):
		return f.Known != nil
	case f.Shrunk != other.Shrunk:
		return f.Shrunk
	case (f.Cause == nil) != (other.Cause == nil):
		return f.Cause != nil
	case len(f.Needs) != len(other.Needs):
		return len(f.Needs) < len(other.Needs)
	}
	return f.Number < other.Number
}

func union(lists ...[]string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(lists...))))
}
