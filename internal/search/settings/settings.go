// Package settings applies the settings of a store's profile to scenarios, and lists those that differ from the defaults.
package settings

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/internal/machine/durable"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Apply changes some settings of a scenario. It changes no map or list that the scenario may share with others.
func Apply(s *scenarios.Scenario, to profile.Settings) error {
	for _, name := range slices.Sorted(maps.Keys(to.Fields)) {
		if err := s.Set("target."+name, to.Fields[name], scenarios.Names{}); err != nil {
			return err
		}
	}
	t := &s.Target
	if len(to.Args) > 0 {
		args := map[string]string{}
		maps.Copy(args, t.Args)
		maps.Copy(args, to.Args)
		t.Args = args
	}
	if to.Variables != nil {
		t.Variables = to.Variables
	}
	if to.Release != "" {
		t.Upgrades = []string{to.Release}
	}
	return nil
}

// SpellOut returns a scenario without target.vary that has the settings which a run of s had, so that another seed doesn't change them.
// chosen is the run's Meta.Settings. Values that the profile knows to be defaults are spelled out too, because a driver may have defaults
// of its own. It returns false if a setting has no field or flag, as in old releases of etcd.
func SpellOut(s *scenarios.Scenario, chosen []string) (*scenarios.Scenario, bool) {
	spelled := *s
	spelled.Target.Vary = false
	to := profile.Settings{Fields: map[string]string{}, Args: map[string]string{}}
	for _, setting := range chosen {
		setting, isFlag := strings.CutPrefix(setting, "--")
		switch name, value, _ := strings.Cut(setting, "="); {
		case traits.Of(s.Target.Name).Has(traits.Described):
			to.Args[name] = value
		case !isFlag:
			return s, false
		case name == "heartbeat-interval" || name == "election-timeout":
			to.Fields[name] = value + "ms"
		case name == "snapshot-count":
			to.Fields[name] = value
		case name != "auth-token": // the driver makes the keys for its own choice of a signing method
			to.Args[name] = value
		}
	}
	if Apply(&spelled, to) != nil {
		return s, false
	}
	return &spelled, true
}

// Setup returns the names of the settings that a run had changed from the store's defaults, and its file system. chosen is the run's
// Meta.Settings.
func Setup(s *scenarios.Scenario, chosen []string, p *profile.Profile) (names []string, fileSystem string) {
	for _, setting := range Changed(WithDriverSettings(Pin(s, chosen, p).Target, p), p) {
		names = append(names, setting.Name)
	}
	return names, cmp.Or(s.Target.FileSystem, string(durable.POSIX)) // a disk of no particular kind can lose more than ext4 or XFS
}
