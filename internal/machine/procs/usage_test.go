package procs

import (
	"testing"
	"time"
)

// Only what descendants and the kernel's threads haven't used counts for other programs.
func TestOthers(t *testing.T) {
	const s, self = time.Second, 10
	before := Usage{Busy: 100 * s, processes: map[int]process{
		1: {cpu: s}, 2: {}, 3: {parent: 2, cpu: s}, 20: {parent: 1, cpu: 50 * s},
		self: {parent: 1, cpu: 5 * s}, 11: {parent: self, cpu: s}, 12: {parent: 11, cpu: 20 * s},
	}}
	for name, test := range map[string]struct {
		now  map[int]process
		want time.Duration
	}{
		"all go on":                   {map[int]process{self: {parent: 1, cpu: 6 * s}, 11: {parent: self, cpu: s}, 12: {parent: 11, cpu: 22 * s}}, 6 * s},
		"a child was waited for":      {map[int]process{self: {parent: 1, cpu: 6 * s}, 11: {parent: self, cpu: 23 * s}}, 6 * s},
		"a new child":                 {map[int]process{self: {parent: 1, cpu: 6 * s}, 11: {parent: self, cpu: s}, 12: {parent: 11, cpu: 22 * s}, 13: {parent: self, cpu: 4 * s}}, 2 * s},
		"killed along with its child": {map[int]process{self: {parent: 1, cpu: 9 * s}}, 6 * s},
	} {
		test.now[1], test.now[2], test.now[3], test.now[20] = process{cpu: s}, process{}, process{parent: 2, cpu: 2 * s}, process{parent: 1, cpu: 56 * s}
		if got := (Usage{Busy: 110 * s, processes: test.now}).Others(before, self); got != test.want {
			t.Errorf("%s: %v, want %v", name, got, test.want)
		}
	}
}
