package browser

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/store"
)

func TestPages(t *testing.T) {
	tier.Slow(t, "it builds the command, and starts a browser")
	chromium := tier.NeedsProgram(t, "chromium")
	s, b := newSite(t), launch(t, chromium)
	visit := func(name string, width int64, story func(reader)) {
		t.Run(fmt.Sprintf("%s at %d px", name, width), func(t *testing.T) {
			r := reader{b, t, s.url}
			r.do(chromedp.EmulateViewport(width, 800))
			story(r)
			r.inspect()
		})
	}
	visit("flaws", 390, findsFlaws)
	for _, width := range []int64{1280, 390} {
		visit("search", width, searches)
		visit("comparison", width, compares)
		visit("hunt", width, followsAFinding)
		visit("matrix", width, readsAMatrix)
		visit("run", width, readsARun)
	}
	visit("live", 390, s.watches) // these two change the directory
	visit("prune", 1280, s.prunes)
}

// The inspection of every page would be worthless if it missed these.
func findsFlaws(r reader) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		switch request.URL.Path {
		case "/":
			_, _ = io.WriteString(w, `<!doctype html><link rel="icon" href="data:,"><iframe src="/inner" sandbox="allow-scripts"></iframe>`)
		case "/inner":
			_, _ = io.WriteString(w, `<!doctype html><p style="width:900px"><a href="/gone">a</a> <a href="#nowhere">b</a><script>missing()</script>`)
		default:
			http.NotFound(w, request)
		}
	}))
	defer server.Close()
	r.site = server.URL
	r.do(chromedp.Navigate(r.site))
	flaws := strings.Join(r.flaws(), "\n")
	for _, want := range []string{"overflow: ", "/gone has status 404", "has no #nowhere", "missing is not defined"} {
		if !strings.Contains(flaws, want) {
			r.t.Errorf("%q is not among the flaws:\n%s", want, flaws)
		}
	}
	r.do(chromedp.Navigate("data:text/html,"))
}

const rows = ".runs tbody tr"

// A search finds what the list shows, in both languages.
func searches(r reader) {
	r.open("/")
	r.counts(50, rows, "")
	r.enter("[name=q]", "load.rate=50/s")
	r.counts(2, rows, "")
	r.counts(2, rows, "load.rate=50/s")
	began := r.sees(rows+" th .dim", "")

	r.open("/")
	r.enter("[name=q]", began)
	r.sees(rows, began)
	r.counts(0, rows, "empty")

	r.open("/?verdict=not-passed")
	r.counts(0, rows, "PASS")
	r.click("#language", "")
	verdict := r.sees(rows+" .bad", "违反")
	r.enter("[name=q]", verdict)
	r.counts(1, rows, "")
	r.sees(rows, "发现：")
	r.click("#language", "English")
}

// Marks stay while the reader turns pages and filters, and the comparison says that the sides differ.
func compares(r reader) {
	r.open("/")
	r.click("[name=new]:not(:checked)", "")
	r.click("[name=new]:not(:checked)", "")
	r.follow("#older", "")
	r.sees("#elsewhere", "0 base, 2 new")
	r.click("[name=base]", "")
	r.enter("[name=q]", "load.rate=50/s")
	r.counts(1, "[name=base]:checked", "")
	r.click("[name=base]:not(:checked)", "")
	r.follow("#compare", "")
	r.sees(inFrame+".run", "2 runs against 2")
	r.sees(inFrame+".warn", "differ in load.rate (50/s against 100/s)")
	r.enter("[name=tolerance]", "20 %")
	r.sees(inFrame+".run", "tolerance 20 %")
	r.follow(".side a", "")
	r.sees(inFrame+".verdict", "PASS")

	const empty = "empty/29990101T000000Z-0000"
	r.do(chromedp.Navigate(r.site + "/compare?base=" + empty + "&new=" + empty))
	r.seesAtOnce(inFrame+"p", "was not checked, and cannot be compared")
	if errors := r.takeErrors(); len(errors) != 1 || !strings.Contains(errors[0], "400") {
		r.t.Errorf("the console should only have the status of the frame: %q", errors)
	}
}

// The way from a hunt to the picture of its violation, and back.
func followsAFinding(r reader) {
	r.open("/")
	r.follow(".bar a", "Campaigns")
	r.sees(".campaigns>li", "hunt in memkv stale-read")
	title := r.sees(".campaigns li li a", "")
	r.follow(".campaigns li li a", title)
	r.seesAtOnce(inFrame+".finding h3", title)
	r.sees(inFrame+".finding .command", "whitewater run ")
	r.follow(inFrame+".finding a", "Report")
	r.seesAtOnce(inFrame+".verdict", "VIOLATION")
	r.sees(inFrame+".op.accused", "")
	r.leave(inFrame, func() { r.click(inFrame+"a", "Porcupine's visualization") })
	r.seesAtOnce(inFrame+".accused .history-text", "op ")
	r.follow(".origin a", title)
	r.seesAtOnce(inFrame+".finding h3", title)
	r.follow(inFrame+".finding a", ".yaml")
	r.sees("body", "finding:")
}

// A matrix names its axis, and leads to its runs, which lead back.
func readsAMatrix(r reader) {
	r.open("/campaigns")
	r.follow(".campaigns a", "matrix calm")
	r.seesAtOnce(inFrame+".verdict", "4 of 4 passed")
	r.sees(inFrame+"#figures table", "load.rate")
	r.click(inFrame+"#figures .term", "")
	r.seesAtOnce(inFrame+"#tip", ": ")
	r.follow(inFrame+"#cells a", "Report")
	r.seesAtOnce(inFrame+".verdict", "PASS")
	r.follow(".origin a", "matrix calm")
	r.follow(".origin a", "4 stored runs")
	r.counts(4, rows, "")
}

// A run has its report, its files, and its course, and the language button switches the report, too.
func readsARun(r reader) {
	r.open("/?q=load.duration%3D6s")
	r.follow(rows+" th a", "")
	r.sees(inFrame+".chart canvas", "")
	r.click("#language", "")
	r.sees(inFrame+".verdict", "通过")
	r.inspect()
	r.click("#language", "English")
	r.follow(".tabs a", "Files")
	r.seesAtOnce("td a", "Download")
	r.follow("th a", "scenario.yaml")
	r.sees("pre", "name: calm")
	r.follow(".tabs a", "Course")
	r.sees("#faults tr", "took effect")
	r.sees("#throughput canvas", "")
	r.counts(0, "dt", "in the last second")
}

// The live page moves on from run to run, also if one is removed, as in a hunt.
func (s *site) watches(r reader) {
	begin := func(fault *history.Fault) *store.Run {
		run, err := store.Create(s.root, "watched", history.Meta{Nodes: []history.NodeID{"n1"}})
		if err == nil && fault != nil {
			err = run.Record([]history.Record{{Fault: fault}})
		}
		if err != nil {
			r.t.Fatal(err)
		}
		r.sees(".runhead", run.ID())
		return run
	}
	r.open("/live")
	r.sees("main", "No run is under way")
	first := begin(&history.Fault{Name: "kill", Nodes: []history.NodeID{"n1"}, Start: time.Second})
	r.sees("#faults", "– now")
	r.sees("dt", "p99 in the last second")
	r.inspect()
	if err := first.Finish(); err != nil {
		r.t.Fatal(err)
	}
	r.sees(".ended #faults", "– not healed")
	r.sees("#reason", "whitewater check "+first.ID())

	second := begin(nil)
	r.sees("#faults", "none so far")
	if err := store.Remove(second.Path()); err != nil {
		r.t.Fatal(err)
	}
	r.sees("main", "No run is under way")
	_ = second.Finish() // this closes its files, but there is no folder for its manifest
	for _, text := range r.takeErrors() {
		if !strings.Contains(text, "404") {
			r.t.Error("error in the console: ", text)
		}
	}
}

// After pruning, no page has a dead link.
func (s *site) prunes(r reader) {
	if err := os.RemoveAll(filepath.Join(s.root, "watched")); err != nil {
		r.t.Fatal(err)
	}
	s.call(r.t, 0, fmt.Sprint("prune --keep-failed=false --keep ", unchecked+1))
	clear(r.statuses)
	r.open("/campaigns")
	r.follow(".campaigns a", "matrix calm")
	r.counts(1, inFrame+"#cells a", "Report")
	r.counts(3, inFrame+"#cells s", "Report")
	r.open("/findings")
	r.counts(0, inFrame+".finding a", "Report")
	r.sees(inFrame+".finding .command", "whitewater run ")
}
