package main

import (
	"errors"
	"fmt"
	"os/signal"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/internal/stores/releases"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/reports"
)

func etcdCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "etcd",
		Short: "Build etcd releases, for --etcd VERSION",
		Long: "Build released etcd versions, from 3.4.0 on, with Go from the Go module proxy. They are kept in the user's cache directory.\n" +
			"--etcd VERSION builds the server when it is first needed; `etcd build` also builds etcdctl and etcdutl.",
	}
	cmd.AddCommand(etcdBuild(a), etcdList(a), etcdPath(a), etcdRemove(a))
	return cmd
}

func etcdBuild(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "build VERSION...",
		Short: "Build the server, etcdctl, and etcdutl of releases, and print their paths",
		Args:  cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			versions, cache, err := parseReleases(args)
			if err != nil {
				return err
			}
			ctx, stop := signal.NotifyContext(cmd.Context(), endings()...)
			defer stop()
			var wrong []error
			for _, v := range versions {
				for _, p := range v.Programs() {
					path, err := cache.Provide(ctx, v, p, a.building)
					if ctx.Err() != nil {
						return exit(reports.ExitInterrupt)
					}
					if err == nil {
						fmt.Fprintln(a.out, path)
					}
					wrong = append(wrong, err)
					if err != nil && p == releases.Etcd {
						break // the others would fail for the same reason
					}
				}
			}
			return errors.Join(wrong...)
		},
	}
}

func etcdList(a *app) *cobra.Command {
	cmd := &cobra.Command{Use: "list", Short: "List the releases that have been built", Args: cobra.NoArgs}
	available := cmd.Flags().Bool("available", false, "list all releases that can be built; asks the Go module proxy")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		cache, err := releases.User()
		if err != nil {
			return err
		}
		list := cache.List
		if *available {
			list = func() ([]releases.Version, error) { return releases.Available(cmd.Context()) }
		}
		versions, err := list()
		if err != nil {
			return environment(err)
		}
		var rows [][]string
		for _, v := range versions {
			var built []string
			for _, p := range v.Programs() {
				if cache.Has(v, p) {
					built = append(built, string(p))
				}
			}
			rows = append(rows, []string{string(v), strings.Join(built, ", ")})
		}
		fmt.Fprint(a.out, layout.Columns(rows))
		if len(rows) == 0 {
			fmt.Fprintln(a.err, "no releases have been built yet; see: whitewater etcd build --help")
		}
		return nil
	}
	return cmd
}

func etcdPath(a *app) *cobra.Command {
	return &cobra.Command{
		Use:     "path VERSION [etcd|etcdctl|etcdutl]",
		Short:   "Print the path of a binary that has been built",
		Example: "  alias etcdctl=$(whitewater etcd path 3.4.3 etcdctl)",
		Args:    cobra.RangeArgs(1, 2),
		RunE: func(_ *cobra.Command, args []string) error {
			versions, cache, err := parseReleases(args[:1])
			if err != nil {
				return err
			}
			v, p := versions[0], releases.Etcd
			if len(args) > 1 {
				p = releases.Program(args[1])
			}
			if !slices.Contains(v.Programs(), p) {
				return usagef("etcd %s has no binary %q; allowed: %s", v, p, strings.Trim(fmt.Sprint(v.Programs()), "[]"))
			}
			if !cache.Has(v, p) {
				return environment(fmt.Errorf("%s %s has not been built; run: whitewater etcd build %s", p, v, v))
			}
			fmt.Fprintln(a.out, cache.Path(v, p))
			return nil
		},
	}
}

func etcdRemove(*app) *cobra.Command {
	return &cobra.Command{
		Use:   "rm VERSION...",
		Short: "Delete releases that have been built",
		Args:  cobra.MinimumNArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			versions, cache, err := parseReleases(args)
			if err != nil {
				return err
			}
			var wrong []error
			for _, v := range versions {
				wrong = append(wrong, cache.Remove(v))
			}
			return environment(errors.Join(wrong...))
		},
	}
}

// parseReleases reads versions from the command line, and finds the cache.
func parseReleases(args []string) ([]releases.Version, releases.Cache, error) {
	var versions []releases.Version
	for _, arg := range args {
		v, err := releases.Parse(arg)
		if err != nil {
			return nil, releases.Cache{}, usage(err)
		}
		versions = append(versions, v)
	}
	cache, err := releases.User()
	return versions, cache, err
}

// building shows a step of a build.
func (a *app) building(step string) { fmt.Fprintln(a.err, step) }
