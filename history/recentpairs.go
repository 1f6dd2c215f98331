package history

import "hash/maphash"

// recentPairs is a cache of keys with their last values. Most reads return the value that the key's previous operation had, and
// needn't allocate it, or compute its padding, again. The zero value is empty, and keeps no values.
type recentPairs struct {
	slots  []recentPair // a key is in one of two neighbors
	misses int          // since it has last grown
	room   int          // how many more bytes of keys and values it may keep
}

// recentPair is a key with its last value.
type recentPair struct {
	key, value string
	tag        uint32 // of the key's hash; it saves a cache miss for the text of another key
	nameLength int32  // of a value whose padding was computed; -1 = the value was in its line as it is
	read       *[1]KV // the last get's result, if it had this value
}

// The cache starts small, because most passes are short or have few keys.
const (
	fewestRecentPairs = 1 << 6
	mostRecentPairs   = 1 << 15
	recentPairBytes   = 16 << 20 // for all parsers of a pass together
)

// find returns the slot that has a key, or else the one that it should replace.
func (c *recentPairs) find(key []byte) (pair *recentPair, known bool) {
	if c.misses >= len(c.slots)/4 && len(c.slots) < mostRecentPairs {
		c.grow()
	}
	hash := maphash.Bytes(nameSeed, key)
	at, tag := hash&uint64(len(c.slots)-2), uint32(hash>>32)
	first, second := &c.slots[at], &c.slots[at+1]
	switch {
	case first.tag == tag && first.key == string(key):
		return first, true
	case second.tag == tag && second.key == string(key):
		return second, true
	}
	c.misses++
	c.room += len(second.key) + len(second.value)
	*second, *first = *first, recentPair{tag: tag}
	return first, false
}

// grow empties the cache.
func (c *recentPairs) grow() {
	for i := range c.slots {
		c.room += len(c.slots[i].key) + len(c.slots[i].value)
	}
	c.slots, c.misses = make([]recentPair, max(fewestRecentPairs, 8*len(c.slots))), 0
}

// setKey fills an empty slot. The caller needs the key in it, so it is kept even if there is no room.
func (c *recentPairs) setKey(pair *recentPair, key string) {
	pair.key = key
	c.room -= len(key)
}

// setValue replaces a key's value. If there is no room, it leaves the key without one.
func (c *recentPairs) setValue(pair *recentPair, value string, nameLength int) {
	c.room += len(pair.value)
	if len(value) > c.room {
		value, nameLength = "", -1
	}
	c.room -= len(value)
	pair.value, pair.nameLength, pair.read = value, int32(nameLength), nil
}

// list returns the result of a get that has read the pair.
func (p *recentPair) list(kv KV) []KV {
	if p.read != nil && p.read[0] == kv {
		return p.read[:]
	}
	read := &[1]KV{kv}
	if kv.Value == p.value {
		p.read = read
	}
	return read[:]
}
