package main

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/search/series"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func claimsCommand(a *app) *cobra.Command {
	flags := newOverrides(names())
	cmd := &cobra.Command{
		Use:   "claims [NAME...]",
		Short: "Test what etcd's documentation claims, on this machine",
		Long: "Test statements from etcd's documentation on this machine, and show which are met, missed, or inconclusive. Each one is\n" +
			"a scenario: `whitewater scenario show NAME` shows how it is tested. Each run has its own report.",
		ValidArgs: scenarios.Catalogue(),
	}
	flags.addAll(cmd, runner.ClusterFlags)
	r := addRunning(cmd)
	withhold(cmd, "this command only tests claims", "no-claims")
	withhold(cmd, eachHasItsOwn, "html", "open")
	list := cmd.Flags().Bool("list", false, "list the claims without running them")
	budget := durationFlag(cmd, "budget", 0, "time after which no new claim is tested")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		all := scenarios.Catalogue()
		for _, name := range args {
			if !slices.Contains(all, name) {
				return usage(scenarios.Unknown("claim", name, all))
			}
		}
		if len(args) > 0 {
			all = args
		}
		if *list {
			if at := slices.IndexFunc(a.flags, func(f argument) bool { return f.flag != "list" }); at >= 0 {
				return usagef("--%s cannot be used with --list, which runs nothing", a.flags[at].flag)
			}
			return a.listCatalogue(all)
		}
		var jobs []campaign.Job
		for _, name := range all {
			s, err := r.scenario(flags, name)
			if err != nil {
				return err
			}
			jobs = append(jobs, campaign.Job{Name: name, Scenario: s})
		}
		return a.series(cmd.Context(), r, &series.Series{What: "claims", Jobs: jobs}, *budget)
	}
	return cmd
}

func (a *app) listCatalogue(names []string) error {
	var rows [][]string
	for _, name := range names {
		s, err := load(name)
		if err != nil {
			return err
		}
		rows = append(rows, []string{name, s.Doc})
		for _, c := range s.Claims {
			rows = append(rows, []string{"", c.Expr})
		}
	}
	fmt.Fprint(a.out, layout.Columns(rows))
	return nil
}
