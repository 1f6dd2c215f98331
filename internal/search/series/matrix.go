package series

import (
	"bytes"
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/reporting/html"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// Page is the HTML page of a matrix, with links to its runs.
type Page struct {
	Store string // the folder of all runs
	File  string // the matrix's file, or its name
	Shard string // "2/6"; "" = all cells
	Axes  []scenarios.Axis
	Cells []scenarios.Cell // also those without a job
	Path  string           // is set when the page is in the store; "" = nothing was begun
	// Compare is a command that compares two values of an axis; "" = there is none.
	Compare string
}

// Matrix returns the series that runs these cells of a page.
func Matrix(page *Page, cells []scenarios.Cell) *Series {
	s := &Series{What: "matrix " + page.File, Page: page}
	for _, c := range cells {
		s.Jobs = append(s.Jobs, campaign.Job{Name: c.Name, Scenario: c.Scenario})
	}
	return s
}

// Interleave sorts cells by their seeds (A B A B, not A A B B), so that a slow machine affects all equally.
func Interleave(all []scenarios.Cell) {
	slices.SortStableFunc(all, func(x, y scenarios.Cell) int { return cmp.Compare(x.Seed, y.Seed) })
}

// FailedFirst sorts cells by what is known of their scenarios: the ones that failed, then the ones that were not run for
// the longest time.
func FailedFirst(all []scenarios.Cell, root string) error {
	entries, err := store.List(root)
	if err != nil {
		return err
	}
	last := map[string]store.Entry{}
	for _, e := range slices.Backward(entries) { // the newest last
		last[e.Scenario] = e
	}
	slices.SortStableFunc(all, func(x, y scenarios.Cell) int {
		a, b := last[x.Scenario.Name], last[y.Scenario.Name]
		switch {
		case a.ExitCode != 0 && b.ExitCode == 0:
			return -1
		case a.ExitCode == 0 && b.ExitCode != 0:
			return 1
		}
		return a.Time.Truncate(time.Hour).Compare(b.Time.Truncate(time.Hour))
	})
	return nil
}

// content shows the cells, as far as the series came.
func (p *Page) content(s *Series) html.Matrix {
	page := html.Matrix{What: s.What, Tally: s.tally(), Exit: s.exit(), Untested: s.untested()}
	measured := s.measure()
	page.Axes, page.Figures, page.Tables, page.Caveats = p.axisPaths(), measured.groups, measured.tables, measured.caveats
	for i, r := range p.results(s) {
		c := p.Cells[i]
		cell := html.MatrixCell{Name: c.Name, Scenario: c.Scenario.Name, Settings: c.Settings, Seed: c.Seed, Exit: reports.ExitUnknown}
		if r.Scenario != nil {
			cell.Begun, cell.Run, cell.Took = true, r.Summary, r.Took
			cell.Exit, cell.Reason = r.Exit(), r.Reason()
		}
		page.Cells = append(page.Cells, cell)
	}
	return page
}

// results returns the result of each cell, or the zero value if it wasn't begun.
func (p *Page) results(s *Series) []campaign.Result {
	all := make([]campaign.Result, len(p.Cells))
	for _, r := range s.results {
		if at := slices.IndexFunc(p.Cells, func(c scenarios.Cell) bool { return c.Scenario == r.Scenario }); at >= 0 {
			all[at] = r
		}
	}
	return all
}

func (p *Page) axisPaths() (paths []string) {
	for _, axis := range p.Axes {
		paths = append(paths, axis.Path)
	}
	return paths
}

// store writes the page beside the scenarios' folders, where its links stay right when the store is moved.
func (p *Page) store(s *Series) error {
	if len(s.results) == 0 {
		return nil
	}
	name := "matrix-" + strings.ReplaceAll(strings.TrimSuffix(filepath.Base(p.File), filepath.Ext(p.File)), " ", "-")
	if p.Shard != "" { // the pages of all shards may end up in one folder
		name += "-" + strings.ReplaceAll(p.Shard, "/", "of")
	}
	path := filepath.Join(p.Store, name+"-"+time.Now().UTC().Format("20060102T150405Z")+".html")
	var page bytes.Buffer
	err := html.WriteMatrix(&page, p.content(s), p.Store)
	if err == nil {
		err = campaign.Save(path, page.Bytes())
	}
	if err != nil {
		return fmt.Errorf("write the matrix's page: %w", err)
	}
	p.Path = path
	return nil
}
