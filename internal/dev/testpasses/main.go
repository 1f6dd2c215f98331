// Command testpasses divides the tests between the two passes of continuous integration, so that each runs once. It reads the output of
// go test -json.
//
//	testpasses plan FAST PLAN         writes what the fast pass has left out to the file PLAN, and prints the packages of those tests
//	testpasses exec PLAN BINARY ARG…  runs a test binary with only the tests of PLAN; it is for go test -exec
//	testpasses verify FAST SLOW       fails if a test of the module ran in neither pass
//	testpasses slowest OUTPUT…        prints the twenty slowest tests
package main

import (
	"errors"
	"fmt"
	"io"
	"os"
)

func main() {
	if err := run(os.Stdout, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "testpasses:", err)
		os.Exit(1)
	}
}

func run(out io.Writer, args []string) error {
	switch {
	case len(args) == 3 && args[0] == "plan":
		return writePlan(out, args[1], args[2])
	case len(args) >= 3 && args[0] == "exec":
		return execPlanned(args[1], args[2:])
	case len(args) == 3 && args[0] == "verify":
		return verify(out, args[1], args[2])
	case len(args) >= 2 && args[0] == "slowest":
		return printSlowest(out, args[1:])
	}
	return errors.New("usage: plan FAST PLAN | exec PLAN BINARY ARG... | slowest OUTPUT... | verify FAST SLOW")
}
