package certificate

import "hash/maphash"

// keySet is a set of keys that only keeps a 64-bit hash of each, in 11 to 22 bytes. Among a million keys, two have the same hash in one
// of 37 million runs, and then count as one. The zero value is empty.
type keySet struct {
	slots []uint64 // a hash table with linear probing; 0 = free
	count int
}

var keySeed = maphash.MakeSeed()

func hashOfKey(key string) uint64 { return max(1, maphash.String(keySeed, key)) }

// add reports whether the key is new.
func (s *keySet) add(key string) bool {
	if 4*s.count >= 3*len(s.slots) {
		s.grow()
	}
	hash := hashOfKey(key)
	slot := s.slot(hash)
	if *slot == hash {
		return false
	}
	*slot = hash
	s.count++
	return true
}

func (s *keySet) has(key string) bool { return len(s.slots) > 0 && *s.slot(hashOfKey(key)) != 0 }

// slot returns where a hash is, or else where it belongs.
func (s *keySet) slot(hash uint64) *uint64 {
	mask := uint64(len(s.slots) - 1)
	at := hash & mask
	for s.slots[at] != hash && s.slots[at] != 0 {
		at = (at + 1) & mask
	}
	return &s.slots[at]
}

func (s *keySet) grow() {
	old := s.slots
	s.slots = make([]uint64, max(16, 2*len(old)))
	for _, hash := range old {
		if hash != 0 {
			*s.slot(hash) = hash
		}
	}
}
