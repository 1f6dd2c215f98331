// Package revision finds the source code that a change is compared with: a Git revision, a release, or a directory.
//
// It never changes the user's checkout, its index, or its list of worktrees. The files of a revision are copied to the user's cache.
package revision

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Base is what a change is compared with. Either Path or Release is set.
type Base struct {
	// Path is the file or directory that the user has named. For a revision, it is the copy of the directory that Resolve was given, which
	// the revision may lack.
	Path    string
	Root    string // the copy of the whole repository; "" = it isn't a revision
	Commit  string // the full hash of that revision
	Release string // a version, such as 3.6.4 or v1.7.0, or MODULE@VERSION
	// Ignored are the files that the copy has got from the checkout because Git ignores them, and Absent the submodules
	// that it lacks. Both are paths below the root.
	Ignored, Absent []string
}

// Needs are what the build of the checkout reads, and a copy may need, too. All paths are absolute.
type Needs struct {
	Files     []string
	Workspace string // its go.work; "" = it has none
	// Lent are files that a copy gets if it lacks them, even if Git doesn't ignore them.
	Lent []string
}

// ErrUnknown marks the error of a name that stands for nothing.
var ErrUnknown = errors.New("not a Git revision, a release, a directory, or a file")

var errShallow = errors.New("the clone is too shallow to show where the change diverged from that branch")

var release = regexp.MustCompile(`^(v?\d+\.\d+\.\d+[\w.+-]*|\w[\w~-]*\.[\w.~/-]+@\w[\w.+-]*)$`)

// Resolve finds out what a name stands for. dir is a directory in the user's checkout; "" = there is none. A revision comes before a path,
// and that before a release, so ./main names a directory even if there is a branch main. A branch stands for the commit at
// which the checkout has left it, because what it has got since then isn't a part of the change.
func Resolve(ctx context.Context, name, dir string, needs Needs) (Base, error) {
	var why error
	if mayBeRevision(name, dir) {
		var commit string
		if commit, why = commitOf(ctx, dir, name); why == nil {
			return copyOf(ctx, dir, commit, needs)
		} else if errors.Is(why, errShallow) {
			return Base{}, why
		}
	}
	if _, err := os.Stat(name); err == nil {
		path, err := filepath.Abs(name)
		return Base{Path: path}, err
	}
	switch {
	case ctx.Err() != nil:
		return Base{}, ctx.Err()
	case release.MatchString(name):
		return Base{Release: name}, nil
	case why != nil:
		return Base{}, fmt.Errorf("%w: %w", ErrUnknown, why)
	}
	return Base{}, ErrUnknown
}

func commitOf(ctx context.Context, dir, name string) (string, error) {
	if _, err := git(ctx, dir, nil, "rev-parse", "--git-dir"); err != nil {
		return "", fmt.Errorf("in %s: %w", dir, err)
	}
	fetch := "git fetch"
	shallow, _ := git(ctx, dir, nil, "rev-parse", "--is-shallow-repository") // it only chooses the advice
	if shallow == "true" {
		fetch += " --unshallow"
	}
	advice := "run " + fetch + " origin '+refs/heads/*:refs/remotes/origin/*', or give actions/checkout fetch-depth: 0"
	for _, ref := range []string{name, "refs/remotes/origin/" + name} { // a CI job only has a local branch for the change
		commit, err := git(ctx, dir, nil, "rev-parse", "--verify", "--quiet", "--end-of-options", ref+"^{commit}")
		if err != nil {
			continue
		}
		if !isBranch(ctx, dir, ref) {
			return commit, nil
		}
		if common, err := git(ctx, dir, nil, "merge-base", commit, "HEAD"); err == nil {
			return common, nil
		}
		// Even the commit of a shallow clone names its parents.
		head, _ := git(ctx, dir, nil, "cat-file", "commit", "HEAD")
		if shallow == "true" && !strings.Contains(head, "\nparent "+commit+"\n") {
			return "", fmt.Errorf("%w; %s", errShallow, advice)
		}
		return commit, nil
	}
	return "", fmt.Errorf("the repository of %s has no such commit; if its remote has, %s", dir, advice)
}

func isBranch(ctx context.Context, dir, ref string) bool {
	full, _ := git(ctx, dir, nil, "rev-parse", "--verify", "--quiet", "--symbolic-full-name", "--end-of-options", ref) // a hash has none
	return ref == "FETCH_HEAD" || strings.HasPrefix(full, "refs/heads/") || strings.HasPrefix(full, "refs/remotes/")
}

// listed returns the items that a command of Git with -z has written.
func listed(ctx context.Context, dir string, args ...string) ([]string, error) {
	list, err := git(ctx, dir, nil, args...)
	return items(list), err
}

func items(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == 0 })
}

// git returns what a command of Git has written, without the last line break.
func git(ctx context.Context, dir string, env []string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "git", args...)
	var said bytes.Buffer
	cmd.Dir, cmd.Env, cmd.Stderr = dir, append(withoutRepository(os.Environ()), env...), &said
	out, err := cmd.Output()
	if line, _, _ := strings.Cut(strings.TrimSpace(said.String()), "\n"); err != nil && line != "" {
		err = errors.New(strings.TrimPrefix(line, "fatal: "))
	}
	return strings.TrimSuffix(string(out), "\n"), err
}

// withoutRepository removes the variables with which Git tells a hook about its repository. They would lead each command to that one.
func withoutRepository(env []string) []string {
	return slices.DeleteFunc(env, func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return slices.Contains([]string{"GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_PREFIX"}, name)
	})
}

// Tip returns the commit that a revision names, which for a branch is its newest one, or "" if the name is no revision.
func Tip(ctx context.Context, name, dir string) string {
	if !mayBeRevision(name, dir) {
		return ""
	}
	commit, _ := commitOf(ctx, dir, name+"^0") // Resolve explains an unknown name
	return commit
}

func mayBeRevision(name, dir string) bool {
	return dir != "" && !filepath.IsAbs(name) && !strings.HasPrefix(name, ".")
}
