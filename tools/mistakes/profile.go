package main

import (
	"fmt"
	"go/token"
	"os"
	"regexp"
	"slices"
	"strings"
)

// block is code that runs together, from one line and column to another.
type block struct{ from, to [2]int }

// profile has the blocks that have run, by the names of their files. A name begins with the import path of the file's package.
type profile map[string][]block

// readProfile reads the coverage of a hunt, for some of its files.
func readProfile(path string, only *regexp.Regexp) (profile, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	p := profile{}
	for number, line := range strings.Split(strings.TrimSpace(string(text)), "\n")[1:] {
		var b block
		var statements, runs int
		file, rest, _ := strings.Cut(line, ":")
		if _, err := fmt.Sscanf(rest, "%d.%d,%d.%d %d %d", &b.from[0], &b.from[1], &b.to[0], &b.to[1], &statements, &runs); err != nil {
			return nil, fmt.Errorf("%s:%d: expected a line of a coverage profile: %w", path, number+2, err)
		}
		if runs > 0 && only.MatchString(file) {
			p[file] = append(p[file], b)
		}
	}
	return p, nil
}

// reaches reports whether a position is in one of some blocks.
func reaches(blocks []block, at token.Position) bool {
	here := []int{at.Line, at.Column}
	return slices.ContainsFunc(blocks, func(b block) bool { return slices.Compare(b.from[:], here) <= 0 && slices.Compare(here, b.to[:]) < 0 })
}
