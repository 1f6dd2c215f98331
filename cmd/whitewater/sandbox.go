package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

func clusterCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{Use: "cluster", Short: "Start a cluster to experiment with"}
	cmd.AddCommand(clusterUp(a))
	return cmd
}

func clusterUp(a *app) *cobra.Command {
	o := newOverrides(names())
	cmd := &cobra.Command{
		Use:   "up",
		Short: "Start a cluster, print its endpoints, and keep it running until Ctrl-C",
		Args:  cobra.NoArgs,
	}
	o.addAll(cmd, runner.ClusterFlags)
	withhold(cmd, "it sends no load and injects no faults", "client", "upgrade-from", "upgrades")
	format := wordFlag(cmd, "output", "o", "output format", "text", "json")
	store := storeFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		ctx, stop := signal.NotifyContext(cmd.Context(), endings()...)
		defer stop()
		r := newRunner()
		r.Root, r.Simulator.Building = *store, a.building
		checked, err := r.Check(ctx, o.request("", false))
		if err != nil {
			return err
		}
		s := checked.Scenario
		harness.DrawSeed(s) // for --vary
		d, err := r.Launcher(ctx, s)
		if err != nil {
			return err
		}
		for _, note := range append(checked.Notes(), runner.UnusedServerVariables(a.environ)...) {
			fmt.Fprintln(a.err, "whitewater:", note)
		}
		return a.stay(ctx, d, s, *store, format.value)
	}
	return cmd
}

// sandboxCluster is what cluster up prints.
type sandboxCluster struct {
	Target    string   `json:"target"`
	Version   string   `json:"version"`
	Dir       string   `json:"dir"`
	Endpoints []string `json:"endpoints"`

	*cluster.TLSFiles // only with --tls

	traits traits.Set
}

// describe is how to reach a cluster.
func describe(c *cluster.Cluster, dir string) sandboxCluster {
	up := sandboxCluster{Target: c.Driver, Version: c.Version, Dir: dir, TLSFiles: c.TLS}
	for _, n := range c.Nodes {
		if e := c.Endpoints[n]; e != "" {
			up.Endpoints = append(up.Endpoints, e)
		}
	}
	return up
}

// clusterFile holds the same as stdout, for programs that find the cluster by its folder.
const clusterFile = "cluster.json"

// announce says how to reach a cluster: on stdout, and in its folder.
func (a *app) announce(up sandboxCluster, run *store.Run, nodes int, format string) error {
	if format == "json" {
		if err := layout.JSON(a.out, up); err != nil {
			return err
		}
	} else {
		fmt.Fprintf(a.out, "%s × %d\n", (&history.Meta{Target: up.Target, Version: up.Version}).System(), nodes)
		if len(up.Endpoints) > 0 && !up.traits.Has(traits.EtcdServer) {
			fmt.Fprintln(a.out, strings.Join(up.Endpoints, "\n"))
		} else if len(up.Endpoints) > 0 {
			fmt.Fprintf(a.out, "export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=%s\n", strings.Join(up.Endpoints, ","))
			if f := up.TLSFiles; f != nil {
				fmt.Fprintf(a.out, "export ETCDCTL_CACERT=%s ETCDCTL_CERT=%s ETCDCTL_KEY=%s\n", escape.Shell(f.CA), escape.Shell(f.Cert), escape.Shell(f.Key))
			}
		}
	}
	fmt.Fprintf(a.err, "logs and data in %s\npress Ctrl-C to stop the cluster and remove its data\n", up.Dir)
	data, err := json.Marshal(up)
	if err != nil {
		return err
	}
	return environment(run.Write(clusterFile, append(data, '\n')))
}

// leave closes a cluster under a context of its own: the one of the call has ended.
func leave(c *cluster.Cluster) error {
	done := make(chan error, 1)
	go func() { done <- c.Close() }()
	select {
	case err := <-done:
		return err
	case <-time.After(closeTimeout):
		return errors.New("the cluster did not stop in time; run whitewater cleanup")
	}
}

const closeTimeout = 30 * time.Second

// stay launches a cluster and keeps it until the context ends. Its folder is one of the store's, so that cleanup finds
// what it started.
func (a *app) stay(ctx context.Context, d cluster.Driver, s *scenarios.Scenario, root, format string) (err error) {
	run, err := store.Create(root, "cluster", history.Meta{Scenario: "cluster", Target: d.Name})
	if err != nil {
		return environment(err)
	}
	defer func() { err = errors.Join(err, run.Finish(), os.RemoveAll(run.Path())) }()
	want := harness.SpecOf(s)
	want.Dir = run.Path()
	want.Own = run.Own
	c, err := d.Launch(ctx, want)
	if err != nil && ctx.Err() != nil {
		return exit(reports.ExitInterrupt) // it was ended before it was there
	}
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, leave(c)) }()
	up := describe(c, run.Path())
	up.traits = traits.OfDriver(s.Target.Name, c.Driver)
	if err := a.announce(up, run, len(c.Nodes), format); err != nil {
		return err
	}
	<-ctx.Done()
	return nil
}
