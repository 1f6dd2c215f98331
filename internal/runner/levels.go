package runner

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// chooseLevel turns a request for stale reads into a level of the target file, if it is clear which one is meant: the one with
// the name that the user wrote, or else the only one with such reads.
func chooseLevel(req *Request, l *scenarios.Load, store *target.Store) {
	if store == nil || store.API != "" {
		return
	}
	change := req.last("load.consistency")
	if change == nil || l.Consistency != "s" || l.Level != "" {
		return
	}
	switch names := staleLevels(store); {
	case slices.Contains(names, change.Value):
		l.Level = change.Value
	case len(names) == 1:
		level, _ := store.Level(names[0]) // it exists
		if level.Writes != target.Lossy { // the user hasn't asked for weaker writes
			l.Level = level.Name
		}
	}
}

// checkLinearizable refuses an explicit request for linearizable reads at a level that doesn't have them.
func checkLinearizable(req *Request, l *scenarios.Load, store *target.Store) error {
	if store == nil || !req.Has("load.consistency") || l.Consistency != "l" {
		return nil
	}
	level, _ := store.Level(l.Level) // checkStore reports an unknown level
	if level.Reads != target.Stale && level.Reads != target.Sequential {
		return nil
	}
	advice := "its target file has no level with linearizable reads"
	if i := slices.IndexFunc(store.Levels, func(other target.Level) bool { return other.Reads == target.Linearizable }); i >= 0 {
		advice = "for linearizable reads, use --level " + store.Levels[i].Name
	}
	return fmt.Errorf("load.consistency: reads of %s may be stale at the level %s; %s", store.Name, level.Name, advice)
}

// staleLevels returns the names of the levels whose reads aren't linearizable.
func staleLevels(store *target.Store) (names []string) {
	for _, level := range store.Levels {
		if level.Reads != target.Linearizable {
			names = append(names, level.Name)
		}
	}
	return names
}

// noStaleReads is the error for stale reads at a level that doesn't have them.
func noStaleReads(store *target.Store, level target.Level) error {
	names := staleLevels(store)
	if len(names) == 0 {
		return fmt.Errorf("load.consistency: reads of %s are linearizable; its target file has no level with stale reads (docs/STORES.md#consistency-levels)",
			store.Name)
	}
	return fmt.Errorf("load.consistency: reads of %s are linearizable at the level %s; for stale reads, use --level %s",
		store.Name, level.Name, strings.Join(names, " or --level "))
}
