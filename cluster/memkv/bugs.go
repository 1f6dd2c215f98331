package memkv

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Bug is a planted error of the store.
type Bug struct {
	Name, Doc string
	Workload  string   // workload that shows the bug
	Caught    []string // checkers that must find it
	every     int      // see Options.Every; 0 = 20
	hooks
}

// hooks are the places where a bug can change the store's behavior; nil = correct. A hook calls strikes last, when it
// could change something.
type hooks struct {
	intercept func(*sim, *node, history.Request) (history.Result, bool)            // answer a request without applying it
	write     func(*sim, history.Request, *history.Result) bool                    // apply a write; false = apply it correctly
	reply     func(*sim, *node, history.Request, *history.Result)                  // change the answer to a write
	readAt    func(s *sim, n *node, req history.Request, now *int64)               // change the revision of a read
	report    func(*sim, *node, history.Request, *history.Result)                  // change the answer to a read
	compact   func(*sim)                                                           // run at a compaction
	skips     func(*sim, *node, entry) bool                                        // skip an entry on one member
	early     func(*sim, *lease) time.Duration                                     // end a lease early, by this time
	ender     func(*sim) *node                                                     // end leases in place of the leader
	outlive   func(*sim) bool                                                      // keep the keys of a revoked lease
	jump      func(*sim, history.Kind) bool                                        // skip the queue of a lock or an election
	open      func(*sim, *stream)                                                  // change the start of a watch
	match     func(*sim, *stream, history.Event) bool                              // ignore a watch's filter
	deliver   func(*sim, *stream, []history.WatchResponse) []history.WatchResponse // change a watch's responses
	forge     func(*sim, []history.Evidence)                                       // change the members' files
	listsOld  bool                                                                 // lists of users and roles lack the last change
	lingers   time.Duration                                                        // how long a revoked permission still works
	forgets   func(*sim, *node) bool                                               // refuse a read that is permitted
	status    func(*sim, *history.Status)                                          // change a member's status
}

// Bugs lists all planted bugs.
var Bugs = slices.Concat(writeBugs, readBugs, watchBugs, leaseBugs, answerBugs, raftBugs, authBugs)

// planted is the state of the bugs.
type planted struct {
	dirty         map[string]*dirtyValue
	resurrections []resurrection
	late          map[string]history.Request // acknowledged puts that are not applied yet
}

// strikes decides at random whether the bug changes something this time.
func (s *sim) strikes() bool { return s.rng.IntN(s.opts.Every) == 0 }

// resurrection is an old value that replaces the current one at a later time.
type resurrection struct {
	kv      history.KV
	request *history.Request // the entry in the log; nil = none
	at      time.Duration
}

// resurrect writes the old values whose time has come.
func (s *sim) resurrect() {
	for len(s.resurrections) > 0 && s.resurrections[0].at <= s.now() && s.quorum(s.leader) {
		g := s.resurrections[0]
		s.resurrections = s.resurrections[1:]
		s.store.now = s.now()
		s.store.put(g.kv.Key, g.kv.Value, 0)
		s.store.seal()
		s.log = append(s.log, entry{term: s.term, request: g.request, revision: s.store.revision()})
	}
}

// acknowledged reports whether the write of a revision was acknowledged for certain.
func (s *sim) acknowledged(revision int64) bool {
	return s.store.times[revision] < s.now()-100*time.Millisecond
}
