//go:build !whitewater_portable

package procs

import (
	"crypto/sha256"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
)

// Programs implements machine.Inspector with a checksum, because the environment may have secrets.
func (p *Process) Programs() string {
	if p.tree == nil {
		return ""
	}
	var all []string
	for _, r := range p.tree.list() {
		dir := "/proc/" + strconv.Itoa(r.pid) + "/"
		executable, err := os.Readlink(dir + "exe")
		if err != nil { // it belongs to another user, or has just ended
			return ""
		}
		directory, _ := os.Readlink(dir + "cwd") // these need the same permission
		args, _ := os.ReadFile(dir + "cmdline")
		if isTitle(string(args)) {
			return ""
		}
		env, _ := os.ReadFile(dir + "environ")
		all = append(all, fmt.Sprintf("%q %q %q %q", executable, directory, args, env))
	}
	if len(all) == 0 {
		return ""
	}
	slices.Sort(all)
	return fmt.Sprintf("%x", sha256.Sum256([]byte(strings.Join(all, "\n"))))
}

// isTitle reports whether a process has overwritten its arguments with a title, as Redis does. That hides which files it was given.
func isTitle(cmdline string) bool {
	cmdline = strings.TrimRight(cmdline, "\x00 ")
	return strings.Contains(cmdline, " ") && !strings.Contains(cmdline, "\x00")
}
