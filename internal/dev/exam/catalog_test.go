package main

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// The mistakes that are set aside are the first third of a seeded shuffle, so no one has picked them.
func TestDraw(t *testing.T) {
	drawn := rand.New(rand.NewPCG(drawSeed, 0)).Perm(len(catalog))[:len(catalog)/3]
	for i, a := range catalog {
		if a.setAside != slices.Contains(drawn, i) {
			t.Errorf("mistake %d has setAside: %t, but the draw is %v", i, a.setAside, drawn)
		}
	}
}

// Each mistake is in exactly one of the two lists, under a name that the flag accepts.
func TestLists(t *testing.T) {
	seen := map[mistake]bool{}
	for group, want := range map[string]int{"open": 14, "set-aside": 7} {
		var list strings.Builder
		err := listMistakes(&list, group)
		names := strings.Fields(list.String())
		if err != nil || len(names) != want {
			t.Errorf("%s has %d mistakes, want %d (error: %v)", group, len(names), want, err)
		}
		for _, name := range names {
			var m mistake
			err := m.Set(name)
			if err != nil || seen[m] {
				t.Errorf("%s is unknown, or listed twice (error: %v)", name, err)
			}
			seen[m] = true
		}
	}
}

// A misspelled mistake must not run the correct store, which would look like a miss.
func TestUnknownMistake(t *testing.T) {
	var m mistake
	err := m.Set("typo")
	if err == nil {
		t.Error("the flag accepts an unknown mistake")
	}
}

func TestSeveralMistakesAtOnce(t *testing.T) {
	for i, first := range catalog {
		second := catalog[(i+1)%len(catalog)]
		var m mistake
		if err := m.Set(string(first.name + "+" + second.name)); err != nil {
			t.Fatal(err)
		}
		for _, a := range catalog {
			if m.has(a.name) != (a == first || a == second) {
				t.Errorf("%s has %s: %t", m, a.name, m.has(a.name))
			}
		}
	}
}
