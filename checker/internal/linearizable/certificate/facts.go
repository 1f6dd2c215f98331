package certificate

import (
	"fmt"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// fact is what is known of a revision that no answer claims: the changes that were seen. Of a key that was put and deleted, it has both once.
type fact struct {
	changes  []model.Change
	complete bool // there are no others: a watch of all keys showed it
	differ   bool // answers and watches show it differently
}

func (f *fact) add(ch model.Change) {
	for i := range f.changes {
		old := &f.changes[i]
		if old.KV.Key != ch.KV.Key || old.Deleted != ch.Deleted {
			continue
		}
		if old.KV.Value != ch.KV.Value {
			f.differ = true
		}
		if old.KV.Version == 0 {
			*old = ch
		}
		return
	}
	f.changes = append(f.changes, ch)
}

// response is a watch's, about revisions to come.
type response struct {
	*history.WatchResponse
	all   bool  // the watch is one of all keys and all changes
	last  int64 // revision in it
	cut   bool  // more events of that revision may follow
	watch int
}

// watched takes a response of a watch. all says that the watch is one of all keys and all changes.
func (o *Order) watched(watch int, r *history.WatchResponse, all bool) {
	if len(r.Events) > 0 && o.fragments[watch] {
		delete(o.fragments, watch)
		o.continued(watch, r)
	}
	if n := len(r.Events); n > 0 && !o.stuck && r.Events[n-1].KV.Mod > o.store.Revision {
		o.responses = append(o.responses, response{WatchResponse: r, all: all, last: r.Events[n-1].KV.Mod, cut: r.Fragment, watch: watch})
		if r.Fragment {
			o.fragments[watch] = true
		}
	}
	if len(o.responses) > responsesLimit && !o.ending {
		o.giveUpAtGap(fmt.Sprintf(", and watches have delivered %d later ones", len(o.responses)))
	}
}

// continued notes that the last revision of a watch's last fragment is complete, if the next response goes beyond it.
func (o *Order) continued(watch int, next *history.WatchResponse) {
	for i := len(o.responses) - 1; i >= 0; i-- {
		if r := &o.responses[i]; r.watch == watch {
			r.cut = r.cut && next.Events[len(next.Events)-1].KV.Mod <= r.last
			return
		}
	}
}

// fact is what is known of a revision that no answer claims; nil = nothing.
func (o *Order) fact(rev int64) *fact {
	if o.facts == nil {
		o.gather()
	}
	return o.facts[rev]
}

// gather collects what watches and answers show of the revisions to come that no waiting write made.
func (o *Order) gather() {
	o.facts = map[int64]*fact{}
	claimed := model.ByRevision{}
	for i := range o.waiting {
		if x := &o.waiting[i]; x.turn == writes && x.rev > o.store.Revision {
			claimed.Set(x.rev, i)
		}
	}
	see := func(ch model.Change, complete bool) {
		if _, taken := claimed.At(ch.KV.Mod); taken || ch.KV.Mod <= o.store.Revision {
			return
		}
		f := o.facts[ch.KV.Mod]
		if f == nil {
			f = &fact{}
			o.facts[ch.KV.Mod] = f
		}
		f.add(ch)
		f.complete = f.complete || complete
	}
	for _, r := range o.responses {
		for i := range r.Events {
			e := &r.Events[i]
			ch := model.Change{KV: e.KV}
			if e.Delete {
				ch = model.Change{KV: history.KV{Key: e.KV.Key, Mod: e.KV.Mod}, Deleted: true}
			}
			see(ch, r.all && (!r.cut || e.KV.Mod < r.last))
		}
	}
	for i := range o.waiting {
		if x := &o.waiting[i]; x.turn != pastReads {
			shown(&x.op.Request, &x.op.Result, func(kv *history.KV) { see(model.Change{KV: *kv}, false) })
		}
	}
}

// shown calls do for every pair that an answer shows with its value and its revision.
func shown(req *history.Request, res *history.Result, do func(*history.KV)) {
	for sub, answer := range model.Answers(req, res) {
		for _, list := range [2][]history.KV{answer.KVs, answer.Prev} {
			for i := range list {
				if list[i].Version > 0 && !sub.KeysOnly {
					do(&list[i])
				}
			}
		}
	}
}
