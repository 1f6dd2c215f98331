package target

import (
	"fmt"
	"maps"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/history"
)

// presetShare is the share of a hunt's scenarios that get one of the file's presets without asking for it.
const presetShare = .1

// Profile returns what the file says about the store. It is the same for every version.
func (s *Store) Profile(string) profile.Profile {
	p := profile.Profile{Election: s.Election, SnapshotAfter: s.SnapshotAfter, Events: s.Events, Promises: s.Promises, Lacks: s.lacks}
	p.Defaults.Args = s.draw(0)
	p.Presets = []profile.Preset{profile.Varied}
	for _, preset := range s.Presets {
		preset.Share = presetShare
		p.Presets = append(p.Presets, preset)
	}
	if len(s.Settings) > 0 && p.Choices(profile.FrequentSnapshots) == nil { // one of them is usually a threshold for snapshots
		p.Presets = append(p.Presets, profile.Preset{Name: profile.FrequentSnapshots, Choices: profile.Varied.Choices})
	}
	return p
}

// CheckSettings returns an error if one of the names isn't a setting of the store. Any value is allowed.
func (s *Store) CheckSettings(values map[string]string) error {
	known := map[string]string{}
	for _, b := range s.EachBuild() {
		maps.Copy(known, b.draw(0))
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if _, has := known[name]; has {
			continue
		}
		if len(known) == 0 {
			return fmt.Errorf("unknown setting %q: the target file of %s has no settings", name, s.Name)
		}
		return fmt.Errorf("unknown setting %q of %s; allowed: %s", name, s.Name, s.settingNames())
	}
	return nil
}

// profileAt returns Profile with the promises of one level.
func (s *Store) profileAt(level string) func(version string) profile.Profile {
	return func(version string) profile.Profile {
		p := s.Profile(version)
		if claimed, err := s.Level(level); err == nil && claimed.Reads == Sequential {
			p.Promises = append(slices.Clip(p.Promises), history.SessionGuarantees)
		}
		return p
	}
}
