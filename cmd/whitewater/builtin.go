package main

import (
	"github.com/whitewater-kv/whitewater"
	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/stores/drivers"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// newRunner returns a runner with all that is built into this program.
func newRunner() *runner.Runner {
	r := &runner.Runner{Drivers: drivers.All, Generators: 1, Etcd: &runner.Etcd{
		Compatible: etcd.Compatible, FindClient: etcd.FindClient, Etcdctl: etcd.Etcdctl, Outside: etcd.Outside, Examine: examine,
	}}
	r.Simulator.Source = whitewater.Source()
	return r
}

func examine(paths []string, withVersion bool) (folders int, version string, err error) {
	source, err := etcd.ExamineSource(paths)
	if err == nil && withVersion {
		err = source.ReadVersion()
	}
	if err != nil {
		return 0, "", err
	}
	return source.Folders(), source.Version, nil
}

// names are the words that scenarios and flags may use, from the catalogs.
func names() scenarios.Names { return newRunner().Names() }

// load reads a scenario.
func load(name string) (*scenarios.Scenario, error) { return newRunner().Load(name) }
