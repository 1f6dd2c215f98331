package serve

import (
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/whitewater-kv/whitewater/internal/reporting/html/chinese"
	"github.com/whitewater-kv/whitewater/internal/reporting/listing"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
)

// perPage is how many runs a page of the list has.
const perPage = 50

// notPassed is the verdict filter for all runs that have ended without a pass.
const notPassed = "not-passed"

// filter chooses runs. Empty fields choose all.
type filter struct {
	Text     string // every word must be in the run's row
	Scenario string
	Verdict  string // as Words has it, or notPassed
	Campaign string // see campaign.Key
}

// apply returns the runs that the filter chooses.
func (f filter) apply(c *contents) []listing.Run {
	inCampaign := map[string]bool{}
	if e := c.campaign(f.Campaign); e != nil {
		for _, ref := range e.Runs {
			inCampaign[ref] = true
		}
	}
	search, translate := strings.Fields(strings.ToLower(f.Text)), translatorFor(f.Text)
	return slices.DeleteFunc(slices.Clone(c.runs), func(r listing.Run) bool {
		switch {
		case f.Scenario != "" && f.Scenario != r.Scenario, !f.allowsVerdict(r), f.Campaign != "" && !inCampaign[r.Ref()]:
			return true
		case len(search) == 0:
			return false
		}
		text := newRow(r, c.origins).text(translate)
		return slices.ContainsFunc(search, func(word string) bool { return !strings.Contains(text, word) })
	})
}

func (f filter) allowsVerdict(r listing.Run) bool {
	if f.Verdict == notPassed {
		return !r.Passed() && !r.Running
	}
	return f.Verdict == "" || f.Verdict == wordsOf(r)
}

// translatorFor returns a function that translates each text into Chinese once. If the search is in ASCII, it skips that slow work.
func translatorFor(search string) func(string) string {
	if utf8.RuneCountInString(search) == len(search) {
		return func(string) string { return "" }
	}
	done := map[string]string{}
	return func(text string) string {
		if _, ok := done[text]; !ok {
			done[text], _ = chinese.Translate(text)
		}
		return done[text]
	}
}

// listPage is the list as its template sees it.
type listPage struct {
	filter
	Rows                []row
	All, Matching       int
	First, Last         int // of Matching, counted from 1
	Older, Newer        int // the numbers of those pages; 0 = there is none
	Scenarios, Verdicts []string
	Campaigns           []campaign
	// Elsewhere are the marks of runs that aren't on this page. The form passes them on.
	Elsewhere            url.Values
	Unfiltered, Unmarked string // addresses of the list without its filter, and without its marks
	Root, Command        string
}

func (s *site) list(w http.ResponseWriter, r *http.Request) error {
	query := r.URL.Query()
	p, err := s.choose(query)
	if err != nil {
		return err
	}
	if len(p.Rows) == 0 && p.Matching > 0 { // the page is past the end, perhaps because runs were removed
		query.Set("page", strconv.Itoa((p.Matching-1)/perPage+1))
		http.Redirect(w, r, "/?"+query.Encode(), http.StatusFound)
		return nil
	}
	p.mark(query)
	p.Root, p.Command = s.directory.Root, s.command("run")
	return s.show(w, http.StatusOK, "list", frame{Title: "Runs", Tab: "runs", Page: p})
}

// mark carries the marks of a query over to the page.
func (p *listPage) mark(query url.Values) {
	marks := url.Values{"base": query["base"], "new": query["new"]}
	shown := map[string]bool{}
	for i, r := range p.Rows {
		p.Rows[i].Base, p.Rows[i].New = slices.Contains(marks["base"], r.Ref), slices.Contains(marks["new"], r.Ref)
		shown[r.Ref] = true
	}
	p.Elsewhere = url.Values{}
	for side, refs := range marks {
		for _, ref := range refs {
			if !shown[ref] {
				p.Elsewhere.Add(side, ref)
			}
		}
		query.Del(side)
	}
	p.Unfiltered, p.Unmarked = "/?"+marks.Encode(), "/?"+query.Encode()
}

func (s *site) listJSON(w http.ResponseWriter, r *http.Request) error {
	p, err := s.choose(r.URL.Query())
	if err != nil {
		return err
	}
	runs := []Run{}
	for _, row := range p.Rows {
		runs = append(runs, row.Run)
	}
	return writeJSON(w, http.StatusOK, map[string]any{"runs": runs, "matching": p.Matching, "all": p.All, "per_page": perPage})
}

// choose is one page of the runs that a query asks for.
func (s *site) choose(query url.Values) (*listPage, error) {
	c, err := s.contents()
	if err != nil {
		return nil, err
	}
	page := 1
	if text := query.Get("page"); text != "" {
		if page, err = strconv.Atoi(text); err != nil || page < 1 {
			return nil, badRequest("page %q: expected a positive integer", text)
		}
	}
	p := &listPage{All: len(c.runs), Campaigns: c.campaigns, Newer: page - 1}
	p.filter = filter{strings.TrimSpace(query.Get("q")), query.Get("scenario"), query.Get("verdict"), query.Get("campaign")}
	p.Scenarios = distinct.Sorted(c.runs, func(r listing.Run) string { return r.Scenario })
	p.Verdicts = distinct.Sorted(c.runs, wordsOf)
	runs := p.apply(c)
	p.Matching = len(runs)
	from := min(min(page-1, len(runs))*perPage, len(runs)) // a huge page would overflow
	p.Rows = c.rows(runs[from:min(from+perPage, len(runs))])
	p.First, p.Last = from+1, from+len(p.Rows)
	if p.Last < p.Matching {
		p.Older = page + 1
	}
	return p, nil
}
