package cause

import (
	"fmt"
	"path"
	"regexp"
	"strings"
	"time"
)

// Evidence returns the claim's experiment, such as "7 of 12 seeds with this pause, 0 of 12 without", or "" if it has none.
func (c Claim) Evidence() string {
	var arms []string
	for _, t := range c.Trials {
		arms = append(arms, fmt.Sprintf("%d of %d %s", t.Shown, t.Runs, t.Of))
	}
	return strings.Join(arms, ", ")
}

// Name returns the function without the directories above its package: "v3rpc.(*serverWatchStream).recvLoop".
func (f Frame) Name() string {
	name, arguments, generic := strings.Cut(f.Function, "[") // type arguments can have slashes
	name = path.Base(majorVersion.ReplaceAllString(name, "$1"))
	if generic {
		return name + "[…]" + arguments[strings.LastIndex(arguments, "]")+1:]
	}
	return name
}

// Position returns the file with its directory, and the line: "v3rpc/watch.go:295".
func (f Frame) Position() string {
	dir, file := path.Split(majorVersion.ReplaceAllString(moduleVersion.ReplaceAllString(f.File, ""), "$1"))
	return fmt.Sprintf("%s:%d", path.Join(path.Base(dir), file), f.Line)
}

// The versions in the path of a module say nothing about a place.
var (
	majorVersion  = regexp.MustCompile(`/v\d+([./])`)
	moduleVersion = regexp.MustCompile(`@[^/]+`)
)

// String returns the name and the position.
func (f Frame) String() string { return f.Name() + " (" + f.Position() + ")" }

// Base returns the name of the file without its directory.
func (f Frame) Base() string { return path.Base(f.File) }

// Moment writes a time after the start of the load, to the millisecond.
func Moment(at time.Duration) string {
	return strings.Replace(fmt.Sprintf("%.3f s", at.Seconds()), "-", "−", 1)
}

// Length writes how long a disturbance takes.
func Length(d time.Duration) string { return fmt.Sprintf("%g ms", float64(d.Microseconds())/1000) }
