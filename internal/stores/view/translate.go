package view

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
)

// foreignKey stands for a key that the store returned although it is outside of the view. Checks then report it, without the user's data.
const foreignKey = "(not a key of the load)"

// fromKeyOn as the end of a range means all keys from its start on.
const fromKeyOn = "\x00"

// stored returns the store's revision. Zero and less aren't revisions: they mean "now", "absent", or "none".
func (v View) stored(revision int64) int64 {
	if revision <= 0 {
		return revision
	}
	return revision + v.Offset
}

// shown returns the history's revision. A member that is still catching up with the data is at the first one.
func (v View) shown(revision int64) int64 {
	if revision <= 0 {
		return revision
	}
	return max(1, revision-v.Offset)
}

func (v View) storedSpan(key, end string) (string, string) {
	switch {
	case v.Prefix == "":
		return key, end
	case end == fromKeyOn && (key == "" || key == fromKeyOn):
		return v.Prefix, history.PrefixEnd(v.Prefix)
	case key == "": // the request has no key, or a store should refuse it for that
		return "", end
	case end == "":
		return v.Prefix + key, ""
	case end == fromKeyOn:
		return v.Prefix + key, history.PrefixEnd(v.Prefix)
	}
	return v.Prefix + key, v.Prefix + end
}

func (v View) shownKey(key string) string {
	if rest, ok := strings.CutPrefix(key, v.Prefix); ok || key == "" {
		return rest
	}
	return foreignKey
}

func (v View) shownSpan(key, end string) (string, string) {
	if v.Prefix == "" || end != history.PrefixEnd(v.Prefix) {
		return v.shownKey(key), v.shownKey(end)
	}
	if key == v.Prefix {
		return fromKeyOn, fromKeyOn
	}
	return v.shownKey(key), fromKeyOn
}

// direction translates requests one way.
type direction struct {
	span     func(key, end string) (string, string)
	revision func(int64) int64
}

func (v View) toStore() direction { return direction{v.storedSpan, v.stored} }

// request returns a translated copy, which shares nothing that differs.
func (d direction) request(r history.Request) history.Request {
	d.translate(&r)
	return r
}

// translate changes a request, but nothing that it points to.
func (d direction) translate(r *history.Request) {
	r.Key, r.End = d.span(r.Key, r.End)
	r.Revision = d.revision(r.Revision)
	r.If, r.Then, r.Else = slices.Clone(r.If), slices.Clone(r.Then), slices.Clone(r.Else)
	for i := range r.If {
		c := &r.If[i]
		if c.Key, c.End = d.span(c.Key, c.End); c.Target == "mod" || c.Target == "create" {
			c.Number = d.revision(c.Number)
		}
	}
	for _, side := range [][]history.Request{r.Then, r.Else} {
		for i := range side {
			d.translate(&side[i])
		}
	}
	r.Leader = d.leader(r.Leader)
	if r.Options != nil {
		o := *r.Options
		for _, limit := range []*int64{&o.MinMod, &o.MaxMod, &o.MinCreate, &o.MaxCreate} {
			*limit = d.revision(*limit)
		}
		r.Options = &o
	}
}

func (d direction) leader(l *history.LeaderKey) *history.LeaderKey {
	if l == nil {
		return nil
	}
	name, _ := d.span(l.Name, "")
	key, _ := d.span(l.Key, "")
	return &history.LeaderKey{Name: name, Key: key, Rev: d.revision(l.Rev), Lease: l.Lease}
}

// result translates the answer to a request of the history, in place. Answers in a transaction have no request.
func (v View) result(r *history.Request, res *history.Result) {
	res.Header.Revision = v.shown(res.Header.Revision)
	res.Key = v.shownKey(res.Key)
	if res.Leader != nil {
		res.Leader = direction{v.shownSpan, v.shown}.leader(res.Leader)
	}
	for _, pairs := range [][]history.KV{res.KVs, res.Prev} {
		for i := range pairs {
			v.pair(&pairs[i])
		}
	}
	for i := range res.Responses {
		v.result(&history.Request{}, &res.Responses[i])
	}
	if r.Kind != history.Inspect {
		for i, key := range res.Keys {
			res.Keys[i] = v.shownKey(key)
		}
	} else if hash, ok := (&history.Op{Request: *r, Result: *res}).Hash(); ok {
		res.Keys = v.hash(hash).Keys()
	} else if r.Value == "leases" {
		res.Keys = slices.DeleteFunc(res.Keys, func(id string) bool {
			_, hidden := slices.BinarySearch(v.Leases, id)
			return hidden
		})
	}
}

func (v View) pair(kv *history.KV) {
	if kv.Key = v.shownKey(kv.Key); kv.Key == foreignKey {
		kv.Value = ""
	}
	kv.Create, kv.Mod = v.shown(kv.Create), v.shown(kv.Mod)
}

// hash translates a hash's revisions. After a compaction from before the run, the view has had none.
func (v View) hash(h history.HashKV) history.HashKV {
	if h.Compact > 0 && h.Compact <= v.Offset {
		h.Compact = -1
	}
	h.Revision, h.Compact = v.shown(h.Revision), v.shown(h.Compact)
	return h
}

// evidence returns a translated copy; e may be nil.
func (v View) evidence(e *history.Evidence) *history.Evidence {
	if e == nil {
		return nil
	}
	shown := *e
	if e.Hash != nil {
		shown.Hash = new(v.hash(*e.Hash))
	}
	shown.WAL, shown.Earlier = v.log(e.WAL), slices.Clone(e.Earlier)
	for i := range shown.Earlier {
		shown.Earlier[i].WAL = v.log(shown.Earlier[i].WAL)
	}
	return &shown
}

// log returns a copy in which only the load's entries have requests. The others keep their digests, so logs can still be compared.
func (v View) log(w *history.WAL) *history.WAL {
	if w == nil {
		return nil
	}
	shown := *w
	shown.Entries = slices.Clone(w.Entries)
	for i := range shown.Entries {
		if e := &shown.Entries[i]; e.Request != nil {
			e.Request = v.logged(*e.Request)
		}
	}
	return &shown
}

func (v View) logged(r history.Request) *history.Request {
	foreign := r.Kind == history.Compact && r.Revision <= v.Offset
	shown := direction{revision: v.shown, span: func(key, end string) (string, string) {
		key, end = v.shownSpan(key, end)
		foreign = foreign || key == foreignKey || end == foreignKey
		return key, end
	}}.request(r)
	if foreign {
		return nil
	}
	return &shown
}
