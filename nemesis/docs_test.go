package nemesis_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/tier"
	"github.com/whitewater-kv/whitewater/nemesis"
)

const (
	page  = "../docs/FAULTS.md"
	begin = "<!-- catalogue: generated, see nemesis/docs_test.go -->\n"
	end   = "<!-- end of catalogue -->\n"
)

// docs/FAULTS.md has the current catalogue.
func TestDocsFollowTheCatalogue(t *testing.T) {
	data, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	head, rest, ok1 := strings.Cut(string(data), begin)
	got, tail, ok2 := strings.Cut(rest, end)
	if !ok1 || !ok2 {
		t.Fatalf("%s has no place for the catalogue", page)
	}
	want := catalogue()
	if got == want {
		return
	}
	if !tier.Updating() {
		t.Fatalf("%s is behind the catalogue; run WHITEWATER_UPDATE=1 go test ./nemesis", page)
	}
	if err := os.WriteFile(page, []byte(head+begin+want+end+tail), 0o644); err != nil {
		t.Fatal(err)
	}
}

func catalogue() string {
	var b strings.Builder
	b.WriteString("| fault | default target | [effects](#what-a-fault-does) | what the cluster must offer | evidence that it took effect |\n|---|---|---|---|---|\n")
	for _, f := range nemesis.All {
		var levers []string
		for _, l := range f.Levers {
			levers = append(levers, string(l))
		}
		nodes := ""
		if f.Least > 1 {
			nodes = fmt.Sprintf("; %d nodes", f.Least)
		}
		fmt.Fprintf(&b, "| [`%s`](#%[1]s) | %s | %s | %s%s | %s |\n", f.Name, byShape(f, func(shape string) string { return string(f.Target(shape)) }),
			byShape(f, func(shape string) string { return effects(f.Effects(shape)) }), strings.Join(levers, ", "), nodes, f.Proof)
	}
	b.WriteString("\n")
	for _, f := range nemesis.All {
		fmt.Fprintf(&b, "### %s\n\n%s\n\n", f.Name, withShapesListed(f.Doc))
		if len(f.Shapes) > 0 {
			fmt.Fprintf(&b, "Shapes: `%s`.\n\n", strings.Join(f.Shapes, "`, `"))
		}
		if f.Limits != "" {
			fmt.Fprintf(&b, "*Limits:* %s.\n\n", f.Limits)
		}
	}
	b.WriteString("## What a fault does\n\nEach fault declares its *effects*. Checks use them to decide what a correct store may do during the fault.\n\n")
	b.WriteString("| effect | what happens to the targets | what it means for the checks |\n|---|---|---|\n")
	for _, e := range history.Effects {
		fmt.Fprintf(&b, "| `%s` | %s | %s |\n", e.Effect, e.Doc, e.Judged)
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

// byShape returns the value of the default shape, then those of shapes with another value.
func byShape(f nemesis.Fault, of func(shape string) string) string {
	text := of("")
	for _, shape := range f.Shapes {
		if other := of(shape); other != of("") {
			text += fmt.Sprintf("; %s: %s", shape, other)
		}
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
