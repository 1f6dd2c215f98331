package certificate

import (
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// past is the way back from a store's present content to that of its latest revisions.
type past struct {
	undo  []undo // in the order of revisions
	room  []undo // the whole array of which undo is a part
	bytes int    // of the keys and values in it
	base  int64  // the first revision that can be read; those before it are forgotten
}

// undo is what a key was before a revision changed it.
type undo struct {
	rev    int64
	before model.Change
}

// Limits of the past that is kept during a run: changes, and bytes of their keys and values. Reads of what is further back are not
// compared, and counted.
const (
	pastChanges = 1 << 15
	pastBytes   = 16 << 20
)

// remember keeps what the changes of a revision are about to replace.
func (p *past) remember(store *model.Store, rev int64, changes []model.Change) {
	for i := range changes {
		kv, was := store.Get(changes[i].KV.Key)
		if !was {
			kv = history.KV{Key: changes[i].KV.Key}
		}
		if len(p.undo) == cap(p.undo) {
			p.makeRoom()
		}
		p.undo = append(p.undo, undo{rev, model.Change{KV: kv, Deleted: !was}})
		p.bytes += len(kv.Key) + len(kv.Value)
	}
}

// makeRoom moves what is kept to the front of its array, or to a larger one if it fills more than two thirds.
func (p *past) makeRoom() {
	if 3*len(p.undo) >= 2*len(p.room) {
		p.room = make([]undo, 2*len(p.undo)+16)
	}
	n := copy(p.room, p.undo)
	clear(p.room[n:])
	p.undo = p.room[:n]
}

// bound forgets what is beyond the limits.
func (p *past) bound() {
	for len(p.undo) > pastChanges || p.bytes > pastBytes {
		p.forget(p.undo[0].rev)
	}
}

// forget drops the way back to the revisions before one.
func (p *past) forget(before int64) {
	for len(p.undo) > 0 && p.undo[0].rev <= before {
		first := &p.undo[0]
		p.base = first.rev
		p.bytes -= len(first.before.KV.Key) + len(first.before.KV.Value)
		*first = undo{}
		p.undo = p.undo[1:]
	}
}

// at is the part of the store's content at a past revision that a request reads; false if that is forgotten.
func (p *past) at(store *model.Store, req *history.Request) (model.View, bool) {
	if req.Revision < p.base {
		return nil, false
	}
	var back []model.Change
	for i := len(p.undo) - 1; i >= 0 && p.undo[i].rev > req.Revision; i-- {
		if ch := &p.undo[i].before; req.Covers(ch.KV.Key) {
			back = append(back, *ch) // the oldest comes last, and covers the others
		}
	}
	return model.Overlay(store, &back), true
}
