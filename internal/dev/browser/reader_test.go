package browser

import (
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
)

// browser is Chromium with one tab, which all tests share.
type browser struct {
	tab func() context.Context

	mu       sync.Mutex
	errors   []string       // that the console has shown since takeErrors
	statuses map[string]int // of the links that were tried
}

func launch(t *testing.T, program string) *browser {
	options := append(slices.Clone(chromedp.DefaultExecAllocatorOptions[:]), chromedp.ExecPath(program), chromedp.DisableGPU,
		chromedp.Flag("no-sandbox", os.Getuid() == 0), // Chromium refuses to start its sandbox as root
		chromedp.Flag("disable-background-networking", true), chromedp.Flag("disable-component-update", true),
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"), chromedp.Flag("no-proxy-server", true), chromedp.Flag("accept-lang", "en"),
		// Frames stay in the process of their page, where the driver can reach them and hears their console.
		chromedp.Flag("disable-site-isolation-trials", true), chromedp.Flag("disable-features", "Translate,IsolateSandboxedIframes,BackForwardCache"))
	allocator, stop := chromedp.NewExecAllocator(context.WithoutCancel(t.Context()), options...)
	tab, closeTab := chromedp.NewContext(allocator)
	b := &browser{tab: func() context.Context { return tab }, statuses: map[string]int{}}
	var listening sync.WaitGroup
	t.Cleanup(func() {
		closeTab()
		stop()
		listening.Wait()
	})
	if err := chromedp.Do(tab); err != nil {
		t.Fatal("start Chromium: ", err)
	}
	messages := chromedp.Console(tab)
	listening.Go(func() {
		for m, err := range messages {
			if err == nil && (m.Type == chromedp.ConsoleError || m.IsException()) {
				b.mu.Lock()
				b.errors = append(b.errors, m.Text+" "+m.URL)
				b.mu.Unlock()
			}
		}
	})
	return b
}

func (b *browser) takeErrors() (errors []string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	errors, b.errors = b.errors, nil
	return errors
}

// reader is a person in front of the browser. Every page that they reach is inspected. A selector that begins with inFrame is for the
// page in the frame.
type reader struct {
	*browser
	t    *testing.T
	site string // its address
}

const inFrame = "frame: "

// waitLimit only ends a test that has failed, so it is long enough for any machine.
const waitLimit = time.Minute

//go:embed testdata/reader.js
var script string

// ask calls a function of the script with a selector and a text, in the document that the selector is for.
func ask[T any](r reader, function, selector, text string) (answer T, err error) {
	tree, err := chromedp.Call(r.tab(), page.GetFrameTree, cdp.Empty{})
	if err != nil {
		return answer, err
	}
	frame := tree.FrameTree
	selector, framed := strings.CutPrefix(selector, inFrame)
	if framed && len(frame.ChildFrames) == 0 {
		return answer, fmt.Errorf("%s has no frame", frame.Frame.URL)
	}
	if framed {
		frame = frame.ChildFrames[0]
	}
	world, err := chromedp.Call(r.tab(), page.CreateIsolatedWorld, page.CreateIsolatedWorldParams{FrameID: frame.Frame.ID, WorldName: "reader"})
	if err != nil {
		return answer, err
	}
	arguments, err := json.Marshal([]string{selector, text})
	if err != nil {
		return answer, err
	}
	inWorld := func(p *runtime.EvaluateParams) { p.ContextID = world.ExecutionContextID }
	return chromedp.Run(r.tab(), chromedp.Evaluate[T](fmt.Sprintf("(%s).%s(...%s)", script, function, arguments), inWorld, chromedp.EvalAwaitPromise))
}

// await asks until the function no longer throws, because a page may still be loading.
func await[T any](r reader, function, selector, text string) T {
	r.t.Helper()
	for began := time.Now(); ; time.Sleep(50 * time.Millisecond) {
		answer, err := ask[T](r, function, selector, text)
		if err == nil {
			return answer
		}
		if time.Since(began) > waitLimit {
			r.t.Fatalf("%s(%q, %q): %v", function, selector, text, err)
		}
	}
}

func (r reader) do(steps ...chromedp.Action[chromedp.Void]) {
	r.t.Helper()
	if err := chromedp.Do(r.tab(), steps...); err != nil {
		r.t.Fatal(err)
	}
}

func (r reader) open(path string) {
	r.t.Helper()
	r.do(chromedp.Navigate(r.site + path))
	r.inspect()
}

// sees waits for a visible element that contains a text, and returns all of its text.
func (r reader) sees(selector, text string) string {
	r.t.Helper()
	return await[string](r, "text", selector, text)
}

// seesAtOnce expects that such an element is in the window without scrolling.
func (r reader) seesAtOnce(selector, text string) {
	r.t.Helper()
	await[bool](r, "inWindow", selector, text)
}

// counts expects a number of visible elements that contain a text.
func (r reader) counts(want int, selector, text string) {
	r.t.Helper()
	if got := await[int](r, "count", selector, text); got != want {
		r.t.Errorf("%d elements %q have %q, want %d", got, selector, text, want)
	}
}

// click scrolls to an element and clicks it with the mouse, so it fails if something covers the element.
func (r reader) click(selector, text string) {
	r.t.Helper()
	type point struct{ X, Y float64 }
	at := await[point](r, "aim", selector, text)
	if strings.HasPrefix(selector, inFrame) {
		corner := await[point](r, "corner", "iframe", "")
		at.X, at.Y = at.X+corner.X, at.Y+corner.Y
	}
	r.do(chromedp.MouseClickXY(at.X, at.Y))
}

// follow clicks an element that replaces the page.
func (r reader) follow(selector, text string) {
	r.t.Helper()
	r.leave("", func() { r.click(selector, text) })
}

// leave does something that replaces the page, or only its frame, and waits for the new one.
func (r reader) leave(scope string, act func()) {
	r.t.Helper()
	await[bool](r, "markAsOld", scope, "")
	act()
	await[bool](r, "isNew", scope, "")
	r.inspect()
}

// enter types a text into an empty field, and presses Enter.
func (r reader) enter(selector, text string) {
	r.t.Helper()
	r.click(selector, "")
	r.leave("", func() { r.do(chromedp.KeyEvent(text + "\r")) })
}

// inspect fails the test if the page has any of the flaws that no page may have.
func (r reader) inspect() {
	r.t.Helper()
	for _, flaw := range r.flaws() {
		r.t.Error(flaw)
	}
}

// flaws returns what sticks out of the window, the dead links, and the errors in the console.
func (r reader) flaws() (all []string) {
	r.t.Helper()
	scopes := []string{""}
	if await[int](r, "count", "iframe", "") > 0 {
		scopes = append(scopes, inFrame)
	}
	for _, scope := range scopes {
		found := await[struct{ Flaws, Links []string }](r, "inspect", scope, "")
		all = append(all, found.Flaws...)
		for _, link := range found.Links {
			if strings.HasPrefix(link, r.site+"/") && r.status(link) != http.StatusOK {
				all = append(all, fmt.Sprintf("dead link: %s has status %d", link, r.status(link)))
			}
		}
	}
	for _, text := range r.takeErrors() {
		all = append(all, "error in the console: "+text)
	}
	return all
}

func (r reader) status(link string) int {
	if r.statuses[link] == 0 {
		response, err := http.Head(link)
		if err != nil {
			r.t.Fatal(err)
		}
		response.Body.Close()
		r.statuses[link] = response.StatusCode
	}
	return r.statuses[link]
}
