package serve

import "net/http"

// route is a path at which the site answers GET requests.
type route struct {
	pattern string // for http.ServeMux
	answer  func(http.ResponseWriter, *http.Request) error
	doc     string // for docs/reference/serve.md
}

// routes returns all routes of the site.
func (s *site) routes() []route {
	return []route{
		{"/{$}", s.list, "The runs, newest first, in pages that `page=N` chooses. `scenario=NAME` and `verdict=PASS` filter them, " +
			"and `q=WORDS` searches their IDs, scenarios, seeds, targets, verdicts, and reasons."},
		{"/compare", s.compare, "What `whitewater compare` shows. Give `base=SCENARIO/ID` and `new=SCENARIO/ID` once for each run, " +
			"or mark the runs in the list. `tolerance=N` is in percent."},
		{"/compare/page", s.comparePage, "The same comparison by itself, without the navigation around it."},
		{"/live", s.current, "The live page of the current run, or of the next one that starts."},
		{"/runs/{scenario}/{id}/{$}", s.ofRun(s.run), "The report of a run."},
		{"/runs/{scenario}/{id}/live", s.ofRun(s.live), "Per-second throughput, latency, member states, and faults, updated during the run."},
		{"/runs/{scenario}/{id}/files", s.ofRun(s.files), "The list of the run's files."},
		{"/runs/{scenario}/{id}/zip", s.ofRun(s.zip), "All of the run's files as a zip archive."},
		{"/runs/{scenario}/{id}/view/{file...}", s.ofRun(s.view), "One file as a page, with Markdown rendered."},
		{"/runs/{scenario}/{id}/raw/{file...}", s.ofRun(s.raw), "The raw contents of one file. With `?download`, a browser saves it."},
		{"/api/runs", s.listJSON, "One page of the list of runs, with the same parameters as `/`. " +
			"The response has `runs`, and the numbers `matching`, `all`, and `per_page`."},
		{"/api/runs/{scenario}/{id}", s.ofRun(s.runJSON), "The run's entry in that list as `run`, and its `files`."},
		{"/api/runs/{scenario}/{id}/live", s.liveJSON, "The state of a run, and its per-second metrics. `since=SECOND` omits earlier seconds."},
		{"/api/live", s.currentJSON, "The runs that are in progress, newest first."},
		{"/assets/{name}", s.asset, "The styles and scripts of the pages."},
	}
}
