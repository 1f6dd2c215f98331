// Package sequential says what a correct store answers to requests that are sent one after the other. It adds what the checker's model leaves
// to its callers: past revisions, compactions, leases, and the events of watches.
package sequential

import (
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// Store is a correct store in which no lease expires.
type Store struct {
	Compacted int64 // the oldest revision that can be read; 0 = all can

	now    *model.Store
	log    [][]history.Event // of each revision, from 2 on
	leases map[int64]bool
}

// New returns an empty store, at revision 1.
func New() *Store { return &Store{now: model.NewStore(), leases: map[int64]bool{}} }

// Revision is that of the last change.
func (s *Store) Revision() int64 { return s.now.Revision }

// Do carries out a request. The outcome is Fail if the store refuses it, and Unknown if the answer isn't known here: that depends on time,
// on other clients, or on permissions.
func (s *Store) Do(req *history.Request) history.Result {
	switch req.Kind {
	case history.Get, history.Range, history.Put, history.Append, history.Delete, history.CAS, history.Txn:
		return s.evaluate(req)
	case history.Compact:
		ok := req.Revision > s.Compacted && req.Revision <= s.Revision()
		if ok {
			s.Compacted = req.Revision
		}
		return s.answer(ok)
	case history.Grant:
		if req.Lease == 0 { // the store chooses the ID
			return history.Result{}
		}
		had := s.leases[req.Lease]
		s.leases[req.Lease] = true
		return s.answer(!had)
	case history.Revoke:
		return s.revoke(req.Lease)
	}
	return history.Result{}
}

// Skip counts a revision that a request with an unknown answer has made.
func (s *Store) Skip() { s.apply(nil) }

func (s *Store) answer(ok bool) history.Result {
	if !ok {
		return history.Result{Outcome: history.Fail}
	}
	return history.Result{Outcome: history.OK, Header: history.Header{Revision: s.Revision()}}
}

func (s *Store) evaluate(req *history.Request) history.Result {
	res, changes := model.Eval(s.now, s.Revision(), req)
	for step, answer := range model.Done(req, &res) {
		if s.refuses(step) {
			return s.answer(false)
		}
		if step.Revision > 0 {
			model.Read(s.at(step.Revision), step, answer)
		}
	}
	if len(changes) > 0 {
		s.apply(changes)
	}
	model.Cut(req, &res)
	return res
}

// refuses reports whether a request, or a step of a transaction, makes all of it fail.
func (s *Store) refuses(step *history.Request) bool {
	if step.Revision > 0 {
		return step.Revision < s.Compacted || step.Revision > s.Revision()
	}
	_, exists := s.now.Get(step.Key)
	return step.Lease != 0 && !s.leases[step.Lease] || step.KeepsPart() && !exists
}

func (s *Store) revoke(lease int64) history.Result {
	if !s.leases[lease] {
		return s.answer(false)
	}
	delete(s.leases, lease)
	var changes []model.Change
	s.now.Scan("", "\x00", func(kv history.KV) bool {
		if kv.Lease == lease {
			changes = append(changes, model.Change{KV: history.KV{Key: kv.Key, Mod: s.Revision() + 1}, Deleted: true})
		}
		return true
	})
	if len(changes) > 0 {
		s.apply(changes)
	}
	return s.answer(true)
}

func (s *Store) apply(changes []model.Change) {
	var events []history.Event
	for _, c := range changes {
		e := history.Event{Delete: c.Deleted, KV: c.KV}
		if prev, ok := s.now.Get(c.KV.Key); ok && c.KV.Create != c.KV.Mod {
			e.Prev = &prev
		}
		events = append(events, e)
	}
	s.log = append(s.log, events)
	s.now.Apply(s.Revision()+1, changes)
}

// at returns the contents at a past revision.
func (s *Store) at(revision int64) *model.Store {
	past := model.NewStore()
	for i, events := range s.log[:revision-1] {
		for _, e := range events {
			past.Apply(int64(i)+2, []model.Change{{KV: e.KV, Deleted: e.Delete}})
		}
	}
	return past
}

// Events returns what a watch delivers from a revision on, which must not be compacted.
func (s *Store) Events(w *history.Watch, from int64) (all []history.Event) {
	for _, events := range s.log[min(max(from, 2)-2, int64(len(s.log))):] {
		for _, e := range events {
			if !w.PrevKV || e.KV.Mod <= s.Compacted {
				e.Prev = nil
			}
			if w.Wants(&e) {
				all = append(all, e)
			}
		}
	}
	return all
}
