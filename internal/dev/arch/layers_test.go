package arch

import (
	"fmt"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

func TestNoPartListsAHigherLayer(t *testing.T) {
	for dir, imports := range mayImport {
		for _, imported := range imports {
			if depth(imported) < depth(dir) {
				t.Errorf("%s lists %s, which is neither in its layer nor in a lower one", dir, imported)
			}
		}
	}
}

// The diagram of the layers is the table that TestTree enforces. WHITEWATER_UPDATE=1 rewrites it.
func TestDiagramOfLayers(t *testing.T) {
	const width, margin = 160, 44
	var diagram strings.Builder
	for _, l := range layers {
		name := l.name
		for _, p := range l.parts {
			line := fmt.Sprintf("%-15s %-*s", name, margin-16, p.dir)
			for _, word := range strings.Fields(describeImports(p)) {
				if len(line)+len(word) >= width {
					diagram.WriteString(line + "\n")
					line = strings.Repeat(" ", margin)
				}
				line += " " + word
			}
			diagram.WriteString(strings.TrimRight(line, " ") + "\n")
			name = ""
		}
	}
	tier.UpToDate(t, "../../../docs/maintainers/ARCHITECTURE.md", "layers", "```\n"+diagram.String()+"```\n")
}

// describeImports returns a list such as "cluster+ nemesis internal/{seed text}".
func describeImports(p part) string {
	var words, internal []string
	if p.extends != "" {
		words = append(words, p.extends+"+")
	}
	for _, dir := range strings.Fields(p.imports) {
		if name, ok := strings.CutPrefix(dir, "internal/"); ok {
			internal = append(internal, name)
		} else {
			words = append(words, dir)
		}
	}
	switch {
	case len(internal) == 1:
		words = append(words, "internal/"+internal[0])
	case len(internal) > 1:
		words = append(words, "internal/{"+strings.Join(internal, " ")+"}")
	}
	return strings.Join(words, " ")
}
