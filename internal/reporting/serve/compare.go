package serve

import (
	"bytes"
	"errors"
	"io/fs"
	"net/http"
	"net/url"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/internal/reporting/html"
	"github.com/whitewater-kv/whitewater/internal/reporting/listing"
)

// comparedRuns is the most runs on a side.
const comparedRuns = 100

// comparePage is what stands around a comparison.
type comparePage struct {
	Sides     []comparedSide
	Tolerance string
	Hidden    []hidden // what the form for another tolerance keeps
	Inner     string   // the address of the comparison itself
	Swapped   string   // of the comparison the other way round
}

type comparedSide struct {
	Name string
	Runs []Run
}

type hidden struct{ Name, Value string }

// compare shows a comparison in its place, with the way to its runs.
func (s *site) compare(w http.ResponseWriter, r *http.Request) error {
	asked, err := comparisonOf(r.URL.Query())
	if err != nil {
		return err
	}
	if _, err := toleranceOf(asked); err != nil {
		return err
	}
	p := &comparePage{Tolerance: asked.Get("tolerance"), Inner: "/compare/page?" + asked.Encode(),
		Swapped: "/compare?" + url.Values{"base": asked["new"], "new": asked["base"], "tolerance": asked["tolerance"]}.Encode()}
	for _, name := range []string{"base", "new"} {
		side := comparedSide{Name: name}
		for _, ref := range asked[name] {
			f, err := s.open(split(ref))
			if err != nil {
				return err
			}
			run, err := s.entry(f)
			if err = errors.Join(err, f.files.Close()); err != nil {
				return err
			}
			side.Runs = append(side.Runs, run)
			p.Hidden = append(p.Hidden, hidden{name, ref})
		}
		p.Sides = append(p.Sides, side)
	}
	return s.show(w, http.StatusOK, "compare", frame{Title: "Comparison", Tab: "runs", Full: true, Page: p})
}

// comparisonOf is a query that asks for a comparison, with only the parameters of that.
func comparisonOf(query url.Values) (url.Values, error) {
	for _, side := range []string{"base", "new"} {
		switch n := len(query[side]); {
		case n == 0:
			return nil, badRequest("no %s run is selected: select runs on both sides of the list", side)
		case n > comparedRuns:
			return nil, badRequest("%d %s runs are selected: this page compares at most %d; whitewater compare has no limit", n, side, comparedRuns)
		}
	}
	tolerance := strings.TrimSpace(strings.TrimSuffix(strings.TrimSpace(query.Get("tolerance")), "%"))
	return url.Values{"base": query["base"], "new": query["new"], "tolerance": {tolerance}}, nil
}

// toleranceOf returns the tolerance of a completed query. The form has the percent sign beside its field.
func toleranceOf(asked url.Values) (float64, error) {
	percent := asked.Get("tolerance")
	if percent == "" {
		return compare.UsualTolerance, nil
	}
	tolerance, err := compare.ParseTolerance(percent + "%")
	if err != nil {
		return 0, badRequest("tolerance %q: %v", percent, err)
	}
	return tolerance, nil
}

// comparePage writes the comparison itself.
func (s *site) comparePage(w http.ResponseWriter, r *http.Request) error {
	asked, err := comparisonOf(r.URL.Query())
	if err != nil {
		return err
	}
	tolerance, err := toleranceOf(asked)
	if err != nil {
		return err
	}
	c, err := compare.Loader(s.loadCompared).Compare(asked["base"], asked["new"], tolerance)
	if err != nil {
		return err
	}
	var page bytes.Buffer
	if err := html.WriteComparison(&page, c); err != nil {
		return err
	}
	sendFramed(w, page.Bytes())
	return nil
}

// loadCompared is the compare.Loader for references of the form SCENARIO/ID.
func (s *site) loadCompared(ref string) ([]compare.Run, error) {
	f, err := s.open(split(ref))
	if err != nil {
		return nil, err
	}
	defer f.files.Close()
	run, err := listing.Compared(f.path, f.files.FS())
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, badRequest("run %s was not checked, and cannot be compared", ref)
	case err != nil:
		return nil, badRequest("run %s: %v", ref, err)
	}
	return []compare.Run{run}, nil
}
