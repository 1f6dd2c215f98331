package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/machine/capacity"
	"github.com/whitewater-kv/whitewater/internal/places/sites"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// spreading is the flags that say where a hunt's runs take place, and how many of them at once.
type spreading struct {
	followup.Placement
	pods, parallel int
}

const mostPods = 1000

func addSpreading(cmd *cobra.Command) *spreading {
	s := &spreading{}
	addPlacement(cmd, &s.Placement, "hunt")
	cmd.Flags().IntVar(&s.parallel, "parallel", 0, "maximum number of parallel runs per machine; 0 = as many as its resources allow")
	cmd.Flags().IntVar(&s.pods, "pods", 3, "number of pods for --kube")
	return s
}

func (s *spreading) on() bool { return s.Placement != followup.Placement{} }

// spec says which machines to open.
func (s *spreading) spec(cmd *cobra.Command, target string) (spec cluster.Spec, err error) {
	switch {
	case cmd.Flags().Changed("pods") && s.Kube == "":
		return spec, usagef("--pods needs --kube")
	case s.pods < 1 || s.pods > mostPods:
		return spec, usagef("--pods %d: allowed: 1 to %d", s.pods, mostPods)
	}
	err = place(s.Placement, target, &spec)
	if spec.Nodes = len(spec.Hosts); spec.Kube != nil {
		spec.Kube.Generators = s.pods // the pods of the Indexed Job
	}
	return spec, err
}

// spread has a campaign use the whole of this machine, or of those in the spec, until end is called.
func (a *app) spread(ctx context.Context, r *running, c *campaign.Campaign, s *spreading, spec cluster.Spec, base *scenarios.Scenario) (end func(), err error) {
	switch {
	case s.on():
		return a.useWorkers(ctx, r, c, spec, s.parallel)
	case r.Simulated:
		c.Parallel = min(runtime.GOMAXPROCS(0), cmp.Or(s.parallel, math.MaxInt))
	case *r.metricsAddr != "" && s.parallel > 1:
		return nil, usagef("--parallel %d can't be combined with --metrics-addr, which shows one run at a time", s.parallel)
	case traits.Of(base.Target.Name).Has(traits.InProcess): // it shares the heap with the harness, so the machine's readings say little about it
		c.Parallel = s.parallel
	case *r.metricsAddr == "" && s.parallel != 1:
		limit, stop := capacity.Watch(r.Root, s.parallel)
		c.Parallel, c.Admits = limit.Most(), limit.Admits
		return stop, nil
	}
	return func() {}, nil
}

// useWorkers has the machines of a spec carry out a campaign's runs until end is called.
func (a *app) useWorkers(ctx context.Context, r *running, c *campaign.Campaign, spec cluster.Spec, parallel int) (end func(), err error) {
	if r.Simulated && parallel > 0 {
		return nil, usagef("--parallel %d: other machines run one simulation per CPU; add --simulate=false for real time", parallel)
	}
	machines, closeAll, err := openMachines(ctx, spec)
	if err != nil {
		return nil, environment(err)
	}
	lost := func(machine string, why error) {
		fmt.Fprintf(a.err, "whitewater: lost a worker on %s; retrying its run: %s\n", machine, escape.Terminal(why.Error()))
	}
	if r.Simulated {
		r.Simulator.Workers, err = simulation.StartWorkers(ctx, machines, lost)
	} else {
		r.Workers, err = runner.StartWorkers(ctx, machines, parallel, lost)
	}
	switch {
	case err != nil:
		return nil, environment(errors.Join(err, closeAll()))
	case r.Simulated:
		c.Parallel = r.Simulator.Workers.Count() + runtime.GOMAXPROCS(0) // runs are judged here, while workers carry out the next ones
	default:
		c.Parallel, c.Admits = r.Workers.Most(), r.Workers.Admits
	}
	return func() {
		if r.Workers != nil {
			r.Workers.Close()
		}
		if err := closeAll(); err != nil {
			fmt.Fprintf(a.err, "whitewater: stop the workers: %v\n", err)
		}
	}, nil
}

// openMachines opens the machines of a spec, until end is called.
func openMachines(ctx context.Context, spec cluster.Spec) (machines []cluster.Outpost, end func() error, err error) {
	if spec.Dir, err = os.MkdirTemp("", "whitewater-workers-"); err != nil { // for the logs of connections
		return nil, nil, err
	}
	var site *cluster.Site
	end = func() error {
		var errs []error
		if site != nil {
			for _, m := range site.Machines {
				errs = append(errs, m.Close())
			}
			errs = append(errs, site.Close())
		}
		return errors.Join(append(errs, os.RemoveAll(spec.Dir))...)
	}
	if err = os.Mkdir(spec.NodesDir(), 0o755); err == nil {
		site, err = sites.Choose(spec).Site(ctx, spec)
	}
	machines = make([]cluster.Outpost, spec.Nodes)
	if spec.Kube != nil {
		machines = make([]cluster.Outpost, spec.Kube.Generators)
	}
	for i := 0; i < len(machines) && err == nil; i++ {
		machines[i], err = site.Outpost(ctx, i)
	}
	if err != nil {
		return nil, nil, errors.Join(err, end())
	}
	return machines, end, nil
}
