package etcd

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/internal/stores/releases"
)

// restorer returns the tool that restores snapshots for the members' server. For the user's own binary, that is the tool next to it, if
// there is one. Otherwise it is the tool of the nearest release, which is built first if necessary.
func (s *system) restorer(ctx context.Context) (string, error) {
	b, tool := s.programs[0].binary, string(releases.Etcdutl)
	if len(b.env) > 0 && s.spec.Tools == nil { // the built-in server has the tool built in, too
		return b.path, nil
	}
	if !b.atLeast(3, 5) {
		tool = string(releases.Etcdctl)
	}
	if s.spec.Binary == "" || s.spec.Release != "" || s.spec.Tools != nil {
		return b.tools.Find(ctx, b.version, tool)
	}
	if path, ok := nextTo(b.path, tool); ok {
		return path, nil
	}
	var path string
	release, err := releases.Nearest(b.version)
	if err == nil {
		path, err = b.tools.Find(ctx, string(release), tool)
	}
	if err != nil {
		return "", fmt.Errorf("restoring a snapshot needs %s; put your build of it next to %s: %w", tool, b.path, err)
	}
	return path, nil
}

// nextTo looks for a tool in the directory of a binary. If the binary is a symbolic link, the directory of its target comes first.
func nextTo(binary, tool string) (string, bool) {
	target, err := filepath.EvalSymlinks(binary)
	if err != nil {
		target = binary
	}
	for _, neighbor := range []string{target, binary} {
		if path, err := exec.LookPath(filepath.Join(filepath.Dir(neighbor), tool)); err == nil {
			return path, true
		}
	}
	return "", false
}
