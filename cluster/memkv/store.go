package memkv

import (
	"slices"
	"sort"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// store keeps every version of every key, so that a member that lags behind can read its own state.
type store struct {
	versions map[string][]version
	keys     []string // all keys that ever existed, sorted
	changes  [][]history.Event
	times    []time.Duration // of each revision
	open     []history.Event // of the current revision
	now      time.Duration
	leases   map[int64]*lease
	compact  int64
}

// version is the state of a key from revision KV.Mod on.
type version struct {
	history.KV
	gone bool
}

// newStore returns an empty store at revision 1, like a new etcd.
func newStore() *store {
	return &store{
		versions: map[string][]version{}, leases: map[int64]*lease{},
		changes: make([][]history.Event, 2), times: make([]time.Duration, 2),
	}
}

func (s *store) revision() int64 { return int64(len(s.changes)) - 1 }

// seal ends the current revision, if it has changes.
func (s *store) seal() {
	if len(s.open) == 0 {
		return
	}
	s.changes = append(s.changes, s.open)
	s.times = append(s.times, s.now)
	s.open = nil
}

// at returns the key's pair at a revision.
func (s *store) at(key string, revision int64) (history.KV, bool) {
	for _, v := range slices.Backward(s.versions[key]) {
		if v.Mod > revision {
			continue
		}
		if v.gone {
			break
		}
		return v.KV, true
	}
	return history.KV{}, false
}

// within returns the keys of a range, in order, even if they don't exist at present.
func (s *store) within(key, end string) []string {
	if end == "" {
		if _, ok := s.versions[key]; ok {
			return []string{key}
		}
		return nil
	}
	from := sort.SearchStrings(s.keys, key)
	if end == "\x00" {
		return s.keys[from:]
	}
	return s.keys[from:max(from, sort.SearchStrings(s.keys, end))]
}

// forget removes a key with all of its versions.
func (s *store) forget(key string) {
	delete(s.versions, key)
	if i, ok := slices.BinarySearch(s.keys, key); ok {
		s.keys = slices.Delete(s.keys, i, i+1)
	}
}

func (s *store) add(v version) {
	if _, ok := s.versions[v.Key]; !ok {
		i := sort.SearchStrings(s.keys, v.Key)
		s.keys = slices.Insert(s.keys, i, v.Key)
	}
	s.versions[v.Key] = append(s.versions[v.Key], v)
	s.open = append(s.open, history.Event{Delete: v.gone, KV: v.KV})
}

// put writes a key in the current revision and returns the previous pair, if there is one.
func (s *store) put(key, value string, lease int64) (replaced []history.KV) {
	revision := s.revision() + 1
	kv := history.KV{Key: key, Value: value, Create: revision, Mod: revision, Version: 1, Lease: lease}
	if prev, ok := s.at(key, revision); ok {
		replaced = []history.KV{prev}
		kv.Create, kv.Version = prev.Create, prev.Version+1
		s.detach(prev)
	}
	s.attach(kv)
	s.add(version{KV: kv})
	return replaced
}

// remove deletes the keys of a range in the current revision and returns their pairs.
func (s *store) remove(key, end string) (prev []history.KV) {
	revision := s.revision() + 1
	for _, k := range s.within(key, end) {
		kv, ok := s.at(k, revision)
		if !ok {
			continue
		}
		prev = append(prev, kv)
		s.detach(kv)
		s.add(version{KV: history.KV{Key: k, Mod: revision}, gone: true})
	}
	return prev
}
