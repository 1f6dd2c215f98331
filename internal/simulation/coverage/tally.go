package coverage

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Tally counts the runs that have reached each block of a program.
type Tally struct {
	*Code
	Runs []int // by the numbers of the blocks
}

// Tally returns the counts of a profile, which may be empty. Blocks that the program doesn't have at the same place are left out.
func (c *Code) Tally(profile []byte) *Tally {
	counts := map[string]int{}
	for line := range strings.Lines(string(profile)) {
		if last := strings.LastIndexByte(line, ' '); last >= 0 {
			counts[line[:last]], _ = strconv.Atoi(strings.TrimSpace(line[last:])) // anything else is no count
		}
	}
	t := &Tally{Code: c, Runs: make([]int, c.blocks)}
	for _, f := range c.functions {
		for i := range f.Blocks {
			t.Runs[f.first+i] = max(0, counts[f.place(i)])
		}
	}
	return t
}

// place names a block as profiles do.
func (f *function) place(block int) string {
	b := f.Blocks[block]
	return fmt.Sprintf("%s:%d.%d,%d.%d %d", f.File, b[0], b[1], b[2], b[3], b[4])
}

// Add counts a run.
func (t *Tally) Add(reached []int) {
	for _, block := range reached {
		t.Runs[block]++
	}
}

// Profile returns the counts as go tool cover reads them.
func (t *Tally) Profile() []byte {
	var b bytes.Buffer
	b.WriteString("mode: count\n")
	for _, f := range t.functions {
		for i := range f.Blocks {
			fmt.Fprintln(&b, f.place(i), t.Runs[f.first+i])
		}
	}
	return b.Bytes()
}

// Share is how much of a program has run.
type Share struct {
	Statements int `json:"statements"`
	Reached    int `json:"reached_statements"`
	Functions  int `json:"functions"`
	Entered    int `json:"entered_functions"`
}

// Unreached returns how much has run, and a line for each function of which something hasn't: its place, its name, and what is missing.
func (t *Tally) Unreached() (s Share, list []byte) {
	for _, f := range t.functions {
		var missing []int
		for i, b := range f.Blocks {
			if s.Statements += b[4]; t.Runs[f.first+i] > 0 {
				s.Reached += b[4]
			} else {
				missing = append(missing, b[0])
			}
		}
		what := "never entered"
		if s.Functions++; len(missing) < len(f.Blocks) {
			s.Entered++
			what = "not reached: lines " + strings.Trim(fmt.Sprint(slices.Compact(slices.Sorted(slices.Values(missing)))), "[]")
		}
		if len(missing) > 0 {
			list = fmt.Appendf(list, "%s:%d: %s: %s\n", f.File, f.Blocks[0][0], f.Name, what)
		}
	}
	return s, list
}

// Entered returns how many runs have entered each function, by the names of the program's symbols.
func (t *Tally) Entered() map[string]int {
	runs := make(map[string]int, len(t.functions))
	for _, f := range t.functions {
		name := f.symbol()
		runs[name] = max(runs[name], t.Runs[f.first]) // a package may have several functions named init
	}
	return runs
}

// EnteredBy returns the functions that a run has entered. Their names are those of the program's symbols.
func (t *Tally) EnteredBy(reached []int) (names []string) {
	entered := map[int]bool{}
	for _, block := range reached {
		entered[block] = true
	}
	for _, f := range t.functions {
		if entered[f.first] {
			names = append(names, f.symbol())
		}
	}
	return names
}
