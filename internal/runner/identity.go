package runner

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/runner/builds"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/internal/source/revision"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// identify returns a checksum of the store of a run, wherever its files are. It returns "" if the store isn't one that this machine has
// started from files, or if the scenario names a client program, whose files aren't known.
func (ready *Ready) identify(recorded *harness.Recorded) string {
	r, s, meta := ready.runner, ready.Scenario, &recorded.History.Meta
	isEtcd := ready.store == nil && r.Etcd != nil && traits.Of(s.Target.Name).Has(traits.EtcdServer)
	if ready.store == nil && !isEtcd || r.Connects || meta.Origin == "existing" || r.site().Remote || HasClientProgram(s) {
		return ""
	}
	started := *s
	started.Target.Binary = cmp.Or(ready.servers.Binary, s.Target.Binary) // a checkout is identified by what was compiled from it
	parts, files, err := r.Inputs(&started, ready.store.OwnBuild())
	if r.Simulated && err == nil {
		var sums []string
		sums, err = simulation.SourceSums(recorded.Run)
		parts = append(parts, sums...)
	}
	if err != nil {
		return ""
	}
	for _, file := range files {
		parts = append(parts, r.sumOf(file))
	}
	if isEtcd { // a release is only known by its version
		parts = append(parts, s.Target.Etcd, meta.Version)
	}
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q", parts)))
}

// sumOf is builds.SumOf, but reads each file only once.
func (r *Runner) sumOf(file string) string {
	sum, _ := readOnce(&r.sums, file, func() (string, error) { return builds.SumOf(file), nil })
	return sum
}

// Inputs returns the texts and the files that decide what a scenario's store does, apart from the programs that a simulation builds. store
// is that of its target file, with its programs and images provided, or nil.
func (r *Runner) Inputs(s *scenarios.Scenario, store *target.Store) (texts, files []string, err error) {
	runsBinary := !r.Simulated || r.Traced(s).Server
	if store == nil {
		if path, err := exec.LookPath(s.Target.Binary); err == nil && runsBinary {
			files = []string{path}
		}
		return nil, files, nil
	}
	texts = []string{string(store.Source), fmt.Sprint(store.Env)} // a Go test may add variables
	var roots []string
	switch {
	case store.Compose != nil:
		var images []string
		images, roots = store.Compose.Inputs()
		texts = append(texts, images...)
	case runsBinary:
		program, err := exec.LookPath(cmp.Or(store.Built.Server, ProgramOf(store)))
		if err != nil {
			return nil, nil, err
		}
		files = []string{program}
		for _, arg := range store.Command[1:] { // an interpreter gets the server as an argument
			files = append(files, slices.DeleteFunc(filepath.SplitList(arg), func(path string) bool { return !filepath.IsAbs(path) })...)
		}
	}
	if !r.Simulated {
		files = append(files, store.Built.Client)
	}
	named, err := r.NamedFiles(store, roots...)
	return texts, append(files, named...), err
}

// NamedFiles returns the files at the paths that a target file names, and at some more. It leaves out the server's own program, and the
// Go source in directories. store may be nil.
func (r *Runner) NamedFiles(store *target.Store, more ...string) (files []string, err error) {
	if store == nil {
		return nil, nil
	}
	program := ProgramOf(store)
	for _, root := range slices.Concat(store.Named(), more) {
		if info, err := os.Stat(root); err == nil && info.IsDir() {
			root += string(filepath.Separator) // that follows a link
		}
		err := filepath.WalkDir(root, func(file string, entry fs.DirEntry, err error) error {
			switch info, missing := os.Stat(file); {
			case missing != nil: // a run reports that
			case err != nil:
				return err
			case entry.IsDir() && (entry.Name() == ".git" || entry.Name() == ".cache" || revision.Below(r.Root, file) == "."):
				return filepath.SkipDir
			case info.Mode().IsRegular() && file != program && (file == root || filepath.Ext(file) != ".go"):
				files = append(files, file)
			}
			return nil
		})
		if err != nil {
			return nil, failure.Environment(err)
		}
	}
	return files, nil
}

// ProgramOf returns the first word of a target file's command.
func ProgramOf(store *target.Store) string {
	return filepath.Clean(strings.Replace(store.Command[0], "{here}", store.Folder, 1))
}
