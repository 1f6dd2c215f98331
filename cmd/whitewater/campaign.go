package main

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/reporting/serve"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/reports"
)

// campaign gives work a campaign that carries out runs as the flags say. While it works, signals end the context and live metrics are
// served.
func (a *app) campaign(parent context.Context, r *running, work func(context.Context, campaign.Campaign, *interrupts) error) error {
	if err := r.checkSimulate(); err != nil {
		return err
	}
	a.showBuilds(r)
	r.noteUnusedEndpoints(a.getenv)
	if r.existing.Endpoints == nil {
		r.note(runner.UnusedServerVariables(a.environ)...)
	}
	ctx, i, stop := a.hearing(parent)
	defer stop()
	r.Keep, r.Place, r.existing.Borrowed = harness.Keep(r.keep.value), r.placed, i.borrows
	stopServing, err := r.serveMetrics(a)
	if err != nil {
		return err
	}
	defer stopServing()
	run := func(ctx context.Context, job campaign.Job) (*reports.Summary, error) {
		if a.carryOut != nil {
			return a.carryOut(ctx, r, job)
		}
		sum, err := a.one(ctx, r, job, i)
		if err != nil {
			return nil, &campaign.Error{Exit: codeOf(err), Err: err}
		}
		return sum, nil
	}
	return work(ctx, campaign.Campaign{Run: run, Signal: i.signal}, i)
}

// buildRelease builds the release of etcd that a job names, for real or for simulated time.
func (a *app) buildRelease(ctx context.Context, r *running, job campaign.Job) error {
	if a.carryOut != nil {
		return nil
	}
	return r.Build(ctx, job.Scenario)
}

// follow is a whole command for a strategy that needs nothing special of its campaign.
func (a *app) follow(parent context.Context, r *running, s campaign.Strategy) error {
	return a.campaign(parent, r, func(ctx context.Context, c campaign.Campaign, _ *interrupts) error {
		return a.conduct(ctx, c, s, r)
	})
}

// conduct carries out a campaign, presents its outcome, and ends the command with its exit code.
func (a *app) conduct(ctx context.Context, c campaign.Campaign, s campaign.Strategy, r *running) error {
	o, err := c.Conduct(ctx, s)
	if err != nil {
		return err
	}
	return a.endWith(r, o, nil)
}

// endWith ends a command with its outcome: on stdout, in the files that it asks for, and in GitHub. all has the outcome's runs; nil = it is
// that of a single run, or of a search.
func (a *app) endWith(r *running, o campaign.Outcome, all several) error {
	if o.Run != nil {
		return finish(o.Exit, a.present(r.out, o.Run))
	}
	notes := r.notes.all()
	for _, gap := range capability.Lines(r.untested.all()) { // series and hunts have taken theirs
		notes = append(notes, "not tested: "+gap)
	}
	if all == nil {
		all = searchResult{o, commandName(r.out.cmd), r.untested.all()}
	}
	for _, note := range notes {
		o.Text += "warning  " + note + "\n"
		if o.Markdown != "" {
			o.Markdown += "\n" + escape.Markdown(note) + "\n"
		}
		if r.out.format.value == "json" && o.Document != nil {
			a.notes([]string{note})
		}
	}
	return finish(o.Exit, a.presentSeveral(r.out, o, all))
}

// presentSeveral is present for an outcome that isn't that of a single run.
func (a *app) presentSeveral(flags *outputs, o campaign.Outcome, all several) error {
	a.files.present(o.Exit, nil)
	return errors.Join(a.showOutcome(flags, o), flags.writeCopies(all.Export), a.githubSeries(flags, all, o))
}

// showOutcome writes an outcome that isn't that of a single run to stdout.
func (a *app) showOutcome(flags *outputs, o campaign.Outcome) error {
	return errors.Join(o.Problem, heard(o.Write(a.out, flags.format.value)))
}

// serveMetrics begins to serve the metrics of runs while they go on, if asked to, and returns what ends it.
func (r *running) serveMetrics(a *app) (stop func(), err error) {
	if *r.metricsAddr == "" {
		return func() {}, nil
	}
	if _, _, err := net.SplitHostPort(*r.metricsAddr); err != nil {
		return nil, usagef("--metrics-addr %q: expected HOST:PORT, such as 127.0.0.1:9464", *r.metricsAddr)
	}
	live, err := serve.Metrics(*r.metricsAddr)
	if err != nil {
		return nil, environment(fmt.Errorf("--metrics-addr: %w", err))
	}
	r.live = live
	return func() {
		if err := live.Close(); err != nil {
			fmt.Fprintf(a.err, "whitewater: live metrics: %v\n", err)
		}
	}, nil
}

// showBuilds has a command report the progress of its builds, unless it is silent.
func (a *app) showBuilds(r *running) {
	if !r.silent() {
		r.Simulator.Building = a.building
	}
}
