package listing

import (
	"bytes"
	"errors"
	"fmt"
	"html"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/store"
)

// Link is a link from a page in the directory's root to another document.
type Link struct {
	Href string
	Run  string // SCENARIO/ID, if it leads into the folder of a run
	File string // the path in that folder, or else in the directory; "" = it leads elsewhere
	// Target is the window in which it opens; "" = that of the page.
	Target string
}

// anchor matches a link in a page that we have written. Such a page escapes all recorded text, so nothing else looks like one.
var anchor = regexp.MustCompile(`(?s)<a ([^>]*?)href="([^"#][^"]*)"([^>]*)>(.*?)</a>`)

// Relink returns a page with the links that change makes of its own. If that clears Href, the link's text is struck out.
func Relink(page []byte, change func(*Link)) []byte {
	return anchor.ReplaceAllFunc(page, func(element []byte) []byte {
		parts := anchor.FindSubmatch(element)
		before, after, text := parts[1], parts[3], parts[4]
		was := parseLink(html.UnescapeString(string(parts[2])))
		link := was
		change(&link)
		switch {
		case link == was:
			return element
		case link.Href == "":
			return struckOut(text)
		case link.Target != "":
			after = fmt.Appendf(nil, `%s target="%s"`, after, link.Target)
		}
		return fmt.Appendf(nil, `<a %shref="%s"%s>%s</a>`, before, html.EscapeString(link.Href), after, text)
	})
}

func struckOut(markup []byte) []byte {
	return fmt.Appendf(nil, `<s title="The run was removed" data-zh-title="该运行已被删除">%s</s>`, markup)
}

// replayCommand matches a command in one of our pages that needs a stored run, and captures that run's ID.
var replayCommand = regexp.MustCompile(`<code>([^<]* replay ([^ <]+)[^<]*)</code>`)

// strikeReplays strikes out the commands that replay the runs with some IDs.
func strikeReplays(page []byte, ids map[string]bool) []byte {
	return replayCommand.ReplaceAllFunc(page, func(element []byte) []byte {
		parts := replayCommand.FindSubmatch(element)
		if !ids[string(parts[2])] {
			return element
		}
		return struckOut(parts[1])
	})
}

func parseLink(href string) Link {
	link := Link{Href: href}
	address, err := url.Parse(href)
	if err != nil || address.IsAbs() || !filepath.IsLocal(address.Path) {
		return link
	}
	link.File = address.Path
	if parts := strings.SplitN(link.File, "/", 3); len(parts) == 3 && parts[0] != store.HuntsFolder && store.IsID(parts[1]) {
		link.Run, link.File = parts[0]+"/"+parts[1], parts[2]
	}
	return link
}

// linkedRuns returns the runs that a page links to, as SCENARIO/ID.
func linkedRuns(page []byte) (refs []string) {
	Relink(page, func(link *Link) {
		if link.Run != "" {
			refs = append(refs, link.Run)
		}
	})
	slices.Sort(refs)
	return slices.Compact(refs)
}

// Prune is store.Prune, and also strikes out the removed runs' links and commands in the pages of matrices and findings.
func (d *Directory) Prune(keep store.Keep, now time.Time) ([]store.Entry, error) {
	removed, err := store.Prune(d.Root, keep, now)
	gone, goneIDs := map[string]bool{}, map[string]bool{}
	for _, e := range removed {
		gone[Run{Entry: e}.Ref()], goneIDs[e.ID] = true, true
	}
	hunts := d.Hunts()
	for _, file := range append(matrixPages(d.Root), hunts.Page()) {
		page := readRegular(file)
		unlinked := Relink(strikeReplays(page, goneIDs), func(link *Link) {
			if gone[link.Run] {
				link.Href = ""
			}
		})
		if bytes.Equal(page, unlinked) {
			continue
		}
		// The findings need other commands, too. If the hunts can't be read, their page only loses its links.
		rewritten := file == hunts.Page() && hunts.HasHunts() && hunts.UpdatePage() == nil
		if !rewritten {
			err = errors.Join(err, campaign.Save(file, unlinked))
		}
	}
	return removed, err
}
