package serve

import (
	"bytes"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/reporting/listing"
	"github.com/whitewater-kv/whitewater/store"
)

// campaignsPage lists the hunts with their findings, the matrices, and the comparisons.
type campaignsPage struct {
	Campaigns  []campaign
	HasHunts   bool
	Unreadable error
	Root       string
	Commands   []string // that create a campaign of each kind
}

func (s *site) campaigns(w http.ResponseWriter, _ *http.Request) error {
	c, err := s.contents()
	if err != nil {
		return err
	}
	p := campaignsPage{Campaigns: c.campaigns, Unreadable: c.unreadable, Root: s.directory.Root}
	p.Commands = []string{s.command("hunt"), s.command("matrix run --axis target.nodes=3,5"), s.command("bench --base main")}
	for _, e := range c.campaigns {
		p.HasHunts = p.HasHunts || e.Kind == listing.Hunt
	}
	return s.show(w, http.StatusOK, "campaigns", frame{Title: "Campaigns", Tab: "campaigns", Page: p})
}

// resultPage is what stands around the page that a campaign has written.
type resultPage struct {
	Title    string
	Inner    string    // the address of that page
	Campaign *campaign // nil = the page is about all hunts
}

func (s *site) showResult(w http.ResponseWriter, p resultPage) error {
	return s.show(w, http.StatusOK, "result", frame{Title: p.Title, Tab: "campaigns", Full: true, Page: p})
}

func (s *site) findings(w http.ResponseWriter, r *http.Request) error {
	inner := url.URL{Path: "/findings/page", Fragment: r.URL.Query().Get("at")}
	return s.showResult(w, resultPage{Title: "Findings of all hunts", Inner: inner.String()})
}

// findingsPage writes the page anew. The stored one lacks a running hunt's latest state, and hunts that were copied into the directory.
func (s *site) findingsPage(w http.ResponseWriter, _ *http.Request) error {
	var page bytes.Buffer
	if err := s.directory.Hunts().WritePage(&page); err != nil {
		return err
	}
	sendFramed(w, listing.Relink(page.Bytes(), s.relink))
	return nil
}

// huntFile sends a file from the folder of a hunt.
func (s *site) huntFile(w http.ResponseWriter, r *http.Request) error {
	name := path.Join(r.PathValue("hunt"), r.PathValue("file"))
	missing := notFound("there is no file " + path.Join(store.HuntsFolder, name))
	files, err := os.OpenRoot(s.directory.Hunts().Folder())
	if err != nil {
		return missing
	}
	defer files.Close()
	return sendFile(w, r, files, name, missing)
}

func (s *site) matrix(w http.ResponseWriter, r *http.Request) error {
	e, err := s.findCampaign(listing.Matrix, r.PathValue("name"))
	if err != nil {
		return err
	}
	return s.showResult(w, resultPage{Title: e.Title, Inner: e.URL + "/page", Campaign: e})
}

func (s *site) matrixPage(w http.ResponseWriter, r *http.Request) error {
	e, err := s.findCampaign(listing.Matrix, r.PathValue("name"))
	if err != nil {
		return err
	}
	root, err := os.OpenRoot(s.directory.Root)
	if err != nil {
		return err
	}
	defer root.Close()
	page, err := fs.ReadFile(root.FS(), e.Name+".html")
	if err != nil {
		return err
	}
	sendFramed(w, listing.Relink(page, s.relink))
	return nil
}

func (s *site) storedComparison(w http.ResponseWriter, _ *http.Request, f *found) error {
	e, err := s.findCampaign(listing.Comparison, path.Join(f.scenario, f.id))
	if err != nil {
		return err
	}
	return s.showResult(w, resultPage{Title: e.Title, Inner: address(f.scenario, f.id, "raw", listing.ComparisonFile), Campaign: e})
}

func (s *site) findCampaign(kind, name string) (*campaign, error) {
	c, err := s.contents()
	if err != nil {
		return nil, err
	}
	if e := c.campaign(kind + "/" + name); e != nil {
		return e, nil
	}
	return nil, notFound("there is no " + kind + " " + name)
}

// relink makes a link of a page from the directory's root work in a frame of this site.
func (s *site) relink(l *listing.Link) {
	scenario, id := split(l.Run)
	switch {
	case l.File == "": // a frame may not show another site
		l.Target = "_blank"
	case l.Run == "":
		l.Href, l.Target = "/"+strings.TrimPrefix(l.Href, "./"), "_top"
	case listing.StampOf(s.directory.Root, filepath.FromSlash(l.Run)) == listing.Stamp{}:
		l.Href = ""
	case l.File == reportFile:
		l.Href, l.Target = address(scenario, id), "_top"
	default:
		l.Href, l.Target = address(scenario, id, "raw", l.File), "_top"
	}
}
