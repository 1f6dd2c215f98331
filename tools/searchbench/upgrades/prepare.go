package upgrades

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"

	"github.com/whitewater-kv/whitewater/tools/searchbench/realbugs"
)

// BaseBranch is the branch of a prepared repository that has the base.
const BaseBranch = "main"

// TargetFile is the name of the target file in a prepared repository.
const TargetFile = "target.yaml"

const changeBranch = "change"

// Prepare replaces dir with a Git repository in which the change is checked out, one commit ahead of BaseBranch. The repository argument is
// Whitewater's, and its path must be absolute.
func (c Change) Prepare(ctx context.Context, repository, dir string) error {
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	if err := c.writeBase(repository, dir); err != nil {
		return err
	}
	if err := git(ctx, dir, "init", "--quiet"); err != nil {
		return err
	}
	if err := commit(ctx, dir, BaseBranch, "Add the store"); err != nil {
		return err
	}
	if err := realbugs.Apply(c.Edits, dir); err != nil {
		return err
	}
	return commit(ctx, dir, changeBranch, "Change the store")
}

var promisesField = regexp.MustCompile(`(?m)^promises:.*\n`)

// writeBase copies the example store, and edits it. Its promises are replaced, so that the benchmark doesn't change when the example gains one.
func (c Change) writeBase(repository, dir string) error {
	if err := c.Library.CopyHost(repository, dir); err != nil {
		return err
	}
	path := filepath.Join(dir, TargetFile)
	target, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	promises := "promises: [rolling-upgrades, rollbacks]\n"
	if c.ForwardOnly {
		promises = "promises: [rolling-upgrades]\n"
	}
	if err := os.WriteFile(path, append(promisesField.ReplaceAll(target, nil), promises...), 0o644); err != nil {
		return err
	}
	return realbugs.Apply(c.Base, dir)
}

// commit commits all files to a new branch.
func commit(ctx context.Context, dir, branch, message string) error {
	for _, args := range [][]string{{"checkout", "--quiet", "-b", branch}, {"add", "--all"}, {"commit", "--quiet", "--message", message}} {
		if err := git(ctx, dir, args...); err != nil {
			return err
		}
	}
	return nil
}

// git runs Git without the user's configuration and with a fixed date, so that the same files always get the same commit hash.
func git(ctx context.Context, dir string, args ...string) error {
	cmd := exec.CommandContext(ctx, "git", args...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "GIT_CONFIG_GLOBAL="+os.DevNull)
	for _, role := range []string{"GIT_AUTHOR", "GIT_COMMITTER"} {
		cmd.Env = append(cmd.Env, role+"_NAME=searchbench", role+"_EMAIL=searchbench@example.com", role+"_DATE=2027-01-01T00:00:00Z")
	}
	if output, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("git %s: %w: %s", args[0], err, output)
	}
	return nil
}

// Confirm checks that both builds in a prepared repository compile and pass go vet.
func Confirm(ctx context.Context, dir string) error {
	for _, branch := range []string{BaseBranch, changeBranch} {
		if err := git(ctx, dir, "checkout", "--quiet", branch); err != nil {
			return err
		}
		if _, err := realbugs.GoCommand(ctx, dir, "vet", "."); err != nil {
			return fmt.Errorf("branch %s: %w", branch, err)
		}
	}
	return nil
}
