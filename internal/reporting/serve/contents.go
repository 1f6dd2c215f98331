package serve

import (
	"net/url"
	"slices"
	"strconv"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/reporting/listing"
	"github.com/whitewater-kv/whitewater/internal/search/hunt"
)

// contents is all that the directory has at one moment, with the links between its parts.
type contents struct {
	runs       []listing.Run
	campaigns  []campaign
	unreadable error             // why the hunts are missing; nil = they aren't
	origins    map[string][]link // from each run to its findings and campaigns, by SCENARIO/ID
}

// campaign is a hunt, a matrix, or a comparison, with its addresses.
type campaign struct {
	listing.Campaign
	Key      string // for the list's filter
	URL      string
	Kept     int // how many of its runs are still stored
	Findings []finding
}

type finding struct {
	link
	Run string // the address of its run; "" = that isn't stored
}

func (s *site) contents() (*contents, error) {
	runs, err := s.directory.Runs()
	if err != nil {
		return nil, err
	}
	c := &contents{runs: slices.DeleteFunc(runs, isCluster), origins: map[string][]link{}}
	stored := map[string]bool{}
	for _, r := range c.runs {
		stored[r.Ref()] = true
	}
	var all []listing.Campaign
	all, c.unreadable = s.directory.Campaigns(c.runs)
	for _, e := range all {
		c.add(e, stored)
	}
	return c, nil
}

// isCluster reports whether a folder is that of a cluster from "whitewater cluster up". It is among the runs, but is not one.
func isCluster(r listing.Run) bool {
	return r.Scenario == "cluster" && r.Verdict == "" && listing.StampOf(r.Path, harness.ScenarioFile) == listing.Stamp{}
}

// add adds a campaign, and the links back to it from its runs.
func (c *contents) add(listed listing.Campaign, stored map[string]bool) {
	e := campaign{Campaign: listed, Key: listed.Kind + "/" + listed.Name, URL: campaignAddress(listed)}
	for _, f := range listed.Findings {
		shown := finding{link: link{f.Title, findingAddress(f)}}
		if stored[f.Run] {
			shown.Run = address(split(f.Run))
			c.origins[f.Run] = append(c.origins[f.Run], link{"finding: " + f.Title, shown.URL})
		}
		e.Findings = append(e.Findings, shown)
	}
	back := link{e.Title, e.URL}
	for _, ref := range e.Runs {
		if stored[ref] && !slices.Contains(c.origins[ref], back) { // a hunt may keep a run for several reasons
			c.origins[ref] = append(c.origins[ref], back)
			e.Kept++
		}
	}
	c.campaigns = append(c.campaigns, e)
}

func campaignAddress(e listing.Campaign) string {
	switch e.Kind {
	case listing.Matrix:
		return "/matrices/" + url.PathEscape(e.Name)
	case listing.Comparison:
		return address(split(e.Name)) + "comparison"
	}
	return "/campaigns#" + url.PathEscape(e.Name)
}

func findingAddress(f hunt.Listed) string {
	if f.Number == 0 {
		return "/findings?at=accepted"
	}
	return "/findings?at=finding-" + strconv.Itoa(f.Number)
}

// campaign returns the campaign with a key, or nil.
func (c *contents) campaign(key string) *campaign {
	if at := slices.IndexFunc(c.campaigns, func(e campaign) bool { return e.Key == key }); at >= 0 {
		return &c.campaigns[at]
	}
	return nil
}

func (c *contents) rows(runs []listing.Run) (rows []row) {
	for _, r := range runs {
		rows = append(rows, newRow(r, c.origins))
	}
	return rows
}

// Words is the campaign's verdict, or what stands in its place.
func (e campaign) Words() string {
	if e.Verdict == "" && !e.Running {
		return "NO VERDICT"
	}
	return words(e.Verdict, e.Running)
}

// RunsURL is the address of the list with only the campaign's runs.
func (e campaign) RunsURL() string { return "/?" + url.Values{"campaign": {e.Key}}.Encode() }
