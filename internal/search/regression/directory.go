package regression

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/records/runfiles"
	"github.com/whitewater-kv/whitewater/internal/text/yamlfile"
	"github.com/whitewater-kv/whitewater/scenarios"
)

var findingField = regexp.MustCompile(`(?m)^["']?finding["']?[ \t]*:`)

// Files returns the files of findings in a directory and its subdirectories, and the other YAML files there. It leaves out hidden files,
// and subdirectories that are stored runs or hunts. It is an error if there is no finding.
func Files(dir string) (findings, others []string, err error) {
	paths, err := yamlFiles(dir, map[string]bool{})
	if err != nil {
		return nil, nil, err
	}
	for _, path := range paths {
		_, text, err := scenarios.Source(path)
		if err != nil {
			return nil, nil, err
		}
		if isFinding(path, text) {
			findings = append(findings, path)
		} else {
			others = append(others, path)
		}
	}
	if len(findings) == 0 {
		return nil, nil, fmt.Errorf("%s has no findings: expected .yaml files with the finding field, as hunt and shrink write them", dir)
	}
	return findings, others, nil
}

// isFinding reports whether a file has the finding field. The caller of Files reports what is wrong with such a file.
func isFinding(path string, text []byte) bool {
	if findingField.Match(text) {
		return true
	}
	s, _ := scenarios.Parse(path, text, scenarios.Names{}) // in YAML's flow style, the field needn't begin a line
	return s != nil && s.IsFinding()
}

// yamlFiles lists the YAML files below a directory. It follows symbolic links, but enters no directory twice.
func yamlFiles(dir string, visited map[string]bool) (paths []string, err error) {
	resolved, err := filepath.Abs(dir)
	if err == nil {
		resolved, err = filepath.EvalSymlinks(resolved)
	}
	if err != nil || visited[resolved] {
		return nil, err
	}
	visited[resolved] = true
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	for _, entry := range entries {
		path := filepath.Join(dir, entry.Name())
		switch info, err := os.Stat(path); {
		case strings.HasPrefix(entry.Name(), "."), runfiles.IsStored(path):
		case err == nil && info.IsDir():
			below, err := yamlFiles(path, visited)
			if err != nil {
				return nil, err
			}
			paths = append(paths, below...)
		case yamlfile.HasExtension(path):
			paths = append(paths, path)
		}
	}
	return paths, nil
}
