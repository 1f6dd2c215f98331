package simulation

import (
	"cmp"
	"path"
	"slices"
	"strconv"

	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/simulation/inside"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// otherBuildPrefix begins the names of the servers that members run before or after the one under test.
const otherBuildPrefix = "build-"

// serverName returns the name of a build's server among the programs.
func serverName(b target.Build, place int) string {
	if b.Own {
		return inside.Server
	}
	return otherBuildPrefix + strconv.Itoa(place+1)
}

// folderLink returns where the simulation has the directory of a build's target file.
func folderLink(b target.Build, place int) string {
	if b.Own {
		return inside.Here
	}
	return inside.Here + "-" + strconv.Itoa(place+1)
}

// clientFolder returns the link to the directory of the build whose client sends the load.
func clientFolder(store *target.Store) string {
	if len(store.Builds) == 0 {
		return inside.Here
	}
	return folderLink(store.Builds[0], 0)
}

// otherFolders returns the directories of a store's other builds by their links. store may be nil.
func otherFolders(store *target.Store) map[string]string {
	if store == nil || len(store.Builds) == 0 {
		return nil
	}
	folders := map[string]string{}
	for i, b := range store.Builds {
		if !b.Own {
			folders[folderLink(b, i)] = b.Store.Folder
		}
	}
	return folders
}

// otherServers returns the servers of a store's other builds.
func otherServers(store *target.Store) (all []named, err error) {
	for i, b := range store.Builds {
		if b.Own {
			continue
		}
		server, err := serverOf(b.Store, b.Binary)
		switch {
		case err != nil:
			return nil, err
		case fit.TracesServer(b.Store) && b.Binary != "":
			return nil, needsSource("the version " + b.Name)
		case fit.TracesServer(b.Store):
			server = tracerSource
		}
		all = append(all, named{serverName(b, i), server})
	}
	return all, nil
}

// otherEtcds returns the servers of a scenario's other builds of etcd.
func otherEtcds(cfg Config) (all []named, err error) {
	for i, t := range cfg.EtcdBuilds {
		if t.Binary != "" && !isDir(t.Binary) {
			return nil, impossible("an upgrade with the binary "+t.Binary, "give a release, a Git revision, or the directory of a checkout")
		}
		server, _, err := etcdOf(t)
		if err != nil {
			return nil, err
		}
		name := otherBuildPrefix + strconv.Itoa(i+1)
		if isLater := i > 0 || cfg.Scenario.Target.UpgradeFrom == ""; isLater && t.Etcd != "" {
			name = etcdName + "-" + t.Etcd // goroutines pause in a later release, too, because it is as much under test as the first one
		}
		all = append(all, named{name, server})
	}
	return all, nil
}

// renameBuilds replaces the names of a target's other builds, which may be paths, with those that they have in the simulation.
func renameBuilds(t *scenarios.Target, cfg Config) {
	var names []string
	others, _ := otherEtcds(cfg) // sourcesOf has reported an error
	for _, other := range others {
		names = append(names, path.Join(inside.Programs, other.as))
	}
	if cfg.Target != nil {
		for _, b := range cfg.Target.Builds {
			if !b.Own {
				names = append(names, b.Name)
			}
		}
	}
	t.RenameOtherBuilds(names)
}

// withVersion returns a copy of a store in which the build under test has another simulate.version; "" = it keeps its own.
func withVersion(store *target.Store, version string) *target.Store {
	s := *store
	s.Builds = slices.Clone(s.Builds)
	for i, b := range s.Builds {
		s.Builds[i].Store = new(*b.Store)
	}
	own := &s.OwnBuild().Simulate
	own.Version = cmp.Or(version, own.Version)
	return &s
}
