package keys

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// finalReads has what the reads at the end of a run have shown, by key.
type finalReads struct {
	keys     map[string]*finalKey   // nil until they are collected
	missed   map[string][]finalRead // reads of single keys that found nothing
	lists    []finalList
	nodes    []history.NodeID // that reads refer to
	abridged bool             // answers only have the beginnings of their values, which is enough unless something is appended
}

// finalRead is what has to be known of one such read.
type finalRead struct {
	id             int
	call, returned time.Duration
	node, answerer uint16 // places in finalReads.nodes
	answer         uint16 // its place among those of the key
	serializable   bool
}

// finalList is a final read that shows all keys of a range.
type finalList struct {
	finalRead
	key, end string
}

// collect reads the final reads.
func (f *finalReads) collect(ctx context.Context, s *history.Stream) error {
	f.keys, f.missed, f.abridged = map[string]*finalKey{}, map[string][]finalRead{}, true
	return s.EachFinal(ctx, func(op *history.Op) {
		if showsValues(op) {
			f.add(op)
		}
	})
}

// showsValues reports whether a final read has returned the present values of its keys.
func showsValues(op *history.Op) bool {
	req := &op.Request
	return op.Result.Outcome == history.OK && req.Revision == 0 && !req.KeysOnly && !req.CountOnly && req.Options == nil
}

func (f *finalReads) add(op *history.Op) {
	req := &op.Request
	read := finalRead{id: op.ID, call: op.Call, returned: op.Return, node: f.number(op.Node), answerer: f.number(op.Answerer()),
		serializable: req.Serializable}
	found := false
	for _, kv := range op.Result.KVs {
		k, hash, shows := f.at(kv.Key), hashOf(kv.Value), read
		place := k.find(hash, kv.Mod)
		if place < 0 {
			place = len(k.answers)
			text := verdict.ClipText(beginningOf(kv.Value), verdict.ValueShown) // without its padding, it is far shorter
			k.answers = append(k.answers, answer{hash: hash, text: text, rev: kv.Mod, over: -1})
		}
		shows.answer = uint16(place)
		k.reads = append(k.reads, shows)
		found = found || kv.Key == req.Key
	}
	switch {
	case req.Kind == history.Get && !found:
		f.missed[strings.Clone(req.Key)] = append(f.missed[req.Key], read)
	case req.Kind == history.Range && !op.Result.More:
		f.lists = append(f.lists, finalList{read, strings.Clone(req.Key), strings.Clone(req.End)})
	case req.Kind == history.Range && len(op.Result.KVs) > 0: // a page lists the keys up to its last one
		last := op.Result.KVs[len(op.Result.KVs)-1].Key
		f.lists = append(f.lists, finalList{read, strings.Clone(req.Key), last + "\x00"})
	}
}

// restoreValues gives the answers their whole values.
func (f *finalReads) restoreValues(ctx context.Context, s *history.Stream) error {
	f.abridged = false
	return s.EachFinal(ctx, func(op *history.Op) {
		if !showsValues(op) {
			return
		}
		for _, kv := range op.Result.KVs {
			k := f.keys[kv.Key]
			if k == nil { // reading was interrupted
				continue
			}
			if place := k.find(hashOf(kv.Value), kv.Mod); place >= 0 {
				k.answers[place].text = kv.Value
			}
		}
	})
}

func (f *finalReads) at(name string) *finalKey {
	k := f.keys[name]
	if k == nil {
		k = newFinalKey()
		f.keys[strings.Clone(name)] = k
	}
	return k
}

func (f *finalReads) number(node history.NodeID) uint16 {
	place := slices.Index(f.nodes, node)
	if place < 0 {
		place = len(f.nodes)
		f.nodes = append(f.nodes, node)
	}
	return uint16(place)
}

func (f *finalReads) answerer(read finalRead) history.NodeID { return f.nodes[read.answerer] }

// addAbsences gives some keys, which are sorted, the reads that didn't show them.
func (f *finalReads) addAbsences(names []string) {
	for _, name := range names {
		if missed := f.missed[name]; missed != nil {
			f.keys[name].reads = append(f.keys[name].reads, missed...)
		}
	}
	for _, list := range f.lists {
		for _, name := range model.Within(names, list.key, list.end) {
			k := f.keys[name]
			if !slices.ContainsFunc(k.reads, func(read finalRead) bool { return read.id == list.id }) {
				k.reads = append(k.reads, list.finalRead)
			}
		}
	}
}

// isOfOwnState reports whether one of a key's final reads asked for a member's own state. If a store only has stale reads, all are
// serializable, and the usual one is the first through each member.
func (read finalRead) isOfOwnState(finals []finalRead) bool {
	return read.serializable && slices.ContainsFunc(finals, func(other finalRead) bool {
		return !other.serializable || other.node == read.node && other.call < read.call
	})
}
