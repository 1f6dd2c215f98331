// Package gate answers one question for a hunt: has a change broken something?
//
// If the server has coverage counters, it says which parts of the change the hunt's runs have reached, so that the hunt can aim at the
// others. It tries each bad outcome on both builds, for as long as package blame asks for runs. If the change is to blame, it builds the
// server with parts of the change undone, to name the hunk.
package gate

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/simulation/coverage"
	"github.com/whitewater-kv/whitewater/internal/source/change"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Gate is a change, with the means to run scenarios on other builds.
type Gate struct {
	*change.Change
	Title          string         // of the base: "main (3aea6092f1)"
	Code, BaseCode *coverage.Code // of the two servers; nil = they have no counters
	// NotAimed says why the servers have no counters, so that a hunt can't aim at the changed lines; "" = they have them.
	NotAimed string
	// OnBase chooses the base as the build of a target.
	OnBase func(*scenarios.Target)
	// Fit takes the settings and operations that the base lacks out of a scenario; nil = it lacks none. Both builds get the result.
	Fit func(*scenarios.Scenario)
	// Unbuilt names the changed files that may affect the store, but not the builds that are compared.
	Unbuilt []string
	// Checkout has the source code of the new build; nil = nothing can be undone.
	Checkout Checkout
	// NoPlace says why Checkout is nil; "" = the new build is a release.
	NoPlace string

	blocks []coverage.Block // of Code
}

// Checkout is a directory with source code.
type Checkout interface {
	// Name returns the path of a file of either build below the checkout's root, or "" if the file is elsewhere.
	Name(file string) string
	// With makes a copy in which some files have other texts, and which has the base's dependencies if that is asked for. It returns the function
	// that chooses that build.
	With(texts map[string][]byte, baseDependencies bool) (func(*scenarios.Target), error)
	// Commit describes the first commit since the base in which a file is as a function wants it; "" = that isn't known.
	Commit(file string, wanted func(text []byte) bool) string
}

// BuildOf returns a function that gives a target the build of another one.
func BuildOf(other scenarios.Target) func(*scenarios.Target) {
	return func(t *scenarios.Target) {
		t.Name, t.Binary, t.Etcd, t.Version = other.Name, other.Binary, other.Etcd, other.Version
	}
}

// nameOf returns the name of a file for readers.
func (g *Gate) nameOf(file string) string {
	if g.Checkout != nil && g.Checkout.Name(file) != "" {
		return g.Checkout.Name(file)
	}
	return file
}

func (g *Gate) allBlocks() []coverage.Block {
	if g.blocks == nil {
		g.blocks = blocksOf(g.Code)
	}
	return g.blocks
}

func blocksOf(code *coverage.Code) []coverage.Block {
	if code == nil {
		return nil
	}
	return code.Blocks()
}

// symbol returns the name that the function of a block has in the binary, and so in a scenario's timing.
func (g *Gate) symbol(b coverage.Block) string {
	if name, inMain := strings.CutPrefix(b.Function, g.New.Main+"."); inMain {
		return "main." + name
	}
	return b.Function
}

// fileOf returns the file of a function or of one of its closures, or "" if some blocks have no such function.
func (g *Gate) fileOf(blocks []coverage.Block, function string) string {
	i := slices.IndexFunc(blocks, func(b coverage.Block) bool { return strings.HasPrefix(function+".", g.symbol(b)+".") })
	if i < 0 {
		return ""
	}
	return blocks[i].File
}

// moved returns a scenario for another build, in which the lines of its timing may have other numbers.
func (g *Gate) moved(s *scenarios.Scenario, choose func(*scenarios.Target), lineOf func(change.Place) int) *scenarios.Scenario {
	other := *s
	choose(&other.Target)
	move := func(function string, line int) int {
		return lineOf(change.Place{File: g.fileOf(g.allBlocks(), function), Line: line})
	}
	t := &other.Timing
	for _, places := range []*[]scenarios.SlowPlace{&t.Slow, &t.Branch.Slow} {
		*places = slices.Clone(*places)
		for i, p := range *places {
			(*places)[i].Line = move(p.Function, p.Line) // 0 pauses the whole function
		}
	}
	t.Holds = slices.Clone(t.Holds)
	for i, h := range t.Holds {
		if line := move(h.Function, h.Line); line > 0 {
			t.Holds[i].Line = line
		}
	}
	return &other
}
