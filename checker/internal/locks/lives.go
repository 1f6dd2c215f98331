package locks

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// life is one existence of a key: from the revision that created it to the one that deleted it.
type life struct {
	key     string
	created int64
	deleted int64 // 0: it was never seen deleted
	until   int64 // the last revision at which it certainly existed
	reach   int64 // the last such revision of this contender and all older ones
}

func (l life) String() string {
	if l.deleted == 0 {
		return fmt.Sprintf("%s, created at revision %d", l.key, l.created)
	}
	return fmt.Sprintf("%s, created at revision %d and deleted at %d", l.key, l.created, l.deleted)
}

// lives returns a key's existences, the oldest first.
func lives(c *check.Chronicle, key string) (all []life) {
	now := life{key: key}
	for _, x := range c.Changes[key] {
		switch {
		case x.KV == nil && now.created > 0:
			now.deleted, now.until = x.Rev, x.Rev-1
			all, now = append(all, now), life{key: key}
		case x.KV != nil && (now.created == 0 || x.Full && x.KV.Create > now.created):
			if now.created > 0 {
				all = append(all, now) // its deletion was not seen
			}
			now = life{key: key, created: x.Rev, until: x.Rev}
			if x.Full {
				now.created = x.KV.Create
			}
		case x.KV != nil && x.Full:
			now.until = x.Rev
		}
	}
	if now.created > 0 {
		now.until = c.CertainUntil(key, now.until)
		all = append(all, now)
	}
	return all
}

// contest is the lock or election that a contender's key belongs to.
func contest(key string) string {
	return key[:strings.LastIndexByte(key, '/')+1]
}

// contests are all locks or elections. Each contender has a key under the contest's name, and the one that was created first holds it.
type contests struct {
	c     *check.Chronicle
	known map[string][]life        // by name: the existences of the contenders' keys, the oldest first
	ops   []*history.Op            // around those that are judged
	held  map[string][]*history.Op // by key: the answers which said that it holds its lock, or leads
}

// newContests returns what is known in one step.
func newContests(c *check.Chronicle, w *check.Window) *contests {
	x := &contests{c: c, known: map[string][]life{}, ops: w.Recent(), held: map[string][]*history.Op{}}
	for _, op := range x.ops {
		switch {
		case op.Result.Outcome != history.OK:
		case op.Request.Kind == history.Lock:
			x.held[op.Result.Key] = append(x.held[op.Result.Key], op)
		case op.Request.Kind == history.Campaign && op.Result.Leader != nil:
			x.held[op.Result.Leader.Key] = append(x.held[op.Result.Leader.Key], op)
		}
	}
	return x
}

func (x *contests) of(name string) []life {
	all, ok := x.known[name]
	if ok {
		return all
	}
	for _, key := range model.Within(x.c.Keys, name, name+"\xff") {
		all = append(all, lives(x.c, key)...)
	}
	slices.SortStableFunc(all, func(a, b life) int { return cmp.Compare(a.created, b.created) })
	reach := int64(0)
	for i := range all {
		reach = max(reach, all[i].until)
		all[i].reach = reach
	}
	x.known[name] = all
	return all
}

// at returns a key's existence at a revision, or else its last one before.
func (x *contests) at(key string, rev int64) (mine life, there bool) {
	for _, l := range lives(x.c, key) {
		if l.created <= rev {
			mine, there = l, l.deleted == 0 || l.deleted > rev
		}
	}
	return mine, there
}

// olderContender returns a contender whose key is older than another one, and still existed at a revision.
func (x *contests) olderContender(name string, than life, rev int64) (life, bool) {
	all := x.of(name)
	n, _ := slices.BinarySearchFunc(all, than.created, func(l life, created int64) int { return cmp.Compare(l.created, created) })
	for n--; n >= 0 && all[n].reach >= rev; n-- {
		if l := all[n]; l.key != than.key && l.created <= rev && l.until >= rev {
			return l, true
		}
	}
	return life{}, false
}

// with returns an operation, and those that were answered that a contender's key holds its lock, or leads.
func (x *contests) with(holder life, op *history.Op) (ops []history.Op) {
	for _, held := range x.held[holder.key] {
		ops = append(ops, *held)
	}
	return append(ops, *op)
}
