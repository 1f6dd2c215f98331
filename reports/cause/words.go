package cause

import (
	"fmt"
	"path"
	"strings"
)

// Evidence returns the claim's experiment, such as "7 of 12 seeds with this pause, 0 of 12 without", or "" if it has none.
func (c Claim) Evidence() string {
	var arms []string
	for _, t := range c.Trials {
		arms = append(arms, fmt.Sprintf("%d of %d %s", t.Shown, t.Runs, t.Of))
	}
	return strings.Join(arms, ", ")
}

// Name returns the function without the directories of its package: "v3rpc.(*serverWatchStream).recvLoop".
func (f Frame) Name() string {
	name, _, _ := strings.Cut(f.Function, "[") // type arguments can have slashes
	return f.Function[strings.LastIndex(name, "/")+1:]
}

// Position returns the file with its directory, and the line: "v3rpc/watch.go:295".
func (f Frame) Position() string {
	dir, file := path.Split(f.File)
	last, _, _ := strings.Cut(path.Base(dir), "@") // the root of a module has its version
	return fmt.Sprintf("%s:%d", path.Join(last, file), f.Line)
}

// String returns the name and the position.
func (f Frame) String() string { return f.Name() + " (" + f.Position() + ")" }
