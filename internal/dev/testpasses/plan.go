package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"

	"github.com/whitewater-kv/whitewater/internal/text/jsonfile"
)

// writePlan stores a pattern for -test.run for the directory of each package in which the fast pass has left something out. It prints
// those packages.
func writePlan(out io.Writer, fastPath, planPath string) error {
	fast, err := readPass(fastPath)
	if err != nil {
		return err
	}
	packages, err := listPackages()
	if err != nil {
		return err
	}
	patterns, byDir := leftOutPatterns(fast), map[string]string{}
	for _, p := range packages {
		if patterns[p.ImportPath] == "" {
			continue
		}
		dir, err := filepath.EvalSymlinks(p.Dir)
		if err != nil {
			return err
		}
		byDir[dir] = patterns[p.ImportPath]
		fmt.Fprintln(out, p.ImportPath)
	}
	save := func(path string, data []byte) error { return os.WriteFile(path, data, 0o644) }
	return jsonfile.Write(save, planPath, byDir)
}

// leftOutPatterns returns, by package, the pattern that selects exactly the tests that the fast pass has left out.
func leftOutPatterns(fast pass) map[string]string {
	alternatives := map[string][]string{}
	for t, r := range fast {
		if r.isLeftOut() {
			levels := strings.Split(regexp.QuoteMeta(t.name), "/")
			alternatives[t.pkg] = append(alternatives[t.pkg], "^"+strings.Join(levels, "$/^")+"$")
		}
	}
	patterns := map[string]string{}
	for pkg, all := range alternatives {
		patterns[pkg] = strings.Join(all, "|")
	}
	return patterns
}

// execPlanned replaces this process with a test binary that only runs the planned tests. One -run for all packages would also select
// their namesakes in other packages.
func execPlanned(planPath string, command []string) error {
	var byDir map[string]string
	if err := jsonfile.Read(planPath, &byDir); err != nil {
		return err
	}
	dir, err := syscall.Getwd() // go test starts the binary in its package's directory; unlike os.Getwd, this resolves symbolic links
	if err != nil {
		return err
	}
	if byDir[dir] == "" {
		return fmt.Errorf("%s has no tests for %s", planPath, dir)
	}
	return syscall.Exec(command[0], append(command, "-test.run="+byDir[dir]), os.Environ())
}
