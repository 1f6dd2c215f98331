package main

import (
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/fit/storeclient"
	"github.com/whitewater-kv/whitewater/internal/places/hosts/hoststest"
	"github.com/whitewater-kv/whitewater/internal/places/sites"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// etcdInPath is a target file for a stock etcd.
const etcdInPath = `version: 1
name: stock
api: etcd
nodes: 1
ports: [client, peer]
command: [etcd, --data-dir, '{data}', --listen-client-urls, 'http://{address}', --advertise-client-urls, 'http://{address}',
  --listen-peer-urls, 'http://{address.peer}', --initial-advertise-peer-urls, 'http://{address.peer}', --initial-cluster, 'default=http://{address.peer}']
`

// What a store and a place declare is what their clusters really have.
func TestDeclarationsMatchLaunchedClusters(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]launched{
		"memkv":                   {target: "memkv"},
		"etcd":                    {target: "etcd"},
		"etcd without proxies":    {target: "etcd", direct: true},
		"etcd on a host":          {target: "etcd", onHost: true},
		"a target file":           {target: "../../examples/stores/redis/single.yaml", needs: "redis-server"},
		"a target file on a host": {target: "../../examples/stores/redis/single.yaml", needs: "redis-server", onHost: true},
		"etcd's API":              {target: fileWith(t, t.TempDir(), "stock.yaml", etcdInPath), needs: "etcd"},
	} {
		t.Run(name, func(t *testing.T) {
			if c.target != "memkv" {
				tier.Slow(t, "it launches real servers")
			}
			if c.needs != "" {
				tier.NeedsProgram(t, c.needs)
			}
			gaps, cluster := c.launch(t)
			defer func() { // a host's SSH server ends before the test's cleanup functions run
				if err := cluster.Close(); err != nil {
					t.Error(err)
				}
			}()
			for _, f := range nemesis.All {
				declared, actual := gaps.About(capability.Fault, f.Name), f.ImpossibleOn(cluster)
				if len(declared) == 0 && actual != nil {
					t.Errorf("%s is declared, but %v", f.Name, actual)
				}
			}
			for _, lever := range allLevers() {
				probe := nemesis.Fault{Levers: []nemesis.Lever{lever}, Inject: nemesis.All[0].Inject}
				declared := gaps.About(capability.Option, string(lever)).From(capability.Store, capability.Settings, capability.Place)
				if len(declared) > 0 && probe.ImpossibleOn(cluster) == nil {
					t.Errorf("the cluster has the lever %q, although %s", lever, declared[0].Reason)
				}
			}
		})
	}
}

// launched is a cluster for that test.
type launched struct {
	target, needs  string // needs is the program that it runs
	direct, onHost bool
}

// launch returns the gaps of all faults and levers, and a cluster that was asked for every lever that its place and settings allow.
func (l launched) launch(t *testing.T) (capability.Gaps, *cluster.Cluster) {
	r, s := newRunning(), scenarios.Default()
	s.Target.Name, s.Target.Direct = l.target, l.direct
	store, err := r.Store(l.target)
	must(err)
	if store != nil {
		fit.ChangeStore(s, l.target, store)
		must(storeclient.Greet(t.Context(), s, store, false))
	}
	spec := harness.SpecOf(s)
	if l.onHost {
		r.place.Hosts, spec.Hosts = "hosts.yaml", []cluster.Host{hoststest.Serve(t)}
	}
	var subjects []capability.Subject
	for _, f := range nemesis.All {
		subjects = append(subjects, fit.OfFault(&f, false))
	}
	for _, lever := range allLevers() {
		requires := []capability.Requirement{capability.OfLever(string(lever))}
		subjects = append(subjects, capability.Subject{Role: capability.Option, Name: string(lever), Requires: requires})
	}
	gaps := r.Gaps(t.Context(), fit.Environment{Scenario: s}, store, subjects)
	asksFor := func(lever nemesis.Lever) bool {
		return len(gaps.About(capability.Option, string(lever)).From(capability.Settings, capability.Place, capability.Machine)) == 0
	}
	spec.Dir, spec.Disks, spec.Packets, spec.Snapshots = t.TempDir(), asksFor(nemesis.Disks), asksFor(nemesis.Packets), asksFor(nemesis.Snapshots)
	driver, err := r.Driver(s, store)
	must(err)
	c, err := sites.Driver(driver).Launch(t.Context(), spec)
	if err != nil {
		t.Fatal(err)
	}
	return gaps, c
}

func allLevers() (levers []nemesis.Lever) {
	for _, f := range nemesis.All {
		levers = append(levers, f.Levers...)
	}
	slices.Sort(levers)
	return slices.Compact(levers)
}
