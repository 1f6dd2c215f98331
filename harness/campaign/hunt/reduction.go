package hunt

import (
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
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

// reduction is the work on a finding after its first run: it is shrunk, and then tried with other seeds. It has one job at a time.
type reduction struct {
	search *shrink.Simulated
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
		smaller := *s
		smaller.Checker.PowerCuts = s.Checker.PowerCuts && f.Check == powerCuts // it takes longer than the run
		r := &reduction{search: shrink.NewOfScenario(&smaller, scheduleOf(s), attempts), shrunk: s}
		h.reductions[f], f.Shrunk = r, r.done()
	case f.Seeds < otherSeeds:
		h.reductions[f] = &reduction{shrunk: s}
	}
	return nil
}

// beginWith makes a run the one from which a finding is shrunk.
func (h *Hunt) beginWith(f *Finding, o observation) error {
	f.adopt(o)
	err := h.reduce(f)
	if err == nil {
		h.reductions[f].took = o.result.Took
	}
	return err
}

// preferQuicker takes another run of a known bug. Those are shrunk last, so until then they keep the quickest run that names them.
func (h *Hunt) preferQuicker(f *Finding, o observation) error {
	r := h.reductions[f]
	if o.bug == nil || f.Shrunk || r.busy || r.runs > 0 || r.took > 0 && r.took <= o.result.Took {
		return nil
	}
	return h.beginWith(f, o)
}

func (f *Finding) scenario() (*scenarios.Scenario, error) {
	return scenarios.Parse(fmt.Sprint("of finding ", f.Number), []byte(f.Scenario), scenarios.Names{})
}

// done reports whether there is no smaller scenario left to try.
func (r *reduction) done() bool {
	_, more := r.search.Next()
	return !more || r.runs >= mostShrinkRuns || r.misses >= mostMisses
}

func (r *reduction) next(f *Finding) campaign.Job {
	r.busy = true
	if f.Shrunk {
		return campaign.Job{Scenario: campaign.Nth(r.shrunk, attempts+f.Seeds)} // shrinking has tried the seeds before these
	}
	job, _ := r.search.Next()
	return job
}

// recordSmaller takes a run of a finding's reduction.
func (h *Hunt) recordSmaller(f *Finding, result campaign.Result, seen []observation) (news []string) {
	r := h.reductions[f]
	r.busy = false
	i := slices.IndexFunc(seen, func(o observation) bool { return o.Title == f.Title })
	switch {
	case result.Interrupted:
	case f.Shrunk:
		if f.Seeds++; i >= 0 {
			f.Shown++
		}
		if f.Seeds >= otherSeeds {
			delete(h.reductions, f)
			return h.merge(f)
		}
	default:
		r.runs, r.misses = r.runs+1, r.misses+1
		if r.search.RecordShown(i >= 0); i >= 0 {
			f.adopt(seen[i])
			r.shrunk, r.misses = result.Scenario, 0
		}
		if f.Shrunk = r.done(); f.Shrunk {
			return append([]string{fmt.Sprintf("finding %d is shrunk to %s", f.Number, f.size())}, h.merge(f)...)
		}
	}
	return nil
}

// merge makes one of two findings that shrinking has shown to be the same. The one that was shrunk first stays.
func (h *Hunt) merge(f *Finding) (news []string) {
	i := slices.IndexFunc(h.state.Findings, func(other *Finding) bool { return other != f && other.Shrunk && other.same(f) })
	if i < 0 {
		return nil
	}
	first := h.state.Findings[i]
	first.Runs += f.Runs
	if !first.titled(f.Title) {
		first.OtherTitles = append(first.OtherTitles, f.Title)
	}
	first.FoundIn, first.FoundAt = min(first.FoundIn, f.FoundIn), min(first.FoundAt, f.FoundAt)
	first.Workloads = slices.Compact(slices.Sorted(slices.Values(slices.Concat(first.Workloads, f.Workloads))))
	h.state.Findings = slices.DeleteFunc(h.state.Findings, func(other *Finding) bool { return other == f })
	delete(h.reductions, f)
	h.opts.Store.removeFiles(h.state, f)
	return []string{fmt.Sprintf("finding %d is the same as finding %d", f.Number, first.Number)}
}
