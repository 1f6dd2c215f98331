package simulation

import (
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/machine/cache"
)

// Unbuilt returns the titles of the programs that a run would have to compile first, which can take minutes.
func (s *Simulator) Unbuilt(cfg Config) (titles []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	// The run itself reports what is wrong with its scenario.
	sources, _ := sourcesOf(cfg, harness.ExactSchedule(cfg.Scenario))
	for _, from := range sources {
		if _, built := s.built[from.source]; !built && !s.hasRelease(from.source) && from.as != harnessName {
			titles = append(titles, from.title)
		}
	}
	return slices.Compact(titles)
}

// hasRelease reports whether a program is one of a release of etcd, and is in the cache.
func (s *Simulator) hasRelease(from source) bool {
	v := string(from.release)
	if from.release == builtIn {
		module, _ := fs.ReadFile(s.Source, "go.mod") // a build says so if it is missing
		if found := requiredEtcd.FindSubmatch(module); found != nil {
			v = string(found[1])
		}
	}
	return v != "" && s.tool != nil && cache.Use(filepath.Join(s.tool.cache, s.tool.sum(v, string(from.program))))
}
