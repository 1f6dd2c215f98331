package history

import (
	"iter"
	"slices"
)

// InParts gives a member's evidence to each, with a log that has length entries. If they come in more than one part, Log records follow
// the Evidence. notes returns what should be added to the evidence once all entries are read.
func InParts(e Evidence, length uint64, entries iter.Seq[[]Entry], notes func() []string, each func(Record) error) error {
	var numbers *WAL // what every Log record repeats; nil = there are none
	end := Evidence{Node: e.Node, Sent: e.Sent, Disk: e.Disk, Earlier: e.Earlier}
	read := uint64(0)
	for part := range entries {
		if read += uint64(len(part)); numbers == nil {
			log := *e.WAL
			if e.WAL = &log; read == length {
				log.Entries = part
				continue
			}
			log.Continued, e.Earlier = true, nil
			numbers = &WAL{First: log.First, Commit: log.Commit, Term: log.Term, Continued: true}
			if err := each(Record{Evidence: &e}); err != nil {
				return err
			}
		}
		more := *numbers
		more.Entries = part
		if err := each(Record{Log: &Evidence{Node: e.Node, WAL: &more}}); err != nil {
			return err
		}
	}
	if numbers != nil {
		numbers.Continued, end.WAL, end.Notes = read < length, numbers, notes()
		return each(Record{Log: &end})
	}
	if e.Notes = append(e.Notes, notes()...); read < length {
		e.WAL = nil
	}
	return each(Record{Evidence: &e})
}

// joined puts the parts of evidence together, without changing them.
func joined(records []Record) []Evidence {
	var j Journal
	for _, r := range records {
		if r.Log != nil {
			j.addLog(r.Log)
			continue
		}
		e := *r.Evidence
		if e.WAL != nil && e.WAL.Continued {
			log := *e.WAL
			e.WAL, log.Entries = &log, slices.Clip(log.Entries)
		}
		j.h.Evidence = append(j.h.Evidence, e)
	}
	return withoutCutLogs(j.h.Evidence)
}

// withoutCutLogs leaves out each log that the history doesn't have to its end, because the rest would look lost.
func withoutCutLogs(all []Evidence) []Evidence {
	all = slices.Clone(all)
	for i := range all {
		if e := &all[i]; e.WAL != nil && e.WAL.Continued {
			e.WAL, e.Notes = nil, append(slices.Clip(e.Notes), "the history has only a part of its write-ahead log")
		}
	}
	return all
}

const (
	allStates  = 1000 // so many hard states of a log are kept, whatever they are
	nearStates = 12   // and so many before and after each one that is of interest
)

// AddState adds the next hard state. A member saves one for almost every commit. In a long list, those are left out that are far from any
// change but a rise of the commit index.
func (w *WAL) AddState(s HardState) { w.States = thinned(append(w.States, s)) }

// thinned removes a state that the last one has made unnecessary, if there is one.
func thinned(states []HardState) []HardState {
	n := len(states)
	if n <= allStates {
		return states
	}
	for i := n - 2*nearStates; i < n; i++ {
		if a, b := states[i-1], states[i]; a.Term != b.Term || a.Vote != b.Vote || a.Commit > b.Commit {
			return states
		}
	}
	return slices.Delete(states, n-nearStates-1, n-nearStates)
}
