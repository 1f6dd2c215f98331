package arch

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

var (
	link      = regexp.MustCompile(`\]\(([^):]+)\)`)
	mention   = regexp.MustCompile(`docs/((guides|reference)/[a-z-]+|(maintainers/)?[A-Z]+)\.md(#[a-z0-9-]+)?`)
	heading   = regexp.MustCompile(`(?m)^#+ (.*)$`)
	notInSlug = regexp.MustCompile(`[^a-z0-9 _-]`)
)

// Every link between pages, and every page that the program names, leads somewhere. The index of the manual leads to every page.
func TestLinks(t *testing.T) {
	tree := os.DirFS("../../..")
	const index = "docs/README.md"
	linked := map[string]bool{index: true}
	err := fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (entry.Name() == ".git" || entry.Name() == "runs"):
			return fs.SkipDir
		case !strings.Contains(" .md .go .yaml .gohtml .sh ", " "+path.Ext(name)+" "):
			return nil
		}
		text, err := fs.ReadFile(tree, name)
		targets := mention.FindAllString(string(text), -1)
		if path.Ext(name) == ".md" {
			for _, m := range link.FindAllStringSubmatch(string(text), -1) {
				if strings.HasPrefix(m[1], "#") {
					m[1] = path.Base(name) + m[1]
				}
				targets = append(targets, path.Join(path.Dir(name), m[1]))
			}
		}
		for _, target := range targets {
			linked[target] = linked[target] || name == index
			if !exists(tree, target) {
				t.Errorf("%s: there is no %s", name, target)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	pages, _ := fs.Glob(tree, "docs/*.md") // the pattern is right
	for _, page := range pages {
		if !linked[page] {
			t.Errorf("%s has no link to %s", index, page)
		}
	}
}

// No user has to open a Go file. Only the page about extending Whitewater may link to one, as an example.
func TestNoLinksToGoFiles(t *testing.T) {
	tree := os.DirFS("../../..")
	for _, pattern := range []string{"README.md", "docs/*.md", "docs/guides/*.md", "docs/reference/*.md", "examples/*/README.md"} {
		pages, _ := fs.Glob(tree, pattern) // the patterns are right
		if len(pages) == 0 {
			t.Errorf("no page matches %s", pattern)
		}
		for _, page := range pages {
			for _, m := range link.FindAllStringSubmatch(contents(t, tree, page), -1) {
				file, _, _ := strings.Cut(m[1], "#")
				isExample := page == "docs/EXTENDING.md" && path.Base(file) != "doc.go"
				if path.Ext(file) == ".go" && !isExample {
					t.Errorf("%s links to %s; say in the manual what users need from it", page, file)
				}
			}
		}
	}
}

// exists reports whether there is a file, and the heading in it that follows "#".
func exists(tree fs.FS, target string) bool {
	name, anchor, _ := strings.Cut(target, "#")
	if _, err := fs.Stat(tree, name); err != nil || anchor == "" {
		return err == nil
	}
	text, _ := fs.ReadFile(tree, name) // without it, there are no headings
	for _, m := range heading.FindAllStringSubmatch(string(text), -1) {
		if strings.ReplaceAll(notInSlug.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-") == anchor {
			return true
		}
	}
	return false
}
