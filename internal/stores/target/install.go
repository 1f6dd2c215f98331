package target

import (
	"context"
	"os"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
)

// pathEnds are the characters at which a path may end in a command or a file of settings.
const pathEnds = " \t\r\n\"'`,:;=()[]{}<>|&*?$"

// install makes the files that a text names below {here} available on a machine, and returns the text with their paths there. In the
// text, {here} has been replaced by the mark.
func (r *system) install(ctx context.Context, on machine.Machine, folder, text string) (string, error) {
	parts := strings.Split(text, r.addresses.here)
	for i, after := range parts[1:] {
		n := pathLength(folder, after)
		there, err := on.Install(ctx, folder+after[:n])
		if err != nil {
			hint := "each {here}/PATH in the target file must be a file or a directory that can be copied"
			return "", &cluster.EnvironmentError{Doing: "install " + r.Name, Err: err, Hint: hint}
		}
		parts[i+1] = there + after[n:]
	}
	return strings.Join(parts, ""), nil
}

// pathLength returns how much of a text continues a folder's path: the longest part that exists, because names may contain spaces,
// or else the shortest. A slash at the end isn't part of it.
func pathLength(folder, text string) int {
	line, _, _ := strings.Cut(text, "\n")
	length := -1
	for end := range len(line) + 1 {
		if end < len(line) && !strings.ContainsRune(pathEnds, rune(line[end])) {
			continue
		}
		path := line[:end]
		if end < len(line) && strings.ContainsRune("*?$", rune(line[end])) { // a pattern or a variable needs its whole folder
			path = path[:max(0, strings.LastIndexByte(path, '/'))]
		}
		path = strings.TrimRight(path, "/")
		if _, err := os.Stat(folder + path); length < 0 || err == nil && len(path) > length {
			length = len(path)
		}
	}
	return length
}
