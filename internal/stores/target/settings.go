package target

import (
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
)

// Setting is a value of the store's configuration that runs may vary. It is {setting.NAME} in the texts of a Store.
type Setting struct {
	Name   string
	Values []string // the first one is the default
}

// draw returns the values of the settings by name: the defaults if seed is 0, and otherwise those that it chooses. Each setting has a
// stream of its own, so that a new one doesn't change the others.
func (s *Store) draw(seed uint64) map[string]string {
	values := map[string]string{}
	for _, setting := range s.Settings {
		i := 0
		if seed != 0 {
			stream := fnv.New64a()
			stream.Write([]byte(setting.Name))
			i = rand.New(rand.NewPCG(seed, stream.Sum64())).IntN(len(setting.Values))
		}
		values[setting.Name] = setting.Values[i]
	}
	return values
}

// settingsOf returns the values of a run's settings. Those in Spec.Args take the place of the drawn ones.
func (s *Store) settingsOf(spec cluster.Spec) (map[string]string, error) {
	values := s.draw(spec.Vary)
	for _, arg := range spec.Args {
		name, value, _ := strings.Cut(strings.TrimPrefix(arg, "--"), "=")
		values[name] = value
	}
	return values, s.CheckSettings(values)
}

func (s *Store) settingNames() string {
	var names []string
	for _, b := range s.EachBuild() {
		for _, setting := range b.Settings {
			names = distinct.Append(names, setting.Name)
		}
	}
	return strings.Join(names, ", ")
}

// settingsFor returns the values of one build's settings. Members keep the run's values through an upgrade, as they keep their
// configuration. But a build has its default for a setting that the run doesn't choose, and in place of a value that only other builds list.
func (r *system) settingsFor(b *Store) map[string]string {
	values := b.draw(0)
	for name := range values {
		value, isChosen := r.addresses.settings[name]
		lists := func(s *Store) bool {
			return slices.ContainsFunc(s.Settings, func(setting Setting) bool { return setting.Name == name && slices.Contains(setting.Values, value) })
		}
		if isChosen && (lists(b) || !slices.ContainsFunc(r.EachBuild(), lists)) {
			values[name] = value
		}
	}
	return values
}

// drawn lists the settings that Spec.Vary has chosen, as NAME=VALUE.
func (r *system) drawn() (list []string) {
	if r.spec.Vary == 0 {
		return nil
	}
	for _, setting := range r.Settings {
		list = append(list, setting.Name+"="+r.addresses.settings[setting.Name])
	}
	return list
}

// setting returns the value of {setting.NAME}.
func (a *addresses) setting(name string) (string, error) {
	if value, ok := a.settings[name]; ok {
		return value, nil
	}
	if len(a.store.Settings) == 0 {
		return "", fmt.Errorf("{setting.%s} needs settings, which lists its values", name)
	}
	return "", fmt.Errorf("{setting.%s}: unknown setting %q; allowed: %s", name, name, a.store.settingNames())
}
