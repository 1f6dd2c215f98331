// Package listable describes everything that a store can list, and which of that a request names. A driver writes both into the keys of its
// results, so the check of these lists needs to know nothing about the store's API.
package listable

import (
	"maps"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

// Everything is what a request of the kind Inspect asks for to get a List.
const Everything = "everything"

// Exists is the value of a fact that has no other.
const Exists = "exists"

// List has three strings for each fact: its name, its owner, and its value. The first word of a name says what kind of thing it is. An owner
// is the name of another fact, with which this one ends, or "".
type List []string

// Add adds a fact.
func (l *List) Add(name, owner, value string) { *l = append(*l, name, owner, value) }

// Change is how a fact differs between two lists. A value of "" means that it is missing.
type Change struct{ Name, Owner, From, To string }

// Reversed returns the change from the second list to the first.
func (c Change) Reversed() Change { return Change{c.Name, c.Owner, c.To, c.From} }

// Changes returns what is different in a later list, by name.
func (l List) Changes(later List) (all []Change) {
	byName := map[string]Change{}
	for side, list := range []List{l, later} {
		for fact := range slices.Chunk(list[:len(list)/3*3], 3) {
			c := byName[fact[0]]
			c.Name, c.Owner = fact[0], fact[1]
			if side == 0 {
				c.From = join(c.From, fact[2])
			} else {
				c.To = join(c.To, fact[2])
			}
			byName[c.Name] = c
		}
	}
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		if c := byName[name]; c.From != c.To {
			all = append(all, c)
		}
	}
	return all
}

// join puts together the values of a fact that is listed twice.
func join(values, another string) string {
	if values == "" {
		return another
	}
	return min(values, another) + ", " + max(values, another)
}

// Names has two strings for each range of names: the first one, and the first one that no longer belongs to it.
type Names []string

// All has every name, because each begins with a word.
var All = Names{"", "\xff"}

// Only returns one name.
func Only(name string) Names { return Names{name, name + "\x00"} }

// Below returns all names that begin with some text.
func Below(prefix string) Names { return Names{prefix, history.PrefixEnd(prefix)} }

// With returns the ranges of both, each once.
func (n Names) With(more Names) Names {
	for pair := range slices.Chunk(more, 2) {
		if !slices.ContainsFunc(slices.Collect(slices.Chunk(n, 2)), func(own Names) bool { return slices.Equal(own, pair) }) {
			n = append(n, pair...)
		}
	}
	return n
}

// Explain reports whether a request with these names may have made a change.
func (n Names) Explain(c Change) bool {
	return n.have(c.Name) || c.To == "" && c.Owner != "" && n.have(c.Owner)
}

func (n Names) have(name string) bool {
	for i := 0; i+1 < len(n); i += 2 {
		if n[i] <= name && name < n[i+1] {
			return true
		}
	}
	return false
}
