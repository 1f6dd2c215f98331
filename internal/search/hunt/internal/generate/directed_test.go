package generate

import (
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/search/gate"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/corpus"
	"github.com/whitewater-kv/whitewater/internal/simulation/coverage"
	source "github.com/whitewater-kv/whitewater/internal/source/change"
)

// The blocks of the server that halfReached changes.
const putBlock, getBlock, firstBranch, secondBranch = 0, 1, 2, 3

// halfReached returns the generator for a change of the functions put and get. Runs have reached the line in put, but neither of those in get.
func halfReached(t *testing.T) *directed {
	t.Helper()
	code, err := coverage.Parse(strings.NewReader(`{"package":1,"file":"kv/kv.go","name":"put","blocks":[[2,1,4,2,1]]}
{"package":1,"file":"kv/kv.go","name":"get","blocks":[[5,1,6,2,1],[7,1,7,9,1],[8,1,8,9,1]]}`))
	if err != nil {
		t.Fatal(err)
	}
	build := func(argument string) *source.Build {
		text := "package main\nfunc put() {\n\twrite(X)\n}\nfunc get() {\n\tif stale() {\n\t\twait(X)\n\t\tretry(X)\n\t}\n}\n"
		return &source.Build{Main: "kv", Files: map[string]source.File{"kv/kv.go": {Text: []byte(strings.ReplaceAll(text, "X", argument))}}}
	}
	g, tally := &gate.Gate{Change: source.Between(build("1"), build("2")), Code: code}, code.Tally(nil)
	tally.Add([]int{putBlock, getBlock})
	s, err := Open(Options{Space: wholeSpace(), State: &State{}, Simulated: true, Seed: 1, Tally: tally, Gate: g, Sites: g.Sites()})
	if err != nil || len(s.change.sites) != 2 {
		t.Fatal(err, g.Sites())
	}
	return newDirected(s).(*directed)
}

// turns returns a letter for each of the next turns: p for put, g for get, and G for the lines of get that haven't run.
func (g *directed) turns(n int) (letters string) {
	for range n {
		site, isGoal := g.nextTurn()
		letter := []string{"p", "g"}[slices.Index(g.change.sites, site)]
		if isGoal {
			letter = strings.ToUpper(letter)
		}
		letters += letter
	}
	return letters
}

func TestLinesThatHaveNotRunGetMostTurns(t *testing.T) {
	g := halfReached(t)
	if got, want := g.turns(20), "GGGpGGGgGGGpGGGgpgpg"; got != want {
		t.Errorf("with lines that no run reaches, the turns are %s, want %s", got, want)
	}
	g.coverage.Tally.Add([]int{firstBranch})
	if got, want := g.turns(4), "GGGp"; got != want {
		t.Errorf("after one of them has run, the turns are %s, want %s", got, want)
	}
	g.coverage.Tally.Add([]int{secondBranch})
	if got, want := g.turns(4), "gpgp"; got != want {
		t.Errorf("after all have run, the turns are %s, want %s", got, want)
	}
}

func TestTheCorpusPrefersLinesThatHaveNotRun(t *testing.T) {
	a := halfReached(t).change
	put, get := &corpus.Entry{Functions: a.sites[0].Functions}, &corpus.Entry{Functions: a.sites[1].Functions}
	if a.worthOf(get) <= a.worthOf(put) {
		t.Errorf("an entry is worth %v for get, and %v for put", a.worthOf(get), a.worthOf(put))
	}
	runs := []int{1, 1, 1, 1}
	closeBefore := a.closeness([]int{getBlock}, runs)
	a.tally.Add([]int{firstBranch, secondBranch})
	if a.worthOf(get) != a.worthOf(put) || a.closeness([]int{getBlock}, runs) >= closeBefore {
		t.Error("get is still preferred after all its lines have run")
	}
}
