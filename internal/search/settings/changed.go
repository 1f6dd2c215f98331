package settings

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Setting is one way in which a scenario's servers differ from those with the store's defaults.
type Setting struct {
	Name, Value string
	Limit       bool // it is a variable in the server's code, which no user can set

	// Reset removes the setting from a target. It changes no map that the target may share with others.
	Reset func(*scenarios.Target)
}

// String returns NAME=VALUE.
func (s Setting) String() string { return s.Name + "=" + s.Value }

// The names of the settings that need special care.
const (
	// Varied stands for the settings that a seed chooses, if they can't be spelled out.
	Varied          = "vary"
	ElectionTimeout = "election-timeout"
)

// Changed returns the settings of a target that aren't the store's defaults, as far as its profile knows those.
func Changed(t scenarios.Target, p *profile.Profile) (all []Setting) {
	field := func(set bool, name string, value any, reset func(*scenarios.Target)) {
		text := fmt.Sprint(value)
		if set && text != p.Defaults.Fields[name] {
			all = append(all, Setting{Name: name, Value: text, Reset: reset})
		}
	}
	field(t.Vary, Varied, true, func(t *scenarios.Target) { t.Vary = false })
	if !traits.Of(t.Name).Has(traits.Described) { // with a target file, these don't change the server
		field(t.Election > 0, ElectionTimeout, units.FormatDuration(t.Election), func(t *scenarios.Target) { t.Election, t.Heartbeat = 0, 0 })
		field(t.Heartbeat > 0, "heartbeat-interval", units.FormatDuration(t.Heartbeat), func(t *scenarios.Target) { t.Heartbeat = 0 })
	}
	field(t.SnapshotCount > 0, "snapshot-count", t.SnapshotCount, func(t *scenarios.Target) { t.SnapshotCount = 0 })
	field(t.TLS, "tls", true, func(t *scenarios.Target) { t.TLS = false })
	field(t.Assertions, "assertions", true, func(t *scenarios.Target) { t.Assertions = false })
	field(t.UnsafeNoFsync, "unsafe-no-fsync", true, func(t *scenarios.Target) { t.UnsafeNoFsync = false })
	field(t.AuthToken != "", "auth-token", t.AuthToken, func(t *scenarios.Target) { t.AuthToken = "" })
	field(t.Fronted(), "front", t.Front, func(t *scenarios.Target) { t.Front = "" })
	for _, name := range slices.Sorted(maps.Keys(t.Args)) {
		usual, known := p.Defaults.Args[name]
		if !known || usual != t.Args[name] {
			all = append(all, Setting{Name: name, Value: t.Args[name], Reset: func(t *scenarios.Target) { t.Args = without(t.Args, name) }})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(t.Variables)) {
		reset := func(t *scenarios.Target) { t.Variables = without(t.Variables, name) }
		all = append(all, Setting{Name: name, Value: fmt.Sprint(t.Variables[name]), Limit: true, Reset: reset})
	}
	return all
}

// ResetToStoreDefault is like Reset, which leaves a flag to the driver. If the driver has a value of its own, this names the store's default.
func (s Setting) ResetToStoreDefault(t *scenarios.Target, p *profile.Profile) {
	s.Reset(t)
	usual, known := p.Defaults.Args[s.Name]
	if known && p.Own.Args[s.Name] != "" && t.Args != nil {
		t.Args[s.Name] = usual // Reset has copied the map
	}
}

func without[V any](values map[string]V, name string) map[string]V {
	values = maps.Clone(values)
	delete(values, name)
	return values
}

// Pin returns a scenario that names the settings which its seed has chosen, so that other seeds have them, too. chosen is the run's
// Meta.Settings. Settings that would be the same without being named are left out, because another release may have other names for them.
func Pin(s *scenarios.Scenario, chosen []string, p *profile.Profile) *scenarios.Scenario {
	if !s.Target.Vary || len(chosen) == 0 {
		return s
	}
	pinned, possible := SpellOut(s, chosen)
	if possible {
		pinned.Target.Args = maps.Clone(pinned.Target.Args)
		maps.DeleteFunc(pinned.Target.Args, func(name, value string) bool { return cmp.Or(p.Own.Args[name], p.Defaults.Args[name]) == value })
	}
	return pinned
}

// WithDriverSettings returns a target that also names the settings with which the driver departs from the store's defaults.
func WithDriverSettings(t scenarios.Target, p *profile.Profile) scenarios.Target {
	if !t.Vary && len(p.Own.Args) > 0 {
		args := maps.Clone(p.Own.Args)
		maps.Copy(args, t.Args)
		t.Args = args
	}
	return t
}
