package nemesis_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// The pages about faults and their effects have the current catalogue.
func TestDocsFollowTheCatalogue(t *testing.T) {
	tier.UpToDate(t, "../docs/reference/faults.md", "catalogue", catalogue())
	tier.UpToDate(t, "../docs/maintainers/EFFECTS.md", "catalogue", effectTables())
}

func catalogue() string {
	var b strings.Builder
	b.WriteString("| fault | default target | what the cluster must offer |\n|---|---|---|\n")
	b.WriteString(faultRows("", func(f nemesis.Fault) string {
		var levers []string
		for _, l := range f.Levers {
			levers = append(levers, string(l))
		}
		nodes := ""
		if f.Least > 1 {
			nodes = fmt.Sprintf("; %d nodes", f.Least)
		}
		targets := byShape(f, func(shape string) string { return string(f.Target(shape)) })
		return targets + " | " + strings.Join(levers, ", ") + nodes
	}))
	b.WriteString("\n")
	for _, f := range nemesis.All {
		doc := withShapesListed(f.Doc)
		fmt.Fprintf(&b, "## %s\n\n%s\n\n", f.Name, doc)
		if len(f.Shapes) > 0 && !listsAll(doc, f.Shapes) {
			fmt.Fprintf(&b, "Shapes: `%s`.\n\n", strings.Join(f.Shapes, "`, `"))
		}
		if f.Limits != "" {
			fmt.Fprintf(&b, "*Limits:* %s.\n\n", f.Limits)
		}
	}
	return b.String()
}

// faultRows returns the rows of a table that begin with links to the faults' sections on a page. Faults with the same cells share a row.
func faultRows(page string, cellsOf func(nemesis.Fault) string) (rows string) {
	var order []string
	links := map[string][]string{}
	for _, f := range nemesis.All {
		cells := cellsOf(f)
		if links[cells] == nil {
			order = append(order, cells)
		}
		links[cells] = append(links[cells], fmt.Sprintf("[`%s`](%s#%[1]s)", f.Name, page))
	}
	for _, cells := range order {
		rows += fmt.Sprintf("| %s | %s |\n", strings.Join(links[cells], ", "), cells)
	}
	return rows
}

// listsAll reports whether the list in a description has all shapes, and begins with the default one.
func listsAll(doc string, shapes []string) bool {
	isMissing := func(shape string) bool { return !strings.Contains(doc, "\n- `"+shape+"`") }
	return strings.Contains(doc, "\n\n- `"+shapes[0]+"`") && !slices.ContainsFunc(shapes, isMissing)
}

func effectTables() string {
	var b strings.Builder
	b.WriteString("| fault | effects | evidence that it took effect |\n|---|---|---|\n")
	b.WriteString(faultRows("../reference/faults.md", func(f nemesis.Fault) string {
		return byShape(f, func(shape string) string { return effects(f.Effects(shape)) }) + " | " + f.Proof
	}))
	b.WriteString("\n## Effects\n\n| effect | what happens to the targets | what it means for the checks |\n|---|---|---|\n")
	for _, e := range history.Effects {
		judged := strings.ReplaceAll(e.Judged, "](", "](../") // its links start from the directory docs
		fmt.Fprintf(&b, "| `%s` | %s | %s |\n", e.Effect, e.Doc, judged)
	}
	return b.String()
}

// shapeSentence matches the beginning of a sentence that describes shapes, such as ". slow: ".
var shapeSentence = regexp.MustCompile(`\. ([a-z*][a-z-]*(?:, [a-z-]+)*): `)

// withShapesListed turns the sentences about shapes, with which a fault's description ends, into a list.
func withShapesListed(doc string) string {
	listed := shapeSentence.ReplaceAllStringFunc(doc, func(start string) string {
		return ".\n- `" + strings.ReplaceAll(strings.Trim(start, ".: "), ", ", "`, `") + "`: "
	})
	return strings.Replace(listed, "\n", "\n\n", 1)
}

// byShape returns the value of the default shape, then each other value with the shapes that have it.
func byShape(f nemesis.Fault, of func(shape string) string) string {
	text := of("")
	listed := map[string]bool{text: true}
	for _, shape := range f.Shapes {
		value := of(shape)
		if listed[value] {
			continue
		}
		listed[value] = true
		alike := slices.DeleteFunc(slices.Clone(f.Shapes), func(other string) bool { return of(other) != value })
		text += fmt.Sprintf("; %s: %s", strings.Join(alike, ", "), value)
	}
	return text
}

func effects(list []history.Effect) string {
	var words []string
	for _, e := range list {
		words = append(words, string(e))
	}
	return strings.Join(words, ", ")
}

// Every fault has all required fields.
func TestCatalogueIsComplete(t *testing.T) {
	for _, f := range nemesis.All {
		for what, missing := range map[string]bool{
			"a name": f.Name == "", "a doc": f.Doc == "", "a proof": f.Proof == "", "levers": len(f.Levers) == 0,
			"a least number of nodes": f.Least < 1, "Inject": f.Inject == nil, "Verify": f.Verify == nil,
			"a target": f.Target == nil, "effects": f.Effects == nil,
		} {
			if missing {
				t.Errorf("%q has no %s", f.Name, strings.TrimPrefix(what, "a "))
			}
		}
		if found, err := nemesis.Find(f.Name); err != nil || found.Doc != f.Doc {
			t.Errorf("Find(%q): %v", f.Name, err)
		}
	}
}
