package target

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
)

// Build is one of the builds of a store that members run in turn.
type Build struct {
	Name  string // for readers
	Store *Store
	Own   bool `json:",omitempty"` // it is the build under test
	// Binary chooses the version of the server that a simulation builds, as target.binary does; "" = the target file decides.
	Binary string `json:"-"`
}

// Across returns the store of a run whose members start on the first of some builds, and are upgraded to the others in order. Clients are
// upgraded last, so it has the first build's client and requests. What it says about itself is what the build under test says.
func Across(builds []Build) *Store {
	s := *builds[0].Store
	s.Builds = builds
	own := s.OwnBuild()
	s.Name, s.Doc, s.Source, s.Faults, s.Promises = own.Name, own.Doc, own.Source, own.Faults, commonPromises(own, builds)
	s.SnapshotAfter, s.Presets, s.Events = own.SnapshotAfter, own.Presets, own.Events
	s.Ports, s.PortNumbers = slices.Clone(s.Ports), maps.Clone(s.PortNumbers)
	for _, b := range builds[1:] {
		other := b.Store
		s.Nodes, s.Election, s.Recovery = max(s.Nodes, other.Nodes), max(s.Election, other.Election), max(s.Recovery, other.Recovery)
		if s.MaxValue == 0 || other.MaxValue != 0 && other.MaxValue < s.MaxValue {
			s.MaxValue = other.MaxValue
		}
		s.addPorts(other)
	}
	return &s
}

// commonPromises returns what a cluster promises whose members have several builds. The build under test says whether they can meet.
func commonPromises(own *Store, builds []Build) []string {
	return slices.DeleteFunc(slices.Clone(own.Promises), func(promise string) bool {
		lacksIt := func(b Build) bool { return !slices.Contains(b.Store.Promises, promise) }
		return promise != history.RollingUpgrades && promise != history.Rollbacks && slices.ContainsFunc(builds, lacksIt)
	})
}

// addPorts has members reserve the ports of another build, too.
func (s *Store) addPorts(other *Store) {
	s.Ports = distinct.Append(s.Ports, other.Ports...)
	if s.PortNumbers == nil && other.PortNumbers != nil {
		s.PortNumbers = map[string]string{}
	}
	maps.Copy(s.PortNumbers, other.PortNumbers)
}

// OwnBuild returns the store of the build under test. s may be nil.
func (s *Store) OwnBuild() *Store {
	if s == nil || len(s.Builds) == 0 {
		return s
	}
	return s.Builds[slices.IndexFunc(s.Builds, func(b Build) bool { return b.Own })].Store
}

// EachBuild returns the stores of all builds in order, which is only s itself in a run without upgrades.
func (s *Store) EachBuild() (all []*Store) {
	if len(s.Builds) == 0 {
		return []*Store{s}
	}
	for _, b := range s.Builds {
		all = append(all, b.Store)
	}
	return all
}

// CheckUpgrade returns why members can't switch between two builds, or nil.
func (s *Store) CheckUpgrade(other *Store) error {
	switch {
	case (s.Compose == nil) != (other.Compose == nil):
		return errors.New("only one of the builds has a Compose file, but members can't move into containers or out of them")
	case s.API != other.API || s.Described.Is(described.Maelstrom) != other.Described.Is(described.Maelstrom):
		return errors.New("the builds have different values of api, so clients couldn't use both")
	case s.Nodes != 0 && other.Nodes != 0 && s.Nodes != other.Nodes:
		return fmt.Errorf("it has %d members, and the target has %d; an upgrade can't change their number", other.Nodes, s.Nodes)
	case s.Ports[0] != other.Ports[0]:
		return fmt.Errorf("its port for clients is named %q, and the target's is named %q; members keep their ports by name", other.Ports[0], s.Ports[0])
	case s.Linked() != other.Linked():
		return errors.New("only one of the builds has {peer.link} in peers.each, but members keep their addresses")
	}
	for _, name := range s.Ports {
		if slices.Contains(other.Ports, name) && s.PortNumbers[name] != other.PortNumbers[name] {
			return fmt.Errorf("the builds give the port %q different numbers, but members keep their ports", name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.Files)) {
		if strings.HasPrefix(name, inData) && s.Files[name] != other.Files[name] {
			return fmt.Errorf("the builds differ in the file %s, but an upgrade leaves the data directory as it is; put the file beside it", name)
		}
	}
	if s.Compose != nil {
		return s.Compose.CheckSameMembers(other.Compose)
	}
	return nil
}
