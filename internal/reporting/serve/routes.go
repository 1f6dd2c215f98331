package serve

import "net/http"

// route is a path at which the site answers GET requests.
type route struct {
	pattern string // for http.ServeMux
	answer  func(http.ResponseWriter, *http.Request) error
	doc     string // for docs/reference/serve.md; "" = only the site's own pages use it
}

// routes returns all routes of the site.
func (s *site) routes() []route {
	return []route{
		{"/{$}", s.list, "The runs, newest first, in pages (`page=N`). `scenario=NAME`, `campaign=KEY`, and `verdict=PASS` or `not-passed` filter them. " +
			"`q=WORDS` searches all columns."},
		{"/campaigns", s.campaigns, "The hunts, matrices, and stored comparisons."},
		{"/findings", s.findings, "The findings of all hunts."},
		{"/findings/page", framed(s.findingsPage), ""},
		{"/hunts/{hunt}/{file...}", s.huntFile, "A hunt's file."},
		{"/matrices/{name}", s.matrix, "A matrix."},
		{"/matrices/{name}/page", framed(s.matrixPage), ""},
		{"/compare", s.compare, "What `whitewater compare` shows. Repeat `base=SCENARIO/ID` and `new=SCENARIO/ID`, " +
			"or mark runs in the list. `tolerance=N` is in percent."},
		{"/compare/page", framed(s.comparePage), "The same without navigation."},
		{"/live", s.current, "The live page of each run as it starts."},
		{"/runs/{scenario}/{id}/{$}", s.ofRun(s.run), "The report."},
		{"/runs/{scenario}/{id}/comparison", s.ofRun(s.storedComparison), "The comparison that ended with this run."},
		{"/runs/{scenario}/{id}/live", s.live, "Live throughput, latency, member states, and faults."},
		{"/runs/{scenario}/{id}/files", s.ofRun(s.files), "The list of files."},
		{"/runs/{scenario}/{id}/zip", s.ofRun(s.zip), "All files as a zip archive."},
		{"/runs/{scenario}/{id}/view/{file...}", s.ofRun(s.view), "One file as a page, with Markdown rendered."},
		{"/runs/{scenario}/{id}/raw/{file...}", framed(s.ofRun(s.raw)), "One file as it is. `?download` saves it."},
		{"/api/runs", s.listJSON, "A page of the list, with the parameters of `/`: " +
			"`runs`, and the numbers `matching`, `all`, and `per_page`."},
		{"/api/runs/{scenario}/{id}", s.ofRun(s.runJSON), "Its entry as `run`, and its `files`."},
		{"/api/runs/{scenario}/{id}/live", s.liveJSON, "Its state and per-second metrics. `since=SECOND` omits earlier seconds."},
		{"/api/live", s.currentJSON, "The runs in progress, newest first."},
		{"/assets/{name}", s.asset, "Styles and scripts."},
	}
}
