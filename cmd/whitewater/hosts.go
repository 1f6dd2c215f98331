package main

import (
	"cmp"
	"context"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/internal/machine/platform"
	"github.com/whitewater-kv/whitewater/internal/places"
	"github.com/whitewater-kv/whitewater/internal/places/kube"
	"github.com/whitewater-kv/whitewater/internal/places/sites"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// addMachines adds the flags that spread a run's members and its load.
func (r *running) addMachines(cmd *cobra.Command) {
	addPlacement(cmd, &r.place, "run the members")
	cmd.Flags().IntVar(&r.Generators, "generators", 1, "number of processes that send the load, each with its own keys (docs/BENCH.md)")
}

// site returns the place that the flags choose for members. It doesn't read the files that they name.
func (r *running) site() runner.Site {
	var spec cluster.Spec
	if r.place.Hosts != "" {
		spec.Hosts = []cluster.Host{{}}
	}
	if r.place.Kube != "" {
		spec.Kube = &cluster.Kube{}
	}
	place := places.Of(spec)
	return runner.Site{Remote: place.Open != nil, Lacks: place.Lacks}
}

// addPlacement adds the flags that say where members run. what says what the machines do.
func addPlacement(cmd *cobra.Command, p *followup.Placement, what string) {
	cmd.Flags().StringVar(&p.Hosts, "hosts", "", "file that lists the machines to "+what+" on, over SSH (docs/HOSTS.md)")
	cmd.Flags().StringVar(&p.Kube, "kube", "", what+" in Kubernetes pods: a context from your kubeconfig, or "+kube.InCluster+" (docs/KUBERNETES.md)")
	cmd.Flags().StringVar(&p.Namespace, "namespace", "", "namespace for --kube (default: the context's)")
	cmd.Flags().StringVar(&p.Image, "image", "", "image for --kube, with a shell (default: "+kube.Image+")")
}

// place sets where the members of a scenario's target run.
func place(p followup.Placement, target string, spec *cluster.Spec) error {
	switch {
	case p.Hosts != "" && p.Kube != "":
		return usagef("--hosts and --kube can't be used together")
	case p.Kube == "" && cmp.Or(p.Namespace, p.Image) != "":
		return usagef("--namespace and --image need --kube")
	case p != followup.Placement{} && traits.Of(target).Has(traits.InProcess):
		return usagef("--hosts and --kube aren't possible with %s, which runs inside this binary", target)
	case p.Hosts != "":
		hosts, err := scenarios.LoadHosts(followup.Absolute(p.Hosts))
		if err != nil {
			return usage(err)
		}
		spec.Hosts = hosts
	case p.Kube != "" && !platform.Linux:
		return usagef("--kube needs Linux, because Whitewater copies itself to the pods: run it in a pod there, with --kube %s (docs/KUBERNETES.md)", kube.InCluster)
	case p.Kube != "":
		if _, err := kube.Open(p.Kube, p.Namespace); err != nil {
			return usagef("--kube: %w", err)
		}
		spec.Kube = &cluster.Kube{Context: p.Kube, Namespace: p.Namespace, Image: p.Image}
	}
	return nil
}

// placed returns a driver whose members run where the flags say.
func (r *running) placed(s *scenarios.Scenario, d cluster.Driver) (cluster.Driver, error) {
	if r.existing.Driver.Launch != nil {
		d = r.existing.Driver
	}
	if r.place == (followup.Placement{}) {
		return sites.Driver(d), nil
	}
	if r.Generators > 1 && s.Abort.On != "" {
		return d, usagef("--generators: with generators on other machines, responses can only be checked after the run, so --stop-on-violation isn't possible")
	}
	if r.machines == nil { // the file of hosts is read once
		var machines cluster.Spec
		if err := place(r.place, s.Target.Name, &machines); err != nil {
			return d, err
		}
		if machines.Kube != nil && r.Generators > 1 {
			machines.Kube.Generators = r.Generators
		}
		r.machines = &machines
	}
	launch := sites.Driver(d).Launch
	d.Launch = func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
		spec.Hosts, spec.Kube = r.machines.Hosts, r.machines.Kube
		return launch(ctx, spec)
	}
	return d, nil
}
