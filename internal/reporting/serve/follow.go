package serve

import (
	"cmp"
	"io/fs"
	"net/http"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/store"
)

// follower follows one run. All who look at the run share it, so that its history is read once.
type follower struct {
	mu   sync.Mutex
	tail *store.Tail
	flow *flow
	file fs.FileInfo // of the history; nil = there was none
	used time.Time   // under the site's lock
}

// The bounds of following: runs at a time, and the parts of a long history that one look reads.
const (
	followersKept = 4
	partsPerLook  = 16
)

// look reads what is new and tells of it.
func (f *follower) look(tell func(*flow, bool)) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	behind := true // there is more to read
	for range partsPerLook {
		more, err := f.tail.Next(f.flow.add)
		if err != nil {
			return err
		}
		if !more {
			behind = false
			break
		}
		f.flow.update()
	}
	tell(f.flow, behind)
	return nil
}

// follow is the follower of a run. The one that wasn't used for the longest time makes room for it.
func (s *site) follow(f *found) (*follower, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	// When a simulated run ends, its history replaces the file that it began with.
	file, _ := f.files.Stat(store.HistoryFile) // the tail reports what is wrong with it
	if one := s.followers[f.path]; one != nil && os.SameFile(one.file, file) {
		one.used = s.now()
		return one, nil
	}
	run, err := f.reader()
	if err != nil {
		return nil, err
	}
	if len(s.followers) >= followersKept {
		var oldest string
		for path, one := range s.followers {
			if oldest == "" || one.used.Before(s.followers[oldest].used) {
				oldest = path
			}
		}
		delete(s.followers, oldest)
	}
	one := &follower{tail: run.Tail(), flow: newFlow(), file: file, used: s.now()}
	s.followers[f.path] = one
	return one, nil
}

// liveState is what a live page asks for once a second.
type liveState struct {
	Run       Run            `json:"run"`
	Meta      *history.Meta  `json:"meta"`
	Stage     string         `json:"stage"`
	Behind    bool           `json:"behind,omitempty"` // a long history is still being read
	Now       float64        `json:"now"`              // seconds of the run's clock
	LoadStart float64        `json:"load_start"`
	LoadEnd   float64        `json:"load_end"`
	Leader    history.NodeID `json:"leader"`
	Term      uint64         `json:"term"`
	Seconds   []second       `json:"seconds"`
	Ops       []opLine       `json:"ops"`
	Members   []memberLine   `json:"members"`
	Faults    []faultLine    `json:"faults"`
}

// liveJSON answers with the state of a run, and its seconds from "since" on.
func (s *site) liveJSON(w http.ResponseWriter, r *http.Request) error {
	since := 0
	if text := r.URL.Query().Get("since"); text != "" {
		var err error
		if since, err = strconv.Atoi(text); err != nil {
			return badRequest("since=%q: expected a whole number of seconds into the run", text)
		}
	}
	f, err := s.find(r)
	if err != nil {
		return err
	}
	defer f.files.Close()
	entry, err := s.entry(f)
	if err != nil {
		return err
	}
	one, err := s.follow(f)
	if err != nil {
		return err
	}
	state := liveState{Run: entry}
	err = one.look(func(flow *flow, behind bool) { state.take(flow, behind, since) })
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, state)
}

func (l *liveState) take(f *flow, behind bool, since int) {
	meta := f.meta
	l.Meta, l.Stage, l.Behind, l.Now = &meta, f.stage(), behind, f.now.Seconds()
	l.LoadStart, l.LoadEnd = meta.LoadStart.Seconds(), meta.LoadEnd.Seconds()
	l.Leader, l.Term = f.current(), f.term
	from, _ := slices.BinarySearchFunc(f.seconds, since, func(s second, t int) int { return cmp.Compare(s.T, t) })
	l.Seconds = append([]second{}, f.seconds[from:]...) // a copy: the flow goes on
	l.Ops, l.Members, l.Faults = f.opLines(), f.memberLines(), f.faultLines()
}
