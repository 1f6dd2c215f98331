package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
)

// verify returns an error that lists the tests which ran in neither pass.
func verify(out io.Writer, fastPath, slowPath string) error {
	fast, err := readPass(fastPath)
	if err != nil {
		return err
	}
	slow, err := readPass(slowPath)
	if err != nil {
		return err
	}
	packages, err := listPackages()
	if err != nil {
		return err
	}
	var declared []test
	for _, p := range packages {
		tests, err := p.declaredTests()
		if err != nil {
			return err
		}
		declared = append(declared, tests...)
	}
	if missing := inNeither(declared, fast, slow); len(missing) > 0 {
		return fmt.Errorf("these tests ran in neither pass, or only in part:\n%s", strings.Join(missing, "\n"))
	}
	fmt.Fprintf(out, "all %d tests of %d packages are accounted for\n", len(declared), len(packages))
	return nil
}

// inNeither returns the declared tests that the fast pass lacks, and those that it has left out but the slow pass lacks. A test that
// the slow pass skips without being abridged has said what this machine lacks, because only package tier may skip.
func inNeither(declared []test, fast, slow pass) (missing []string) {
	for _, t := range declared {
		if fast[t].action == "" {
			missing = append(missing, t.String())
		}
	}
	for t, r := range fast {
		if r.isLeftOut() && (slow[t].action == "" || slow[t].abridged) {
			missing = append(missing, t.String())
		}
	}
	slices.Sort(missing)
	return missing
}
