package txn

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/component"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// Prefixes of the keys that are judged.
const (
	Lists     = "append/"
	Registers = "wr/"
	// PlainLists are lists that the store itself appends to, outside of transactions.
	PlainLists = "list/"
)

// check is the state of checking one history. Transactions are numbered in the order of their calls.
type check struct {
	h        *history.History // the outline
	txns     []transaction
	touched  bool // the operation that is being decoded has used a key that is judged
	appends  component.Appends
	deleted  model.Keys       // at some time, so that absence isn't their first version
	unclear  map[string]bool  // lists whose order of appends isn't known
	names    map[string]int32 // keys' numbers; none: not judged
	keys     []key
	versions []version
	micros   []micro
	report   Report
}

// transaction is what is kept of an operation.
type transaction struct {
	place, id  int // in the history
	process    history.Process
	node       history.NodeID
	call, back time.Duration
	unknown    bool // its outcome
	open       bool // its outcome is unknown, and no effect of it was seen
}

type key struct {
	name     string
	list     bool
	versions map[string]int32 // by value; a key begins with the version ""
	last     int32            // the last of its micros; none
	longest  int32            // of a list: the longest that was read
	torn     bool             // of a list: reads don't agree on one order
}

// version is a value that a key had.
type version struct {
	key     int32
	value   string
	writer  int32 // the transaction that wrote it, if it committed; none or several
	refused int32 // a transaction that would have written it, and didn't; none
	past    int32 // the version that it replaced, as far as values show it; none
	reads   int32 // the last of its reads by other transactions than its writer; the others follow it. none
	seen    bool  // a committed transaction read or wrote it, or it is the past of such a version
	inner   bool  // its writer replaced it in the same transaction
}

// micro is one read or write of a version by a transaction that may have committed.
type micro struct {
	txn     int32
	version int32
	next    int32 // see version.reads
	write   bool
	outside bool // a read of what others wrote: the transaction hadn't written the key before
}

// Special values for numbers. Nothing is concluded from a version with several possible writers.
const (
	none    int32 = -1
	several int32 = -2
)

// read decodes all operations. That takes one pass, unless keys that are judged are deleted or appended to, which must be known in advance.
func read(ctx context.Context, s *history.Stream) (*check, error) {
	c, appended := newCheck(s, nil), false
	err := each(ctx, s, func(place int, op *history.Op) {
		for req := range model.Requests(&op.Request) {
			appended = appended || req.Kind == history.Append && judged(req.Key)
		}
		c.survey(place, op)
		c.decode(place, op)
	})
	if err != nil || !appended && !slices.ContainsFunc(c.keys, func(k key) bool { return c.deleted.Has(k.name) }) {
		return c, err
	}
	own := &history.History{}
	if appended {
		err = s.EachOp(ctx, func(op *history.Op) {
			if mayShowAppends(op) {
				own.Ops = append(own.Ops, *op)
			}
		})
	}
	c = newCheck(s, component.ReadAppends(own))
	return c, cmp.Or(err, each(ctx, s, c.survey), each(ctx, s, c.decode))
}

func newCheck(s *history.Stream, appends component.Appends) *check {
	return &check{h: s.Outline, appends: appends, deleted: model.NewKeys(), unclear: map[string]bool{}, names: map[string]int32{},
		report: Report{Counts: map[string]int{}}}
}

// each calls do for every operation, with its place.
func each(ctx context.Context, s *history.Stream, do func(int, *history.Op)) error {
	place := 0
	return s.EachOp(ctx, func(op *history.Op) {
		do(place, op)
		place++
	})
}

// mayShowAppends reports whether an operation may write, read, or compare a key that is judged.
func mayShowAppends(op *history.Op) bool {
	for req := range model.Requests(&op.Request) {
		if judged(req.Key) || req.End != "" || len(req.If) > 0 {
			return true
		}
	}
	return false
}

// decode turns an operation into versions, and reads and writes of them. It is forgotten if it has none.
func (c *check) decode(place int, op *history.Op) {
	txn, unknown := int32(len(c.txns)), op.Result.Outcome == history.Unknown
	c.txns, c.touched = append(c.txns, transaction{
		place: place, id: op.ID, process: op.Process, node: op.Answerer(), call: op.Call, back: op.Return, unknown: unknown, open: unknown,
	}), false
	switch {
	case op.Result.Outcome == history.Fail:
		c.refuse(txn, &op.Request)
	case unknown:
		c.attempt(txn, &op.Request)
	case !op.Request.Local() || c.h.Meta.Judge == "linearizable":
		for req, res := range model.Answers(&op.Request, &op.Result) {
			c.answered(txn, req, res)
		}
	}
	if !c.touched {
		c.txns = c.txns[:txn]
	}
}

// survey finds keys that can't be judged.
func (c *check) survey(_ int, op *history.Op) {
	for req := range model.Requests(&op.Request) {
		switch req.Kind {
		case history.Delete:
			if req.End != "" {
				c.deleted.Ranges[[2]string{req.Key, req.End}] = true
			} else if judged(req.Key) {
				c.deleted.Single[req.Key] = true
			}
		case history.Append:
			if !judged(req.Key) {
				continue
			}
			if _, left := c.appends.Of(req.Key, req.Value); !left.Known || !isList(req.Key) || !strings.HasSuffix(req.Value, " ") {
				c.unclear[req.Key] = true
			}
		case history.Put, history.CAS:
			if c.appends[req.Key] != nil {
				c.unclear[req.Key] = true
			}
		}
	}
}

func judged(key string) bool {
	return isList(key) || strings.HasPrefix(key, Registers)
}

func isList(key string) bool {
	return strings.HasPrefix(key, Lists) || strings.HasPrefix(key, PlainLists)
}

// answered records a request that was carried out.
func (c *check) answered(txn int32, req *history.Request, res *history.Result) {
	switch req.Kind {
	case history.Get, history.Range:
		if req.Revision == 0 && !req.CountOnly && !req.KeysOnly {
			c.shown(txn, req, res)
		}
	case history.Put, history.Append:
		c.write(txn, req)
	case history.CAS:
		if !res.Succeeded {
			c.pairs(txn, res.KVs)
			c.refuse(txn, req)
			return
		}
		c.read(txn, req.Key, req.Expect)
		c.write(txn, req)
	case history.Txn:
		for i := range req.Then {
			if !res.Succeeded {
				c.refuse(txn, &req.Then[i])
			}
		}
	}
}

func (c *check) pairs(txn int32, kvs []history.KV) {
	for i := range kvs {
		c.read(txn, kvs[i].Key, kvs[i].Value)
	}
}

// shown records the pairs that were shown, and, if all were, the keys that were not: those that earlier operations named.
func (c *check) shown(txn int32, req *history.Request, res *history.Result) {
	c.pairs(txn, res.KVs)
	switch {
	case req.End == "" && len(res.KVs) == 0:
		c.read(txn, req.Key, "")
	case req.End != "" && !res.More && !req.Partial():
		present := map[string]bool{}
		for i := range res.KVs {
			present[res.KVs[i].Key] = true
		}
		for i := range c.keys {
			if name := c.keys[i].name; req.Covers(name) && !present[name] {
				c.read(txn, name, "")
			}
		}
	}
}

// refuse records what a request would have written.
func (c *check) refuse(txn int32, req *history.Request) {
	for sub := range model.Requests(req) {
		if v := c.written(sub); v != none {
			c.versions[v].refused = txn
		}
	}
}

// attempt records what a request of unknown outcome may have written: all of it or nothing, unless a part has conditions of its own.
func (c *check) attempt(txn int32, req *history.Request) {
	whole := true
	for i := range req.Then {
		whole = whole && req.Then[i].Kind != history.Txn && req.Then[i].Kind != history.CAS
	}
	for i := range req.Else {
		whole = whole && req.Else[i].ReadOnly()
	}
	for sub := range model.Requests(req) {
		if whole {
			c.write(txn, sub)
		} else if v := c.written(sub); v != none {
			c.versions[v].writer = several
		}
	}
}

// key returns a key's number, or none if it isn't judged.
func (c *check) key(name string) int32 {
	if !judged(name) {
		return none
	}
	c.touched = true
	id, known := c.names[name]
	if known {
		return id
	}
	id = none
	switch {
	case c.deleted.Has(name):
		c.limit("transactions on " + name + " are not checked: it is deleted at some time")
	case c.unclear[name]:
		c.limit("transactions on " + name + " are not checked: it isn't clear what was appended to what")
	default:
		id = int32(len(c.keys))
		c.keys = append(c.keys, key{name: name, list: isList(name), versions: map[string]int32{}, last: none})
		c.keys[id].longest = c.version(id, "")
	}
	c.names[name] = id
	return id
}

// version returns the number of a key's version. A list that requests append to ends with a space.
func (c *check) version(id int32, value string) int32 {
	k := &c.keys[id]
	if k.list {
		value = strings.TrimSuffix(value, " ")
	}
	v, known := k.versions[value]
	if !known {
		v = int32(len(c.versions))
		c.versions = append(c.versions, version{key: id, value: value, writer: none, refused: none, past: none, reads: none})
		k.versions[value] = v
	}
	return v
}

// written returns the version that a request writes; none if it writes none.
func (c *check) written(req *history.Request) int32 {
	value := req.Value
	switch req.Kind {
	case history.Append:
		_, left := c.appends.Of(req.Key, req.Value)
		value = left.Value
	case history.Put, history.CAS:
	default:
		return none
	}
	if id := c.key(req.Key); id != none {
		return c.version(id, value)
	}
	return none
}
