package model

import (
	"fmt"
	"slices"
	"unicode/utf8"

	"github.com/whitewater-kv/whitewater/history"
)

// ShowsPrev says whether the answer to a request of a history includes what was replaced. Only there, a missing pair means that there was nothing.
type ShowsPrev func(req *history.Request, inner bool) bool

// Differs compares a recorded answer with the right one and says where they first differ; "" = they agree. What was
// not recorded (a revision, a version or a count of zero) is not compared, nor are reads of a past revision.
func Differs(req *history.Request, got, want *history.Result, showsPrev ShowsPrev) string {
	return differs(req, got, want, showsPrev, false)
}

func differs(req *history.Request, got, want *history.Result, showsPrev ShowsPrev, inner bool) string {
	switch req.Kind {
	case history.Get, history.Range:
		if req.Revision != 0 {
			return ""
		}
		return ReadDiffers(req, got, want)
	case history.Put, history.Append:
		return prevDiffers(req, got, want, showsPrev, inner)
	case history.Delete:
		if (got.Header.Revision > 0 || inner || got.Deleted > 0) && got.Deleted != want.Deleted {
			return fmt.Sprintf("it deleted %d keys, and there were %d", got.Deleted, want.Deleted)
		}
		return prevDiffers(req, got, want, showsPrev, inner)
	case history.CAS:
		if got.Succeeded != want.Succeeded {
			return fmt.Sprintf("it %s, but should have %s", outcome(got), outcome(want))
		}
		if got.Succeeded {
			return prevDiffers(req, got, want, showsPrev, inner)
		}
		return kvsDiffer(got.KVs, want.KVs, false)
	case history.Txn:
		if inner && got.Succeeded && !want.Succeeded && guardedPut(req) {
			return foundDiffers(&req.If[0])
		}
		return txnDiffers(req, got, want, showsPrev)
	}
	return ""
}

func outcome(r *history.Result) string {
	if r.Succeeded {
		return "succeeded"
	}
	return "failed"
}

// guardedPut reports whether a transaction only puts a key that has a certain value, or none. Searches put appends in this form.
func guardedPut(req *history.Request) bool {
	if len(req.If) != 1 || len(req.Then) != 1 || len(req.Else) > 0 || req.Then[0].Kind != history.Put {
		return false
	}
	c := &req.If[0]
	return c.Key == req.Then[0].Key && c.End == "" && c.Op == "=" && (c.Target == "value" || c.Target == "create" && c.Number == 0)
}

// foundDiffers says what a guarded put needs its key to hold, without speaking of compares: its client may have sent none.
func foundDiffers(c *history.Compare) string {
	if c.Target == "value" {
		return fmt.Sprintf("the operation requires the value %s in %s, but the key had a different value", Quote(c.Value), c.Key)
	}
	return fmt.Sprintf("the operation must have been the first to write %s, which already had a value", c.Key)
}

func txnDiffers(req *history.Request, got, want *history.Result, showsPrev ShowsPrev) string {
	if got.Succeeded != want.Succeeded {
		return fmt.Sprintf("its comparisons %s, but should have %s", outcome(got), outcome(want))
	}
	side := Side(req, want.Succeeded)
	if len(got.Responses) == 0 {
		return ""
	}
	if len(got.Responses) != len(side) {
		return fmt.Sprintf("the transaction has %d responses for %d requests", len(got.Responses), len(side))
	}
	for i := range side {
		if d := differs(&side[i], &got.Responses[i], &want.Responses[i], showsPrev, true); d != "" {
			return fmt.Sprintf("its request %d: %s", i+1, d)
		}
	}
	return ""
}

// ReadDiffers compares the answers to a get or a range.
func ReadDiffers(req *history.Request, got, want *history.Result) string {
	counted := got.Count > 0 || len(got.KVs) == 0 && req.Kind == history.Range
	if req.CountOnly || counted {
		if got.Count != want.Count {
			return fmt.Sprintf("it counted %d keys, and there were %d", got.Count, want.Count)
		}
		if req.CountOnly {
			return ""
		}
		if got.More != want.More {
			return fmt.Sprintf("it returned more=%v for %d keys", got.More, want.Count)
		}
	}
	if o := req.Option(); o.Sort != "" {
		return sortedDiffer(req, got.KVs, want.KVs)
	}
	return kvsDiffer(got.KVs, want.KVs, req.KeysOnly)
}

// sortedDiffer compares the pairs of a sorted range. Those that are equal in its order may come in any.
func sortedDiffer(req *history.Request, got, want []history.KV) string {
	by, order := req.Options.Order()
	size := len(want)
	if req.Limit > 0 {
		size = min(size, int(req.Limit))
	}
	if len(got) != size {
		return fmt.Sprintf("it had %d pairs, and should have had %d", len(got), size)
	}
	left := slices.Clone(want)
	for i := range got {
		at := slices.IndexFunc(left, func(kv history.KV) bool { return kv.Key == got[i].Key })
		switch {
		case at < 0:
			return fmt.Sprintf("%s was returned as %s, and should have been absent", got[i].Key, text(&got[i]))
		case !same(&got[i], &left[at], req.KeysOnly):
			return fmt.Sprintf("%s was %s, and should have been %s", got[i].Key, text(&got[i]), text(&left[at]))
		case order(left[at], want[i]) != 0:
			return fmt.Sprintf("%s was pair %d by %s, and should have been %s", got[i].Key, i+1, by, want[i].Key)
		}
		left = slices.Delete(left, at, at+1)
	}
	return ""
}

func prevDiffers(req *history.Request, got, want *history.Result, showsPrev ShowsPrev, inner bool) string {
	if len(got.Prev) == 0 && !showsPrev(req, inner) {
		return ""
	}
	if d := kvsDiffer(got.Prev, want.Prev, false); d != "" {
		return "the previous key-value is wrong: " + d
	}
	return ""
}

func kvsDiffer(got, want []history.KV, keysOnly bool) string {
	for i := range max(len(got), len(want)) {
		switch {
		case i >= len(got):
			return fmt.Sprintf("%s was missing, and should have been %s", want[i].Key, text(&want[i]))
		case i >= len(want) || got[i].Key < want[i].Key:
			return fmt.Sprintf("%s was returned as %s, and should have been absent", got[i].Key, text(&got[i]))
		case got[i].Key > want[i].Key:
			return fmt.Sprintf("%s was missing, and should have been %s", want[i].Key, text(&want[i]))
		case !same(&got[i], &want[i], keysOnly):
			return fmt.Sprintf("%s was %s, and should have been %s", got[i].Key, text(&got[i]), text(&want[i]))
		}
	}
	return ""
}

// same compares what was recorded of a key. An answer with keys alone comes from the store's index, which does not know
// leases.
func same(got, want *history.KV, keysOnly bool) bool {
	return (keysOnly || got.Value == want.Value) && (got.Mod == 0 || got.Mod == want.Mod) &&
		(got.Create == 0 || got.Create == want.Create) && (got.Version == 0 || got.Version == want.Version) &&
		(keysOnly || got.Version == 0 || got.Lease == want.Lease)
}

func text(kv *history.KV) string {
	lease := ""
	if kv.Lease != 0 {
		lease = fmt.Sprintf(", lease %x", kv.Lease)
	}
	return fmt.Sprintf("%s (create %d, mod %d, version %d%s)", Quote(kv.Value), kv.Create, kv.Mod, kv.Version, lease)
}

// ValueShown is how many characters of a value a message shows. Values differ in their first characters.
const ValueShown = 60

// Quote quotes the beginning of a value for a message, because values can be long.
func Quote(value string) string {
	if utf8.RuneCountInString(value) > ValueShown {
		return fmt.Sprintf("%.*q…", ValueShown, value)
	}
	return fmt.Sprintf("%q", value)
}
