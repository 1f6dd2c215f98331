package realbugs

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// libraryDir is the subdirectory of a prepared store that has its copy of the library.
const libraryDir = "library"

// Prepare replaces dir with a copy of the host store whose library has the bug, and returns the path of its target file. The repository is
// Whitewater's, and its path must be absolute.
func (b Bug) Prepare(ctx context.Context, repository, dir string) (targetFile string, err error) {
	if err := os.RemoveAll(dir); err != nil {
		return "", err
	}
	if err := b.Library.CopyHost(repository, dir); err != nil {
		return "", err
	}
	if err := b.Library.copyModule(ctx, dir); err != nil {
		return "", err
	}
	if err := Apply(b.Edits, filepath.Join(dir, libraryDir)); err != nil {
		return "", err
	}
	return filepath.Join(dir, "target.yaml"), nil
}

// clientModule is the go.mod of a copied client program, with a verb for the path of the repository.
const clientModule = `module example.com/client

go 1.26.0

require github.com/whitewater-kv/whitewater v0.0.0

replace github.com/whitewater-kv/whitewater => %q
`

// CopyHost copies the server, its target file, and its client program if it has one. Both programs become modules of their own.
func (l Library) CopyHost(repository, dir string) error {
	host := filepath.Join(repository, "examples", "stores", l.Host)
	module := host
	if !exists(filepath.Join(host, "go.mod")) {
		module = repository
	}
	if err := errors.Join(copyFiles(host, dir, "*.go", "target.yaml"), copyFiles(module, dir, "go.mod", "go.sum")); err != nil {
		return err
	}
	if !exists(filepath.Join(host, "client")) {
		return nil
	}
	client := filepath.Join(dir, "client")
	if err := copyFiles(filepath.Join(host, "client"), client, "*.go"); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(client, "go.mod"), fmt.Appendf(nil, clientModule, repository), 0o644)
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// copyFiles copies the files that match any of the patterns, apart from Go tests.
func copyFiles(from, to string, patterns ...string) error {
	if err := os.MkdirAll(to, 0o755); err != nil {
		return err
	}
	for _, pattern := range patterns {
		names, _ := fs.Glob(os.DirFS(from), pattern) // only a malformed pattern is an error
		if len(names) == 0 {
			return fmt.Errorf("%s has no file %s", from, pattern)
		}
		for _, name := range names {
			if strings.HasSuffix(name, "_test.go") {
				continue
			}
			text, err := os.ReadFile(filepath.Join(from, name))
			if err != nil {
				return err
			}
			if err := os.WriteFile(filepath.Join(to, name), text, 0o644); err != nil {
				return err
			}
		}
	}
	return nil
}

// copyModule copies the library from the module cache into the store in dir, and makes the store use that copy.
func (l Library) copyModule(ctx context.Context, dir string) error {
	if _, err := GoCommand(ctx, dir, "mod", "download", l.Module); err != nil {
		return err
	}
	cached, err := GoCommand(ctx, dir, "list", "-m", "-f", "{{.Dir}}", l.Module)
	if err != nil {
		return err
	}
	if err := os.CopyFS(filepath.Join(dir, libraryDir), os.DirFS(strings.TrimSpace(cached))); err != nil {
		return fmt.Errorf("copy %s: %w", l.Module, err)
	}
	_, err = GoCommand(ctx, dir, "mod", "edit", "-module", "example.com/"+l.Host, "-replace", l.Module+"=./"+libraryDir)
	return err
}

// GoCommand runs the go command in a directory, and returns its standard output, also after an error.
func GoCommand(ctx context.Context, dir string, args ...string) (string, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	output, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("go %s: %w: %s", strings.Join(args, " "), err, &stderr)
	}
	return string(output), err
}
