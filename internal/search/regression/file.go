package regression

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/source/gomod"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// FileOfRun is the name under which the command shrink saves a finding in the directory of a run.
const FileOfRun = "finding.yaml"

// Encode returns the file of a finding. Its paths don't depend on where the user's repository is checked out.
func Encode(s *scenarios.Scenario) []byte {
	portable := *s
	for _, path := range pathsOf(&portable) {
		*path = relativeToRepository(*path)
	}
	header := "# A regression test. `whitewater run FILE` tries seeds until the bug reproduces, or until it is ruled out.\n"
	description := Describe(s)
	header += "# " + strings.ToUpper(description[:1]) + description[1:] + ".\n"
	return append([]byte(header), portable.Brief()...)
}

// pathsOf returns the fields of a scenario that may name the user's files.
func pathsOf(s *scenarios.Scenario) (paths []*string) {
	if scenarios.IsTargetFile(s.Target.Name) {
		paths = append(paths, &s.Target.Name)
	}
	if s.Target.Binary != "" {
		paths = append(paths, &s.Target.Binary)
	}
	s.Target.Upgrades = slices.Clone(s.Target.Upgrades) // the caller may change the paths of a copy
	builds := []*string{&s.Target.UpgradeFrom}
	for i := range s.Target.Upgrades {
		builds = append(builds, &s.Target.Upgrades[i])
	}
	for _, name := range builds {
		if filepath.IsAbs(*name) || strings.HasPrefix(*name, "./") || scenarios.IsTargetFile(*name) {
			paths = append(paths, name)
		}
	}
	return paths
}

// relativeToRepository returns a path that starts at the top of the Git repository of the working directory, or at that directory if there
// is none. A path that leads elsewhere, or names no file, stays as it is.
func relativeToRepository(path string) string {
	absolute, err := filepath.Abs(path)
	if err != nil || !exists(absolute) {
		return path
	}
	top, found := searchUpward(".", ".git")
	if !found {
		top = "."
	}
	top, _ = filepath.Abs(top) // it has worked for the path
	relative, err := filepath.Rel(top, absolute)
	if err != nil || !filepath.IsLocal(relative) {
		return absolute
	}
	if scenarios.IsTargetFile(path) {
		return filepath.ToSlash(relative)
	}
	return "./" + filepath.ToSlash(relative) // a bare name would be a version, or a program in PATH
}

// Locate makes the relative paths in the scenario of a finding's file usable from the working directory. Each starts at the nearest
// directory above the file that has such a path, or else at the nearest one above the working directory.
func Locate(s *scenarios.Scenario, file string) {
	for _, path := range pathsOf(s) {
		if filepath.IsAbs(*path) || path == &s.Target.Binary && !strings.HasPrefix(*path, "./") {
			continue
		}
		start, found := searchUpward(filepath.Dir(file), filepath.FromSlash(*path))
		if path == &s.Target.Binary || strings.HasPrefix(*path, "./") && !scenarios.IsTargetFile(*path) { // every directory has ".", so only the top of the repository will do
			start, found = searchUpward(filepath.Dir(file), ".git")
		}
		if !found {
			start, found = searchUpward(".", filepath.FromSlash(*path))
		}
		if here, _ := os.Getwd(); found && start != here {
			*path = filepath.Join(start, *path)
		}
	}
}

// CheckCheckout returns an error if a finding would test another checkout than the one that has its file. That happens if it was saved outside
// the store's repository, and so has absolute paths. written is the scenario in the file, after Locate.
func CheckCheckout(written *scenarios.Scenario, file string) error {
	own, inRepository := searchUpward(filepath.Dir(file), ".git")
	if !inRepository {
		return nil
	}
	tested := scenarios.Scenario{Target: written.Target}
	tested.Target.UpgradeFrom, tested.Target.Upgrades = "", nil // those are meant to be other checkouts
	for _, path := range pathsOf(&tested) {
		other, found := searchUpward(*path, ".git")
		if !filepath.IsAbs(*path) || !found {
			continue
		}
		relative, _ := filepath.Rel(other, *path) // it is below that directory
		if isCopy(filepath.Join(own, relative), *path) {
			return fmt.Errorf("%s would test %s, although its own repository has %s; put that path in the file, or choose the build with --target or --binary",
				file, *path, "./"+filepath.ToSlash(relative))
		}
	}
	return nil
}

// isCopy reports whether two paths are different files, or different directories of the same Go module.
func isCopy(path, original string) bool {
	info, err := os.Stat(path)
	originalInfo, originalErr := os.Stat(original)
	if err != nil || originalErr != nil || os.SameFile(info, originalInfo) {
		return false
	}
	return !info.IsDir() || gomod.Path(path) != "" && gomod.Path(path) == gomod.Path(original)
}

// searchUpward returns the first of a directory and those above it that contains a path.
func searchUpward(dir, path string) (string, bool) {
	dir, err := filepath.Abs(dir)
	for err == nil {
		if exists(filepath.Join(dir, path)) {
			return dir, true
		}
		if filepath.Dir(dir) == dir {
			break
		}
		dir = filepath.Dir(dir)
	}
	return "", false
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
