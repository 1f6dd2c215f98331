package main

import (
	"cmp"
	"context"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/kube"
	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/cluster/sites"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// placement are the flags that say where members run. Without any of them, that's on this machine.
type placement struct {
	Hosts     string `json:"hosts,omitempty"` // file with machines
	Kube      string `json:"kube,omitempty"`  // context
	Namespace string `json:"namespace,omitempty"`
	Image     string `json:"image,omitempty"`
}

func (r *running) addHosts(cmd *cobra.Command) {
	r.place.add(cmd, "run the members")
	r.Remote = func() bool { return r.place != placement{} }
}

// add adds the flags. what says what the machines do.
func (p *placement) add(cmd *cobra.Command, what string) {
	cmd.Flags().StringVar(&p.Hosts, "hosts", "", "file with machines to "+what+" on, which SSH reaches (docs/HOSTS.md)")
	cmd.Flags().StringVar(&p.Kube, "kube", "", what+" in pods of Kubernetes: a context of your kubeconfig, or "+kube.InCluster+" (docs/KUBERNETES.md)")
	cmd.Flags().StringVar(&p.Namespace, "namespace", "", "namespace for --kube (default: the context's)")
	cmd.Flags().StringVar(&p.Image, "image", "", "image for --kube, with a shell (default: "+kube.Image+")")
}

// stored is the placement as a run keeps it, for calls from other folders.
func (p placement) stored() placement {
	p.Hosts = absolute(p.Hosts)
	return p
}

// apply sets where the members of a driver run.
func (p placement) apply(driver string, spec *cluster.Spec) error {
	switch {
	case p.Hosts != "" && p.Kube != "":
		return usagef("--hosts and --kube can't be used together")
	case p.Kube == "" && cmp.Or(p.Namespace, p.Image) != "":
		return usagef("--namespace and --image need --kube")
	case p != placement{} && driver == memkv.Driver.Name:
		return usagef("--hosts and --kube aren't possible with %s, which runs inside this binary", driver)
	case p.Hosts != "":
		hosts, err := scenarios.LoadHosts(absolute(p.Hosts))
		if err != nil {
			return usage(err)
		}
		spec.Hosts = hosts
	case p.Kube != "" && runtime.GOOS != "linux":
		return usagef("--kube needs Linux, because Whitewater copies itself to the pods: run it in a pod there, with --kube %s (docs/KUBERNETES.md)", kube.InCluster)
	case p.Kube != "":
		if _, err := kube.Open(p.Kube, p.Namespace); err != nil {
			return usagef("--kube: %w", err)
		}
		spec.Kube = &cluster.Kube{Context: p.Kube, Namespace: p.Namespace, Image: p.Image}
	}
	return nil
}

// options are the flags, each with a space before it.
func (p placement) options() (text string) {
	for _, flag := range []struct{ name, value string }{{"hosts", p.Hosts}, {"kube", p.Kube}, {"namespace", p.Namespace}, {"image", p.Image}} {
		if flag.value != "" {
			text += " --" + flag.name + " " + quoted(flag.value)
		}
	}
	return text
}

// placed returns a driver whose members run where the flags say.
func (r *running) placed(s *scenarios.Scenario, d cluster.Driver) (cluster.Driver, error) {
	if r.driver != nil {
		d = *r.driver
	}
	if r.place == (placement{}) {
		return sites.Driver(d), nil
	}
	if r.Generators > 1 && s.Abort.On != "" {
		return d, usagef("--generators: with generators on other machines, answers can only be checked after the run, " +
			"so --stop-on-violation isn't possible")
	}
	if r.machines == nil { // the file of hosts is read once
		var machines cluster.Spec
		if err := r.place.apply(d.Name, &machines); err != nil {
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
