package hunt

import (
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/findings/accepted"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/internal/search/study"
)

// nextOf returns the next job of a finding's study, or false if it has none now.
func (h *Hunt) nextOf(f *Finding) (campaign.Job, bool) {
	switch {
	case f.study != nil:
	case f.Blame != nil && !f.Blame.Finished:
		f.study = lab.Start(func(l *lab.Lab) { h.judge(l, f) })
	case f.unfinished(h.opts.Simulated):
		f.study = lab.Start(func(l *lab.Lab) { study.Follow(l, &f.Case, h.studyOptions(f, h.opts.Left)) })
	default:
		return campaign.Job{}, false
	}
	job, ok := f.study.NextIf(h.fits)
	if ok {
		job.Timeout = h.studyTimeout(f, job.Scenario)
	}
	return job, ok
}

func (h *Hunt) studyOptions(f *Finding, left func() time.Duration) study.Options {
	opts := study.Options{Root: h.opts.Store.Root, Simulated: h.opts.Simulated, Code: h.opts.Code, Profile: h.storeProfile(), Left: left, Took: f.took}
	opts.SideBySide, opts.BlackBox = h.opts.SideBySide, h.opts.Space.BlackBox
	opts.Unrelated = func(seen *symptom.Symptom, r campaign.Result) bool { return h.unrelated(f, seen, r) }
	if f.first != nil && f.first.Meta.Run == f.Run {
		opts.First = f.first
	}
	return opts
}

// recordStudied takes a run of a finding's study.
func (h *Hunt) recordStudied(f *Finding, result campaign.Result) (news []string) {
	if h.state.Shrinking += result.Took.Seconds(); h.familiar(f) {
		h.state.OnKnown += result.Took.Seconds()
	}
	if !slices.Contains(h.state.outcomes(), f) {
		return nil // it has been merged while this run was under way
	}
	if f.spent += result.Took; f.Blame != nil {
		h.fileStrays(f, result)
	}
	if result.Interrupted && result.Timeout > 0 && result.Took >= result.Timeout { // it has no verdict, and another seed is cheaper
		result = campaign.Result{Job: result.Job, Took: result.Took}
	}
	was, wasGuilty := f.Case, f.Blame.Guilty()
	named := &Finding{Number: f.Number, Case: was}
	f.study.Take(result)
	if f.file() != named.file() { // a smaller run has another symptom
		h.opts.Store.removeFiles(h.state, named)
	}
	if f.Run != was.Run {
		f.Resembles = h.resemblance(&f.Symptom, f.Run)
		if news = h.acceptLate(f, &was); news != nil {
			return news
		}
	}
	if f.Blame.Guilty() {
		h.state.promote(f)
	}
	settled := f.Blame != nil && f.Blame.Finished && !f.Blame.Guilty() && f.Accepted == nil
	if f.Number > 0 && (settled || f.Blame.Guilty() && !wasGuilty) {
		news = append(news, fmt.Sprintf("finding %d is %s", f.Number, f.Blame.Verdict))
	}
	if f.Shrunk && (!was.Shrunk || f.Requests != was.Requests) {
		news = append(news, fmt.Sprintf("finding %d is shrunk to %s", f.Number, f.Size()))
	}
	if f.Measured && !was.Measured {
		news = append(news, fmt.Sprintf("finding %d has a regression test", f.Number))
	}
	if f.Cause != was.Cause {
		news = append(news, fmt.Sprintf("finding %d is analyzed in %s", f.Number, h.Report()))
	}
	if f.Blame != nil && !f.Blame.Guilty() { // what is known about it mustn't clear another one
		return news
	}
	return append(news, h.merge(f)...)
}

// stop ends all work on a finding.
func (f *Finding) stop() {
	if f.study != nil {
		f.study.Close()
	}
}

// beginWith makes a run the one from which a finding is shrunk.
func (f *Finding) beginWith(seen symptom.Symptom, result campaign.Result) {
	f.Adopt(seen, result)
	f.took, f.first = result.Took, result.Summary
}

// preferQuicker takes another run of a known bug. Those are shrunk last, so until then they keep the quickest run that names them.
func (f *Finding) preferQuicker(seen symptom.Symptom, result campaign.Result) {
	if seen.Known != nil && f.Known != nil && !f.Shrunk && f.study == nil && (f.took == 0 || result.Took < f.took) {
		f.beginWith(seen, result)
	}
}

// merge makes one finding of all that have turned out to be the same as one that has changed. Until they are shrunk, a fault that two findings
// have in common may be a coincidence, so at least one must be, unless their titles are equal.
func (h *Hunt) merge(f *Finding) (news []string) {
	for _, other := range slices.DeleteFunc(h.state.open(), func(listed *Finding) bool { return listed == f }) {
		alike := other.Title == f.Title && (slices.Equal(other.Needs, f.Needs) || symptom.Same(&f.Symptom, &other.Symptom))
		oneCause := f.sameCause(other) || f.alsoShows(other) || other.alsoShows(f)
		if !alike && !other.settles(f) && !f.settles(other) && !oneCause {
			continue
		}
		if other.outranks(f) {
			f, other = other, f
		}
		f.urgent = f.urgent || other.urgent
		f.OtherSymptoms = append(f.OtherSymptoms, other.OtherSymptoms...)
		if oneCause && !f.ShownBy(&other.Symptom) {
			f.OtherSymptoms = append(f.OtherSymptoms, other.Symptom)
		}
		f.Runs += other.Runs
		f.OtherTitles = slices.DeleteFunc(union(f.OtherTitles, other.OtherTitles, []string{other.Title}), func(title string) bool { return title == f.Title })
		if other.FoundIn < f.FoundIn {
			f.FoundIn, f.FoundAt, f.Generator = other.FoundIn, other.FoundAt, other.Generator
		}
		f.Workloads = union(f.Workloads, other.Workloads)
		h.state.Findings = slices.DeleteFunc(h.state.Findings, func(listed *Finding) bool { return listed == other })
		other.stop()
		h.opts.Store.removeFiles(h.state, other)
		news = append(news, fmt.Sprintf("finding %d is the same as finding %d", other.Number, f.Number))
	}
	return news
}

// sameCause reports whether experiments have found one cause for two findings. Different known bugs stay apart, whatever they share.
func (f *Finding) sameCause(other *Finding) bool {
	apart := f.Known != nil && other.Known != nil && f.Known.Bug != other.Known.Bug
	return f.CauseKey != "" && f.CauseKey == other.CauseKey && !apart
}

// alsoShows reports whether a finding's scenario has had the symptom of another one, and shrinking has left both with the same needs.
func (f *Finding) alsoShows(other *Finding) bool {
	sameNeeds := f.Shrunk && other.Shrunk && f.HadAllOf(&other.Symptom) && other.HadAllOf(&f.Symptom)
	return sameNeeds && slices.Contains(f.Variants, accepted.NameOf(&other.Symptom))
}

// settles reports whether a shrunk finding accounts for another one. That one is shrunk too, or had everything that this one needs.
func (f *Finding) settles(other *Finding) bool {
	return f.Shrunk && symptom.Same(&f.Symptom, &other.Symptom) && (other.Shrunk || other.HadAllOf(&f.Symptom))
}

// outranks reports whether a finding says more than another one of the same bug, and so is the one to keep.
func (f *Finding) outranks(other *Finding) bool {
	switch {
	case f.Blame.Guilty() != other.Blame.Guilty():
		return f.Blame.Guilty()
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
