package simulation

import (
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
		if _, built := s.built[from.source]; !built && !s.isCached(from.source) && from.as != harnessName {
			titles = append(titles, from.title)
		}
	}
	return slices.Compact(titles)
}

// isCached reports whether the cache has a program. That is only known in advance for etcd's releases and the built-in etcdutl.
func (s *Simulator) isCached(from source) bool {
	var sum string
	switch {
	case s.tool == nil:
		return false
	case from == builtInEtcdutl:
		sum, _ = s.ownSum(from) // a build reports what can't be read
	case from.release != "":
		sum = s.releaseSum(from)
	default:
		return false
	}
	return cache.Use(filepath.Join(s.tool.cache, sum))
}
