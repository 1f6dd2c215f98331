package arch

import (
	"fmt"
	"slices"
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

// The diagram has the layers that TestTree enforces. WHITEWATER_UPDATE=1 rewrites it.
func TestDiagramOfLayers(t *testing.T) {
	const width, margin = 160, 15
	var diagram strings.Builder
	for _, l := range layers {
		line := fmt.Sprintf("%-*s", margin, l.name)
		for _, word := range strings.Fields(describeParts(l)) {
			if len(line)+len(word) >= width {
				diagram.WriteString(line + "\n")
				line = strings.Repeat(" ", margin)
			}
			line += " " + word
		}
		diagram.WriteString(line + "\n")
	}
	tier.UpToDate(t, "../../../docs/maintainers/ARCHITECTURE.md", "layers", "```\n"+diagram.String()+"```\n")
}

// describeParts returns a list such as "cluster nemesis internal/{seed text}".
func describeParts(l layer) string {
	var words, internal []string
	for _, p := range l.parts {
		if name, ok := strings.CutPrefix(p.dir, "internal/"); ok {
			internal = append(internal, name)
		} else {
			words = append(words, p.dir)
		}
	}
	slices.Sort(internal)
	switch {
	case len(internal) == 1:
		words = append(words, "internal/"+internal[0])
	case len(internal) > 1:
		words = append(words, "internal/{"+strings.Join(internal, " ")+"}")
	}
	return strings.Join(words, " ")
}
