package component

import (
	"fmt"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// content is what a component's keys hold: a model.View that changes in place and can go back. Its hash changes with it.
type content struct {
	names   *names
	cells   []held // by key, and then by lease: not empty if it has ended for good
	hash    hash
	changes []change
	model   model.Evaluator
}

func newContent(n *names) *content {
	return &content{names: n, cells: make([]held, len(n.keys)+len(n.leases))}
}

// held is what a key holds. Its create and mod revisions are not kept: any key that is there has one above 1.
type held struct {
	value   int32 // by names.value
	version int64 // 0: the key is absent
	lease   int64
}

// change is how to go back: to what a key held.
type change struct {
	key  int32
	held held
}

// names number the keys, values, and leases of a component, so that states are small.
type names struct {
	keys   []string // sorted
	keyAt  map[string]int32
	values map[string]int32
	texts  []string // by the number of the value
	leases map[int64]int32
	// versions are the keys whose version matters to an operation. Of others it is not kept, so that histories with and
	// without one write more meet in the same state.
	versions map[string]bool
}

// hash is of 128 bits, so that two states of one search never meet in practice.
type hash [2]uint64

func (h *hash) flip(a, b, c uint64) {
	x := mix(mix(mix(a)+b) + c)
	h[0] ^= x
	h[1] ^= mix(x ^ 0x5851F42D4C957F2D)
}

// flipOp adds an operation to the hash of a set, or takes it away.
func (h *hash) flipOp(i int) { h.flip(uint64(i)+1, 2, 3) }

// mix is the last step of SplitMix64, which spreads the bits of a number.
func mix(x uint64) uint64 {
	x += 0x9E3779B97F4A7C15
	x = (x ^ x>>30) * 0xBF58476D1CE4E5B9
	x = (x ^ x>>27) * 0x94D049BB133111EB
	return x ^ x>>31
}

// number gives the part's keys and leases their numbers.
func number(p *Part) *names {
	n := &names{keys: p.Keys, keyAt: map[string]int32{}, values: map[string]int32{}, texts: []string{""}, leases: map[int64]int32{}, versions: map[string]bool{}}
	for i, key := range p.Keys {
		n.keyAt[key] = int32(i)
	}
	for i := range p.Ops {
		if o := &p.Ops[i]; o.Once && n.leases[o.Lease] == 0 {
			n.leases[o.Lease] = int32(len(n.keys) + len(n.leases))
		}
		for sub := range model.Requests(p.Ops[i].Request) {
			for j := range sub.If {
				if c := &sub.If[j]; c.Target == "version" && (c.Number > 1 || c.Number == 1 && c.Op != "<") {
					for _, key := range model.Within(n.keys, c.Key, c.End) {
						n.versions[key] = true
					}
				}
			}
		}
	}
	return n
}

// value numbers a value.
func (n *names) value(v string) int32 {
	at, ok := n.values[v]
	if !ok {
		at = int32(len(n.texts))
		n.values[v] = at
		n.texts = append(n.texts, v)
	}
	return at
}

// Get returns a key's content.
func (c *content) Get(key string) (history.KV, bool) {
	at, ok := c.names.keyAt[key]
	if !ok || c.cells[at].version == 0 {
		return history.KV{}, false
	}
	return c.kv(at), true
}

func (c *content) kv(at int32) history.KV {
	h := &c.cells[at]
	return history.KV{Key: c.names.keys[at], Value: c.names.texts[h.value], Create: numbered + 1, Mod: numbered + 1, Version: h.version, Lease: h.lease}
}

// Scan calls each for the keys of a range, in order, until it returns false.
func (c *content) Scan(key, end string, each func(history.KV) bool) {
	for _, key := range model.Within(c.names.keys, key, end) {
		if at := c.names.keyAt[key]; c.cells[at].version != 0 && !each(c.kv(at)) {
			return
		}
	}
}

// holds reports whether the keys have the values that an operation needs.
func (c *content) holds(needs []cell) bool {
	for _, need := range needs {
		if need.value != anything && c.cells[need.key].value != need.value {
			return false
		}
	}
	return true
}

// numbered is the revision at which every operation is carried out. So every key that exists has a create revision above 1, as in a
// real store.
const numbered = 1

// do carries an operation out if its answer is right, and reports whether it is.
func (c *content) do(o *Op, showsPrev model.ShowsPrev) bool {
	changes, differs := c.evaluate(o, showsPrev)
	if differs != "" {
		return false
	}
	c.apply(changes)
	if o.Once {
		c.write(c.names.leases[o.Lease], held{version: 1})
	}
	return true
}

// evaluate returns what an operation would change, and how its answer differs from the right one.
func (c *content) evaluate(o *Op, showsPrev model.ShowsPrev) (changes []model.Change, differs string) {
	want, changes := c.model.Eval(c, numbered, o.Request)
	if o.Result != nil {
		if differs = model.Differs(o.Request, o.Result, &want, showsPrev); differs != "" {
			return nil, differs
		}
	}
	for i := range changes {
		if id := changes[i].KV.Lease; c.over(id) {
			return nil, refused(o, id)
		}
	}
	return changes, ""
}

// refused is what is wrong with a put under a lease that has ended. If its outcome is unknown, nothing is: the store refused it.
func refused(o *Op, lease int64) (differs string) {
	if !o.Maybe {
		differs = fmt.Sprintf("lease %x had ended", lease)
	}
	return differs
}

// apply makes changes, in a way that back can undo.
func (c *content) apply(changes []model.Change) {
	for i := range changes {
		kv := &changes[i].KV
		at, ok := c.names.keyAt[kv.Key]
		if !ok {
			continue
		}
		now := held{}
		if !changes[i].Deleted {
			now = held{c.names.value(kv.Value), 1, kv.Lease}
			if c.names.versions[kv.Key] {
				now.version = kv.Version
			}
		}
		c.write(at, now)
	}
}

func (c *content) write(at int32, now held) {
	if c.cells[at] != now {
		c.changes = append(c.changes, change{at, c.cells[at]})
		c.set(at, now)
	}
}

// over reports whether a lease has ended for good.
func (c *content) over(lease int64) bool {
	at, ok := c.names.leases[lease]
	return ok && c.cells[at] != held{}
}

func (c *content) set(at int32, now held) {
	c.flip(at)
	c.cells[at] = now
	c.flip(at)
}

// flip adds a key's content to the hash, or takes it away.
func (c *content) flip(at int32) {
	if h := &c.cells[at]; h.version != 0 {
		c.hash.flip(uint64(at)<<32|uint64(h.value), uint64(h.version), uint64(h.lease))
	}
}

// back undoes all changes after the first ones, by their number.
func (c *content) back(to int) {
	for len(c.changes) > to {
		last := c.changes[len(c.changes)-1]
		c.changes = c.changes[:len(c.changes)-1]
		c.set(last.key, last.held)
	}
}
