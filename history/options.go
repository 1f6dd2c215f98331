package history

import (
	"cmp"
	"slices"
	"strings"
)

// Options are settings that few requests have. The zero value of each is etcd's default. A put that keeps the key's value has no option: it
// is an Append of nothing, which etcd refuses if the key doesn't exist.
type Options struct {
	Sort      string `json:"sort,omitempty"`       // Range: a field of the pairs ("key", "value", "version", "mod", "create"); "-mod" = descending
	NoOrder   bool   `json:"no_order,omitempty"`   // Range: name the field, but not the order: etcd applies the limit first, and sorts limit+1 pairs
	MinMod    int64  `json:"min_mod,omitempty"`    // Range: leave out pairs with lower or higher revisions
	MaxMod    int64  `json:"max_mod,omitempty"`    //
	MinCreate int64  `json:"min_create,omitempty"` //
	MaxCreate int64  `json:"max_create,omitempty"` //
	Stream    bool   `json:"stream,omitempty"`     // Range: send the answer in parts; Leader: observe the election until it has one
	KeepLease bool   `json:"keep_lease,omitempty"` // Put, Append: the key must exist, and keeps its lease
	NoPrev    bool   `json:"no_prev,omitempty"`    // Put, Append, Delete: the answer leaves out what was replaced
	Physical  bool   `json:"physical,omitempty"`   // Compact: answer when the old revisions have been removed
}

// Option returns the request's options, which are all zero if it has none.
func (r *Request) Option() Options {
	if r.Options == nil {
		return Options{}
	}
	return *r.Options
}

// Partial reports whether the answer to a range may leave out keys that exist, or isn't in the order of keys.
func (r *Request) Partial() bool {
	o := r.Option()
	return r.Limit > 0 || o.Sort != "" || o.filters()
}

// KeepsPart reports whether a put keeps the value or the lease of its key. Then the store refuses it if the key doesn't exist.
func (r *Request) KeepsPart() bool { return r.Kind == Append && r.Value == "" || r.Option().KeepLease }

// MayLease reports whether the key may be under a lease after a put.
func (r *Request) MayLease() bool { return r.Lease != 0 || r.Option().KeepLease }

func (o Options) filters() bool { return o.MinMod|o.MaxMod|o.MinCreate|o.MaxCreate != 0 }

// Order returns the field by which a range is sorted, and compares pairs by it.
func (o Options) Order() (by string, compare func(a, b KV) int) {
	by, descending := strings.CutPrefix(o.Sort, "-")
	compare = func(a, b KV) (order int) {
		switch by {
		case "value":
			order = cmp.Compare(a.Value, b.Value)
		case "version":
			order = cmp.Compare(a.Version, b.Version)
		case "mod":
			order = cmp.Compare(a.Mod, b.Mod)
		case "create":
			order = cmp.Compare(a.Create, b.Create)
		default:
			order = cmp.Compare(a.Key, b.Key)
		}
		if descending {
			return -order
		}
		return order
	}
	return by, compare
}

// Arrange takes the pairs that a range without limit has, in the order of keys. It returns those that the request selects, in its order, and
// if these are more than its limit, at least one more.
func (r *Request) Arrange(kvs []KV) []KV {
	if o := r.Options; o.NoOrder && !o.filters() && r.Limit > 0 && int64(len(kvs)) > r.Limit {
		kvs = kvs[:r.Limit+1]
	}
	return r.Options.arrange(kvs)
}

// arrange takes the pairs of a range in the order of keys. It returns those that the options select, in their order. Pairs that are equal
// in this order stay in the order of keys; a store may return them in any.
func (o Options) arrange(kvs []KV) []KV {
	within := func(n, least, most int64) bool { return n >= least && (most == 0 || n <= most) }
	kvs = slices.DeleteFunc(kvs, func(kv KV) bool {
		return !within(kv.Mod, o.MinMod, o.MaxMod) || !within(kv.Create, o.MinCreate, o.MaxCreate)
	})
	if o.Sort != "" {
		_, compare := o.Order()
		slices.SortStableFunc(kvs, compare)
	}
	return kvs
}
