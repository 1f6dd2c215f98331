package verdict

import (
	"context"
	"fmt"
	"hash/maphash"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

// OtherWrites describes the writes of other clients to the load's keys; "" = there were none.
//
// It looks for entries of the members' logs that write to the load's own keys, and that no operation asked for. Some may never have been
// committed, but members often haven't written down that the last ones were.
func OtherWrites(ctx context.Context, s *history.Stream) (string, error) {
	n, first, err := otherWrites(ctx, s)
	if err != nil || n == 0 {
		return "", err
	}
	return fmt.Sprintf("another client wrote to the load's keys (%s, first entry %d of the log: %s), so it may have caused the anomaly",
		Count(n, "write"), first.Index, ClipText(first.Request.String(), 80)), nil
}

// otherWrites returns the number of such entries, and the first one. It keeps 9 bytes for each put, deletion, and key of the logs.
func otherWrites(ctx context.Context, s *history.Stream) (n int, first history.Entry, err error) {
	l := &logged{seed: maphash.MakeSeed(), ranges: map[Pair]bool{}}
	if err := eachEntry(ctx, s, l.add); err != nil || len(l.hashes) == 0 {
		return 0, first, err
	}
	l.sort()
	l.asked = make([]bool, len(l.hashes))
	if err := s.EachOp(ctx, l.ask); err != nil || !slices.Contains(l.asked, false) {
		return 0, first, err
	}
	seen := map[[3]uint64]bool{} // by index, term, and digest: after a restore, the first two repeat
	err = eachEntry(ctx, s, func(e *history.Entry) {
		if !l.strange(e.Request) {
			return
		}
		if len(seen) == 0 {
			first = *e
		}
		seen[[3]uint64{e.Index, e.Term, e.Digest}] = true
	})
	return len(seen), first, err
}

// eachEntry calls each for the entries of all logs that have a request.
func eachEntry(ctx context.Context, s *history.Stream, each func(*history.Entry)) error {
	for i := range s.Outline.Evidence {
		for _, log := range s.Outline.Evidence[i].Logs() {
			for entries, err := range s.Entries(ctx, log) {
				if err != nil {
					return err
				}
				for j := range entries {
					if entries[j].Request != nil {
						each(&entries[j])
					}
				}
			}
		}
	}
	return nil
}

// logged has the hashes of what the logs write, and whether operations asked for the same.
type logged struct {
	seed   maphash.Seed
	hashes []uint64
	asked  []bool        // by the place of the hash
	ranges map[Pair]bool // deletions of more than one key; true = an operation writes a key in the range by name
}

// written is something that a request writes.
type written struct {
	what writtenKind
	Pair
}

type writtenKind uint8

const (
	aPut      writtenKind = iota // a key with a value
	aDeletion                    // from a key to an end
	aKey                         // that is written by name
)

func (l *logged) add(e *history.Entry) {
	note := func(w written) {
		if len(l.hashes) == cap(l.hashes) { // members' logs repeat each other, and keys come again and again
			l.sort()
			l.hashes = slices.Grow(l.hashes, len(l.hashes)/2)
		}
		l.hashes = append(l.hashes, maphash.Comparable(l.seed, w))
	}
	EachPut(e.Request, func(p Pair) {
		note(written{aPut, p})
		note(written{aKey, Pair{Key: p.Key}})
	})
	EachDelete(e.Request, func(key, end string) {
		if note(written{aDeletion, Pair{key, end}}); end == "" {
			note(written{aKey, Pair{Key: key}})
		} else {
			l.ranges[Pair{key, end}] = false
		}
	})
}

func (l *logged) sort() {
	slices.Sort(l.hashes)
	l.hashes = slices.Compact(l.hashes)
}

func (l *logged) find(w written) (place int, found bool) {
	return slices.BinarySearch(l.hashes, maphash.Comparable(l.seed, w))
}

// ask takes an operation.
func (l *logged) ask(op *history.Op) {
	mark := func(w written) {
		if i, found := l.find(w); found {
			l.asked[i] = true
		}
	}
	EachPut(&op.Request, func(p Pair) {
		mark(written{aPut, p})
		mark(written{aKey, Pair{Key: p.Key}})
		for at, touched := range l.ranges {
			if !touched && history.InRange(p.Key, at.Key, at.Value) {
				l.ranges[at] = true
			}
		}
	})
	EachDelete(&op.Request, func(key, end string) { mark(written{aDeletion, Pair{key, end}}) })
}

// strange reports whether a request does what no operation asked for, to keys that operations write by name.
func (l *logged) strange(r *history.Request) (is bool) {
	asked := func(what writtenKind, p Pair) bool {
		i, found := l.find(written{what, p})
		return found && l.asked[i]
	}
	EachPut(r, func(p Pair) { is = is || !asked(aPut, p) && asked(aKey, Pair{Key: p.Key}) })
	EachDelete(r, func(key, end string) {
		at := Pair{key, end}
		is = is || !asked(aDeletion, at) && (end == "" && asked(aKey, Pair{Key: key}) || l.ranges[at])
	})
	return is
}
