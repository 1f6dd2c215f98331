package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/reporting/ci"
	"github.com/whitewater-kv/whitewater/internal/reporting/terminal"
	"github.com/whitewater-kv/whitewater/internal/search/series"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/reports"
)

// series runs a list of jobs, and presents its result as present does that of one run.
func (a *app) series(parent context.Context, r *running, s *series.Series, budget time.Duration) error {
	if s.Page == nil && *r.out.copies["html"] != "" {
		return usagef("--html: %w", series.ErrOneRunOnly)
	}
	if s.Page == nil && *r.out.open {
		if err := refuse(r.out.cmd, "is not available for several runs; `whitewater serve` shows them all", "open"); err != nil {
			return err
		}
	}
	return a.campaign(parent, r, func(ctx context.Context, c campaign.Campaign, _ *interrupts) error {
		c.Budget, s.Allow, s.Again = budget, *r.out.allow, followup.CallWith(followup.WithoutFlag(a.args, "--budget"))
		s.Gaps = distinct.Append(r.untested.all(), s.Gaps...)
		s.Width = terminal.Detect(a.out, r.out.color.value, a.getenv).Width
		r.useAllProcessors(&c)
		o, err := c.Conduct(ctx, s)
		if err != nil {
			return err
		}
		if s.Page != nil {
			defer a.browse(r.out, s.Page.Path)
		}
		if *r.out.verbose && r.out.format.value == "text" {
			for _, run := range s.Runs() {
				err = errors.Join(err, heard(a.result(r.out, run)))
				fmt.Fprintln(a.out)
			}
		}
		clear(r.untested) // the outcome has them
		return errors.Join(err, a.endWith(r, o, s))
	})
}

// several is the result of several runs, for reports.
type several interface {
	Export(w io.Writer, format, folder string) error
	Runs() []*reports.Summary
}

// githubSeries writes a GitHub workflow's step summary, outputs, and annotations.
func (a *app) githubSeries(flags *outputs, s several, o campaign.Outcome) error {
	if a.getenv("GITHUB_ACTIONS") != "true" || *flags.noGitHub {
		return nil
	}
	all := a.appendTo("GITHUB_STEP_SUMMARY", func(w io.Writer) error { return o.Write(w, "markdown") })
	all = errors.Join(all, a.appendTo("GITHUB_OUTPUT", func(w io.Writer) error {
		_, err := fmt.Fprintf(w, "verdict=%s\nexit-code=%d\n", strings.ToLower(reports.Word(o.Exit)), o.Exit)
		if paged, is := s.(interface{ Report() string }); is && err == nil {
			_, err = fmt.Fprintf(w, "report=%s\n", escape.Terminal(paged.Report()))
		}
		return err
	}))
	if reviewed, is := s.(interface{ Remarks() []ci.Remark }); is {
		all = errors.Join(all, ci.WriteRemarks(a.commands, reviewed.Remarks()))
	}
	return errors.Join(all, ci.WriteAnnotations(a.commands, s.Runs()...))
}
