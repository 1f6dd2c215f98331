package gate

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/source/change"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Site is a hunk, as far as the counters of the server can see it. Blocks are given by their numbers.
type Site struct {
	// Changed are the blocks that carry the hunk out, and Around are all blocks of their functions.
	Changed, Around []int
	Functions       []string           // as coverage names them
	Lines           []scenarios.Access // those that carry it out
	UsesFiles       bool

	hunk   *change.Hunk
	blocks map[change.Place][]int
}

// Sites returns the hunks that have lines with counters.
func (g *Gate) Sites() (sites []*Site) {
	blocks, byFile := g.allBlocks(), map[string][]int{}
	for number, b := range blocks {
		byFile[b.File] = append(byFile[b.File], number)
	}
	for _, h := range g.Hunks {
		s := &Site{UsesFiles: h.UsesFiles, hunk: h, blocks: map[change.Place][]int{}}
		for _, p := range h.Runs {
			for _, number := range byFile[p.File] {
				if b := blocks[number]; b.Line <= p.Line && p.Line <= b.Last || b.Line <= h.Switches[p] && h.Switches[p] <= b.Last {
					if len(s.blocks[p]) == 0 {
						s.Lines = append(s.Lines, scenarios.Access{Function: g.symbol(b), Line: p.Line})
					}
					s.blocks[p], s.Changed, s.Functions = append(s.blocks[p], number), append(s.Changed, number), append(s.Functions, b.Function)
				}
			}
		}
		s.Changed, s.Functions = slices.Compact(slices.Sorted(slices.Values(s.Changed))), slices.Compact(slices.Sorted(slices.Values(s.Functions)))
		for _, number := range s.Changed {
			s.Around = append(s.Around, slices.DeleteFunc(slices.Clone(byFile[blocks[number].File]), func(other int) bool {
				return blocks[other].Function != blocks[number].Function || slices.Contains(s.Around, other)
			})...)
		}
		if len(s.Changed) > 0 {
			sites = append(sites, s)
		}
	}
	return sites
}

// MissedLines returns how many of the site's lines haven't run. runs says for each block how many runs have reached it.
func (s *Site) MissedLines(runs []int) (n int) {
	for p := range s.blocks {
		if !s.ran(p, runs) {
			n++
		}
	}
	return n
}

func (s *Site) ran(line change.Place, runs []int) bool {
	return slices.ContainsFunc(s.blocks[line], func(block int) bool { return runs[block] > 0 })
}

// Names returns those of the site's file and functions, and the text of its lines before and after the change.
func (s *Site) Names() (names, text string) {
	names = path.Base(path.Dir(s.hunk.File)) + " " + strings.TrimSuffix(path.Base(s.hunk.File), ".go")
	for _, function := range s.Functions {
		names += " " + function[strings.LastIndexByte(function, '.')+1:]
	}
	return names, strings.Join(slices.Concat(s.hunk.Old, s.hunk.New), "")
}

// Callers returns the functions that seem to call those of a site, and their blocks.
func (g *Gate) Callers(s *Site) (functions []string, numbers []int) {
	blocks, calls := g.allBlocks(), map[string][]int{}
	for _, function := range s.Functions {
		pkg := path.Dir(blocks[s.Around[slices.IndexFunc(s.Around, func(n int) bool { return blocks[n].Function == function })]].File)
		for _, p := range g.Mentions(pkg, function[strings.LastIndexByte(function, '.')+1:]) {
			calls[p.File] = append(calls[p.File], p.Line)
		}
	}
	callers := map[string]bool{}
	for _, b := range blocks {
		if slices.ContainsFunc(calls[b.File], func(line int) bool { return b.Line <= line && line <= b.Last }) && !slices.Contains(s.Functions, b.Function) {
			callers[b.Function] = true
		}
	}
	for number, b := range blocks {
		if callers[b.Function] {
			numbers = append(numbers, number)
		}
	}
	return slices.Sorted(maps.Keys(callers)), numbers
}

// Report says what a hunt has tested of a change.
type Report struct {
	Base string `json:"base"`
	Sum  string `json:"sum"` // identifies the change
	// BaseBuild identifies the base, so that later hunts can use what this one has learned about it.
	BaseBuild   string   `json:"base_build,omitempty"`
	Unbuilt     []string `json:"not_built,omitempty"`   // see Gate.Unbuilt
	Comparisons int      `json:"comparisons,omitempty"` // of violations
	// NotAimed says why nothing is known about the changed lines. The counts of lines are then 0, and there are no Hunks.
	NotAimed string `json:"not_aimed,omitempty"`
	// Of the change's Lines with statements, Ran have run. Unseen more are in files without counters, such as generated ones.
	Lines  int      `json:"lines"`
	Ran    int      `json:"lines_that_ran"`
	Unseen int      `json:"lines_without_counters,omitempty"`
	Hunks  []Tested `json:"hunks"`
	Fixed  []Fix    `json:"fixed,omitempty"`
}

// Tested says what has run of one hunk.
type Tested struct {
	Range
	Runs   int      `json:"runs"`             // that have reached any of it
	Faults []string `json:"faults,omitempty"` // of those runs
	Missed []Range  `json:"never_ran,omitempty"`
}

// Range is some lines of a file.
type Range struct {
	File string `json:"file"`
	Line int    `json:"line"`
	Last int    `json:"last_line"`
}

// String names the lines: "store.go:10-12".
func (r Range) String() string {
	if r.Last > r.Line {
		return fmt.Sprintf("%s:%d-%d", r.File, r.Line, r.Last)
	}
	return fmt.Sprintf("%s:%d", r.File, r.Line)
}

func (g *Gate) rangeOf(h *change.Hunk) Range {
	return Range{g.nameOf(h.File), h.Line, h.Line + max(len(h.New), 1) - 1}
}

// Fix is an accepted finding that only the base shows.
type Fix struct {
	Title string `json:"title"`
	*Blame
}

// NewReport returns the report of a hunt without runs. It has an entry for each site.
func (g *Gate) NewReport(sites []*Site) *Report {
	r := &Report{Base: g.Title, Sum: g.Sum(), BaseBuild: g.Base.Sum(), Unbuilt: g.Unbuilt, NotAimed: g.NotAimed, Hunks: []Tested{}}
	if g.NotAimed != "" {
		return r
	}
	counted := map[string]bool{}
	for _, s := range sites {
		r.Hunks = append(r.Hunks, Tested{Range: g.rangeOf(s.hunk)})
	}
	for _, b := range g.allBlocks() {
		counted[b.File] = true
	}
	for _, h := range g.Hunks {
		if !counted[h.File] && !g.New.Files[h.File].Beside {
			r.Unseen += len(slices.DeleteFunc(slices.Clone(h.Runs), func(p change.Place) bool { return p.File != h.File }))
		}
	}
	return r
}

// Add takes a run, with the sorted numbers of the blocks that it has reached, and its faults.
func (r *Report) Add(sites []*Site, reached []int, faults []string) {
	for i, s := range sites {
		if s.isAmong(reached) {
			t := &r.Hunks[i]
			t.Runs, t.Faults = t.Runs+1, slices.Compact(slices.Sorted(slices.Values(append(t.Faults, faults...))))
		}
	}
}

// MissedBy reports whether the sorted blocks that a run has reached show that it executed none of the changed lines.
func (r *Report) MissedBy(sites []*Site, reached []int) bool {
	counted := len(reached) > 0 && len(sites) > 0 && r.Unseen == 0
	return counted && !slices.ContainsFunc(sites, func(s *Site) bool { return s.isAmong(reached) })
}

// isAmong reports whether some sorted blocks include a changed one.
func (s *Site) isAmong(reached []int) bool {
	return slices.ContainsFunc(s.Changed, func(block int) bool { _, has := slices.BinarySearch(reached, block); return has })
}

// Count finds out which lines have run. runs says for each block how many runs have reached it.
func (g *Gate) Count(r *Report, sites []*Site, runs []int) {
	r.Lines, r.Ran = 0, 0
	for i, s := range sites {
		t, after := &r.Hunks[i], false // the last line was missed, too
		t.Missed = nil
		for _, p := range s.hunk.Runs {
			if len(s.blocks[p]) == 0 {
				continue
			}
			ran := s.ran(p, runs)
			switch r.Lines++; {
			case ran:
				r.Ran++
			case after && t.Missed[len(t.Missed)-1].File == g.nameOf(p.File):
				t.Missed[len(t.Missed)-1].Last = p.Line
			default:
				t.Missed = append(t.Missed, Range{g.nameOf(p.File), p.Line, p.Line})
			}
			after = !ran
		}
	}
}

// Untested reports whether the change has statements, and none of them is known to have run.
func (r *Report) Untested() bool { return r.Ran == 0 && r.Lines+r.Unseen > 0 }

// Missed returns all lines that never ran.
func (r *Report) Missed() (all []Range) {
	for _, t := range r.Hunks {
		all = append(all, t.Missed...)
	}
	return all
}

// Rows returns a label and a sentence for each thing that the report says. The hunks that ran least come first.
func (r *Report) Rows() [][]string {
	text := fmt.Sprintf("%d of %s ran", r.Ran, verdict.Count(r.Lines, "changed line"))
	switch {
	case r.NotAimed != "":
		text = "the hunt couldn't aim at changed lines, because " + r.NotAimed
	case r.Lines+r.Unseen == 0:
		text = "the change touches no server statements, so every run counts as covering it"
	case r.Unseen > 0:
		text += fmt.Sprintf("; coverage is unknown for %d more, whose files are generated or not instrumented", r.Unseen)
	}
	rows := [][]string{{"change", text}}
	if missed := r.Missed(); len(missed) > 0 {
		rows = append(rows, []string{"never ran", places(missed)})
	}
	if len(r.Unbuilt) > 0 {
		rows = append(rows, []string{"not built", strings.Join(r.Unbuilt, ", ")})
	}
	ran := slices.DeleteFunc(slices.Clone(r.Hunks), func(t Tested) bool { return t.Runs == 0 })
	slices.SortStableFunc(ran, func(a, b Tested) int { return a.Runs - b.Runs })
	for _, t := range ran {
		faults := "without faults"
		if len(t.Faults) > 0 {
			faults = "with " + strings.Join(t.Faults, ", ")
		}
		rows = append(rows, []string{"ran", fmt.Sprintf("%s in %s, %s", t.Range, verdict.Count(t.Runs, "run"), faults)})
	}
	for _, f := range r.Fixed {
		rows = append(rows, []string{"fixed", fmt.Sprintf("the accepted finding %q: %s", f.Title, f.Evidence())})
	}
	return rows
}

// places lists some ranges, and doesn't repeat the name of a file: "store.go:4, 10-12, http.go:7".
func places(all []Range) string {
	names, file := make([]string, len(all)), ""
	for i, lines := range all {
		names[i], file = strings.TrimPrefix(lines.String(), file+":"), lines.File
	}
	return strings.Join(names, ", ")
}
