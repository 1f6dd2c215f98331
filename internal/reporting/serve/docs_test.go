package serve

import (
	"fmt"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// The manual has the current table of routes.
func TestRoutesAreListed(t *testing.T) {
	forReaders := strings.NewReplacer("{$}", "", "{scenario}", "SCENARIO", "{id}", "ID", "{file...}", "FILE", "{name}", "NAME", "{hunt}", "NAME")
	table := "| path | answer |\n|---|---|\n"
	for _, r := range new(site).routes() {
		if r.doc != "" {
			table += fmt.Sprintf("| `%s` | %s |\n", forReaders.Replace(r.pattern), r.doc)
		}
	}
	tier.UpToDate(t, "../../../docs/reference/serve.md", "routes", table+fmt.Sprintf("\nA page of the list has %d runs.\n", perPage))
}
