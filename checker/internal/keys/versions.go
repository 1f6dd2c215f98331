package keys

import (
	"hash/maphash"
	"iter"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// version identifies a value of a key, or an element of a list. It consists of hashes, because values can be large.
type version struct{ key, value uint64 }

var versionSeed = maphash.MakeSeed()

func hashOf(text string) uint64 { return maphash.String(versionSeed, text) }

// hashOfElement differs from the hash of a whole value with the same text.
func hashOfElement(element string) uint64 { return ^hashOf(element) }

// absent stands for the value of a key that doesn't exist.
const absent uint64 = 0

// versionWritten returns what a write to a single key leaves there, or adds to its list.
func versionWritten(req *history.Request) version {
	switch req.Kind {
	case history.Delete:
		return version{hashOf(req.Key), absent}
	case history.Append:
		return version{hashOf(req.Key), hashOfElement(req.Value)}
	}
	return version{hashOf(req.Key), hashOf(req.Value)}
}

// elementsOf splits a list, in which every element ends with a space. It returns nil for any other value.
func elementsOf(value string) []string {
	if !strings.HasSuffix(value, " ") {
		return nil
	}
	elements := strings.SplitAfter(value, " ")
	return elements[:len(elements)-1]
}

// possibleWrites yields the writes and deletions of an operation that took effect, or may have.
func possibleWrites(op *history.Op) iter.Seq[*history.Request] {
	writes := func(req *history.Request) bool { return req.Kind.SetsValue() || req.Kind == history.Delete }
	return func(yield func(*history.Request) bool) {
		switch op.Result.Outcome {
		case history.Unknown:
			for req := range model.Requests(&op.Request) {
				if writes(req) && !yield(req) {
					return
				}
			}
		case history.OK:
			for req, res := range model.Done(&op.Request, &op.Result) {
				lost := req.Kind == history.CAS && !res.Succeeded && !model.Unanswered(res)
				if writes(req) && !lost && !yield(req) {
					return
				}
			}
		}
	}
}

// valuesRead yields the pairs in an operation's response, except those that were requested without their values.
func valuesRead(op *history.Op) iter.Seq[*history.KV] {
	return func(yield func(*history.KV) bool) {
		for req, res := range model.Answers(&op.Request, &op.Result) {
			for _, pairs := range [2][]history.KV{res.KVs, res.Prev} {
				for i := range pairs {
					if !req.KeysOnly && !yield(&pairs[i]) {
						return
					}
				}
			}
		}
	}
}

// keyUsage says which kinds of writes a key has had.
type keyUsage struct {
	replaced, appended, deleted, leased bool
	unseparated                         bool // something other than one list element was appended
}

func (u keyUsage) with(req *history.Request) keyUsage {
	u.leased = u.leased || req.MayLease()
	switch {
	case req.Kind == history.Delete:
		u.deleted = true
	case req.Kind != history.Append:
		u.replaced = true
	case req.Value != "": // an empty append keeps the value
		u.appended = true
		u.unseparated = u.unseparated || len(elementsOf(req.Value)) != 1
	}
	return u
}

// opaque reports whether the key's values can't be split into the writes that they came from.
func (u keyUsage) opaque() bool { return u.unseparated || u.appended && u.replaced }
