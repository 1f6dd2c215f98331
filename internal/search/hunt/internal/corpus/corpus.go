// Package corpus keeps the scenarios that have reached rare code of a server, for later hunts.
//
// Each is a scenario file that names neither the store nor its build, and lists the rare functions by their names. So it stays useful when
// the code changes, and copying the files merges the corpora of two machines.
package corpus

import (
	"crypto/sha256"
	"fmt"
	"iter"
	"maps"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/simulation/coverage"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Layout says where one part of the corpus is, and what it keeps.
type Layout struct {
	Dir       string // below the directory of the corpus
	Capacity  int
	NameBytes int // of the hash in a file's name
	// ByBlock compares runs by the blocks that they reach, and not only by their rare functions.
	ByBlock bool
	// Exclusive says that every scenario file in the directory is an entry. Otherwise, only those that hunts have written are.
	Exclusive bool
}

// The parts of a corpus.
var (
	Scenarios = Layout{Capacity: 40, NameBytes: 6}
	Programs  = Layout{Dir: "programs", Capacity: 30, NameBytes: 8, ByBlock: true, Exclusive: true}
)

// KeptPrefix begins the names of the files that hunts write and remove.
const KeptPrefix = "kept-"

// Corpus is one such part.
type Corpus struct {
	Entries []*Entry

	layout   Layout
	dir      string // "" = nothing is saved
	coverage *Coverage
	cost     func(*scenarios.Scenario) float64
	stored   map[string]bool // the names of the entries that are in the directory
}

// Entry is a scenario that has passed.
type Entry struct {
	Name      string
	Scenario  *scenarios.Scenario
	Functions []string // that it has entered, sorted
	Blocks    []int    // that it has reached, sorted; nil = it hasn't run in this build, or blocks don't count

	cost  float64
	isNew bool // this hunt has added it
}

// Coverage is how much of a build's code all runs of a hunt have reached. The zero value stands for a server without counters.
type Coverage struct {
	Tally   *coverage.Tally
	Entered map[string]int // by function: how many runs have entered it
	Runs    int
}

// Update takes the counts of the tally again, after some number of runs.
func (c *Coverage) Update(runs int) {
	if c.Tally != nil {
		c.Entered, c.Runs = c.Tally.Entered(), runs
	}
}

// rare reports whether the build has a function, and at most every second run has entered it.
func (c *Coverage) rare(function string) bool {
	runs, has := c.Entered[function]
	return has && 2*runs <= c.Runs
}

// point is a piece of code that an entry may be needed for: a function, or else a block.
type point struct {
	function string
	block    int
}

// points yields those of an entry that count, each with the number of runs that have reached it.
func (c *Corpus) points(e *Entry) iter.Seq2[point, int] {
	return func(yield func(point, int) bool) {
		for _, function := range e.Functions {
			if c.coverage.rare(function) && !yield(point{function: function}, c.coverage.Entered[function]) {
				return
			}
		}
		for _, block := range e.Blocks {
			if !yield(point{block: block}, c.coverage.Tally.Runs[block]) {
				return
			}
		}
	}
}

func (e *Entry) reaches(p point) (found bool) {
	if p.function != "" {
		_, found = slices.BinarySearch(e.Functions, p.function)
	} else {
		_, found = slices.BinarySearch(e.Blocks, p.block)
	}
	return found
}

func (c *Corpus) nameOf(s *scenarios.Scenario) string {
	return fmt.Sprintf("%s%.*x", KeptPrefix, c.layout.NameBytes, sha256.Sum256(s.Brief()))
}

// Find returns the entry with a scenario, or nil.
func (c *Corpus) Find(s *scenarios.Scenario) *Entry {
	name := c.nameOf(s)
	for _, e := range c.Entries {
		if e.Name == name {
			return e
		}
	}
	return nil
}

// Offer takes a scenario that has passed, with the sorted functions and blocks that it has reached. It becomes an entry if it is the first
// or by far the cheapest way to some rare code. Offer returns the new entry, or nil.
func (c *Corpus) Offer(s *scenarios.Scenario, functions []string, blocks []int) *Entry {
	if c.coverage.Tally == nil {
		return nil
	}
	if !c.layout.ByBlock {
		blocks = nil
	} else if known := c.Find(s); known != nil {
		known.Blocks = blocks
		return nil
	}
	e := &Entry{Scenario: s, Functions: functions, Blocks: blocks, cost: c.cost(s), isNew: true}
	if !c.needs(e) {
		return nil
	}
	e.Name = c.nameOf(s)
	c.Entries = append(c.Entries, e)
	if len(c.Entries) > c.layout.Capacity*3/2 {
		c.evict()
	}
	return e
}

func (c *Corpus) needs(e *Entry) bool {
	const tolerance = 1.5
	for p := range c.points(e) {
		covered := slices.ContainsFunc(c.Entries, func(other *Entry) bool { return other.cost < tolerance*e.cost && other.reaches(p) })
		if !covered {
			return true
		}
	}
	return false
}

// evict keeps the entries that add the most rare code for their cost, one after the other. If blocks count, an entry that hasn't run yet
// may have some that nobody knows of, so it stays while there is room.
func (c *Corpus) evict() {
	uncovered := map[*Entry]map[point]int{}
	for _, e := range c.Entries {
		uncovered[e] = maps.Collect(c.points(e))
	}
	var kept []*Entry
	for len(kept) < c.layout.Capacity {
		best := c.mostValuable(uncovered)
		if best == nil {
			break
		}
		kept = append(kept, best)
		for p := range maps.Clone(uncovered[best]) {
			for _, points := range uncovered {
				delete(points, p)
			}
		}
	}
	for _, e := range c.Entries {
		if c.layout.ByBlock && e.Blocks == nil && len(kept) < c.layout.Capacity && !slices.Contains(kept, e) {
			kept = append(kept, e)
		}
	}
	c.Entries = kept
}

// mostValuable returns the entry whose uncovered points are worth the most for its cost, or nil if there are none.
func (c *Corpus) mostValuable(uncovered map[*Entry]map[point]int) (best *Entry) {
	const scale = 1 << 30 // integers add up to the same in any order
	highest := 0.0
	for _, e := range c.Entries {
		var worth int64
		for _, runs := range uncovered[e] {
			worth += scale / int64(1+runs)
		}
		if value := float64(worth) / e.cost; value > highest {
			best, highest = e, value
		}
	}
	return best
}
