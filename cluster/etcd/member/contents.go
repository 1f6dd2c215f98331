package member

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"hash/maphash"
	"os"
	"slices"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"

	"github.com/whitewater-kv/whitewater/history"
)

// Contents is a database without its keys and values: 40 bytes for each change.
type Contents struct {
	Keys      int64 // that exist
	Leases    []uint64
	changes   []change // in order
	compacted int64
}

// change is a put or a deletion of a key.
type change struct {
	revision, place int64 // place: in its transaction
	digest          uint64
	until           int64 // the revision of the key's next change; 0 = there is none
	deletion        bool
}

func (c change) live() bool { return c.until == 0 && !c.deletion }

func (c change) compare(other change) int {
	return cmp.Or(cmp.Compare(c.revision, other.revision), cmp.Compare(c.place, other.place))
}

// Revisions is the number of changes.
func (c *Contents) Revisions() int64 { return int64(len(c.changes)) }

// revisionBytes is the length of a put's key in the bucket of changes: revision, separator, and place. A deletion's has one more.
const revisionBytes = 17

// digests makes hashes of keys and changes. They are only compared within this process.
var digests = maphash.MakeSeed()

// ReadContents reads every page of a database that isn't in use, and leaves out the keys with a prefix. Damage is an error.
func ReadContents(path, without string) (*Contents, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	b, err := openBolt(file)
	if err != nil {
		return nil, errDamaged
	}
	c, newest := &Contents{}, map[uint64]int{} // the place of each key's last change
	var kv mvccpb.KeyValue
	err = b.eachPair(func(string) bool { return true }, func(bucket string, p pair) error {
		switch {
		case bucket == "lease" && len(p.key) == 8:
			c.Leases = append(c.Leases, binary.BigEndian.Uint64(p.key))
		case bucket == "meta" && string(p.key) == "scheduledCompactRev":
			c.compacted = revision(p.value)
		case bucket == "key":
			if err := proto.Unmarshal(p.value, &kv); err != nil || len(p.key) < revisionBytes {
				return errDamaged
			}
			// A restore with --bump-revision writes an empty record at the new revision. It isn't a key.
			if len(kv.GetKey()) == 0 || bytes.HasPrefix(kv.GetKey(), []byte(without)) {
				return nil
			}
			key := maphash.Bytes(digests, kv.GetKey())
			if last, ok := newest[key]; ok {
				c.changes[last].until = revision(p.key)
			}
			newest[key] = len(c.changes)
			c.changes = append(c.changes, change{
				revision: revision(p.key), place: revision(p.key[9:]), digest: maphash.Bytes(digests, p.value), deletion: len(p.key) > revisionBytes,
			})
		}
		return nil
	})
	for _, change := range c.changes {
		if change.live() {
			c.Keys++
		}
	}
	return c, err
}

// SurvivalIn compares the contents with later ones. A compaction may have removed deletions, and what was replaced, up to its revision.
func (c *Contents) SurvivalIn(later *Contents) history.Survival {
	s := history.Survival{Keys: c.Keys, Revisions: c.Revisions(), Leases: int64(len(c.Leases)), Stored: later.Keys}
	for _, was := range c.changes {
		i, found := slices.BinarySearchFunc(later.changes, was, change.compare)
		same := found && later.changes[i].digest == was.digest && later.changes[i].deletion == was.deletion
		removable := was.deletion && was.revision <= later.compacted || was.until > 0 && was.until <= later.compacted
		switch {
		case was.live() && !(same && later.changes[i].live()):
			s.KeysLost++
			s.FirstLost = cmp.Or(s.FirstLost, was.revision)
		case !found && removable:
			s.Compacted++
		case !same:
			s.RevisionsLost++
			s.FirstLost = cmp.Or(s.FirstLost, was.revision)
		}
	}
	s.KeysReturned = max(0, later.Keys-c.Keys)
	for _, id := range c.Leases {
		if _, found := slices.BinarySearch(later.Leases, id); !found {
			s.LeasesLost++
		}
	}
	return s
}
