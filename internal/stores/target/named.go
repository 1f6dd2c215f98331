package target

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"
)

// Named returns the paths that the target file names below {here}, apart from the programs that Simulate builds. A path
// with a placeholder stands for its whole directory.
func (s *Store) Named() (paths []string) {
	texts := slices.Concat(s.Command[1:], s.FirstArgs, s.JoinArgs, s.RestartArgs, s.Setup, s.Ready.Command, s.Leader.Command)
	texts = slices.AppendSeq(slices.AppendSeq(texts, maps.Values(s.Env)), maps.Values(s.Files))
	if s.Simulate.Server == "" {
		texts = append(texts, s.Command[0])
	}
	if s.Simulate.Client == "" {
		texts = append(texts, s.Client)
	}
	for _, after := range strings.Split(strings.Join(texts, "\n"), "{here}")[1:] {
		after = strings.ReplaceAll(after, "{", "*")
		paths = append(paths, filepath.Join(s.Folder, after[:pathLength(s.Folder, after)]))
	}
	return slices.Compact(slices.Sorted(slices.Values(paths)))
}
