package main

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/sites"
	"github.com/whitewater-kv/whitewater/harness/simulation"
	"github.com/whitewater-kv/whitewater/internal/escape"
	"github.com/whitewater-kv/whitewater/internal/followup"
)

// spreading is the flags that have other machines carry out a command's simulations.
type spreading struct {
	followup.Placement
	pods int
}

const mostPods = 1000

func addSpreading(cmd *cobra.Command) *spreading {
	s := &spreading{}
	addPlacement(cmd, &s.Placement, "simulate")
	cmd.Flags().IntVar(&s.pods, "pods", 3, "number of pods for --kube")
	return s
}

func (s *spreading) on() bool { return s.Placement != followup.Placement{} }

// spec says which machines to open.
func (s *spreading) spec(cmd *cobra.Command, driver string) (spec cluster.Spec, err error) {
	switch {
	case cmd.Flags().Changed("pods") && s.Kube == "":
		return spec, usagef("--pods needs --kube")
	case s.pods < 1 || s.pods > mostPods:
		return spec, usagef("--pods %d: allowed: 1 to %d", s.pods, mostPods)
	}
	err = place(s.Placement, driver, &spec)
	if spec.Nodes = len(spec.Hosts); spec.Kube != nil {
		spec.Kube.Generators = s.pods // the pods of the Indexed Job
	}
	return spec, err
}

// startWorkers opens the machines of a spec, and has them carry out the simulations until end is called.
func (a *app) startWorkers(ctx context.Context, r *running, spec cluster.Spec) (end func() error, err error) {
	if spec.Dir, err = os.MkdirTemp("", "whitewater-workers-"); err != nil { // for the logs of connections
		return nil, err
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
	machines := make([]cluster.Outpost, spec.Nodes)
	if spec.Kube != nil {
		machines = make([]cluster.Outpost, spec.Kube.Generators)
	}
	for i := 0; i < len(machines) && err == nil; i++ {
		machines[i], err = site.Outpost(ctx, i)
	}
	if err == nil {
		r.Simulator.Workers, err = simulation.StartWorkers(ctx, machines, func(machine string, why error) {
			fmt.Fprintf(a.err, "whitewater: lost a worker on %s, whose run is repeated: %s\n", machine, escape.Terminal(why.Error()))
		})
	}
	if err != nil {
		return nil, errors.Join(err, end())
	}
	return end, nil
}
