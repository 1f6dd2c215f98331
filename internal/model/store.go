package model

import (
	"maps"
	"slices"

	"github.com/google/btree"

	"github.com/whitewater-kv/whitewater/history"
)

// Store is a store that changes in place. A new one is empty, at revision 1, as etcd's.
type Store struct {
	Revision int64
	kvs      map[string]history.KV
	keys     keyIndex // nil until a range is asked for: most histories ask for none
	paged    *listing // of the last range with a limit; nil = a key has been added or deleted since
}

// NewStore returns an empty store.
func NewStore() *Store { return &Store{Revision: 1, kvs: map[string]history.KV{}} }

// Clone returns an independent copy.
func (s *Store) Clone() *Store { return &Store{Revision: s.Revision, kvs: maps.Clone(s.kvs)} }

// Get returns a key's content.
func (s *Store) Get(key string) (history.KV, bool) {
	kv, ok := s.kvs[key]
	return kv, ok
}

// Scan calls each for the keys of a range, in order, until it returns false.
func (s *Store) Scan(key, end string, each func(history.KV) bool) {
	s.scanKeys(key, end, func(k string) bool { return each(s.kvs[k]) })
}

// readPage answers a range with a limit.
func (s *Store) readPage(req *history.Request, res *history.Result) {
	keys := s.pagedKeys(req.Key, req.End)
	for _, key := range keys {
		if res.More {
			break
		}
		show(req, res, s.kvs[key])
	}
	res.Count = int64(len(keys))
}

// listing has the keys of a range, in order.
type listing struct {
	key, end string
	keys     []string
}

// pagedKeys returns the keys of a range, and keeps them for its next pages. Each page counts all keys that follow it, so scanning for each
// one would take quadratic time.
func (s *Store) pagedKeys(key, end string) []string {
	if s.paged == nil || s.paged.end != end || key < s.paged.key {
		s.paged = &listing{key: key, end: end}
		s.scanKeys(key, end, func(k string) bool {
			s.paged.keys = append(s.paged.keys, k)
			return true
		})
	}
	first, _ := slices.BinarySearch(s.paged.keys, key)
	return s.paged.keys[first:]
}

func (s *Store) scanKeys(key, end string, each func(string) bool) {
	if s.keys == nil {
		s.keys = btree.NewG(32, func(a, b string) bool { return a < b })
		for k := range s.kvs {
			s.keys.ReplaceOrInsert(k)
		}
	}
	s.keys.AscendGreaterOrEqual(key, func(k string) bool {
		return (end == "\x00" || k < end) && each(k)
	})
}

// Do carries out a request.
func (s *Store) Do(req *history.Request) history.Result {
	res, changes := Eval(s, s.Revision, req)
	if len(changes) > 0 {
		s.Apply(s.Revision+1, changes)
	}
	return res
}

// Apply makes the changes of one revision.
func (s *Store) Apply(rev int64, changes []Change) {
	s.Revision = rev
	for i := range changes {
		kv := &changes[i].KV
		if changes[i].Deleted {
			delete(s.kvs, kv.Key)
			if s.keys != nil {
				s.keys.Delete(kv.Key)
				s.paged = nil
			}
			continue
		}
		if s.keys != nil {
			if _, known := s.kvs[kv.Key]; !known {
				s.keys.ReplaceOrInsert(kv.Key)
				s.paged = nil
			}
		}
		s.kvs[kv.Key] = *kv
	}
}

// keyIndex is a B-tree of keys. With the generic type in a field of Store, every package that imports this one would compile it again.
type keyIndex interface {
	ReplaceOrInsert(key string) (string, bool)
	Delete(key string) (string, bool)
	AscendGreaterOrEqual(from string, each btree.ItemIteratorG[string])
}
