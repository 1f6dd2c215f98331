package scenarios

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/stores/compose"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
)

// scenarioReference returns the table of fields for docs/reference/scenario-files.md.
func scenarioReference(names Names) string { return referenceTable("", table(Default(), names)) }

const fieldsHeader = "| field | value | meaning |\n|---|---|---|\n"

func referenceTable(prefix string, o object) string {
	var b strings.Builder
	b.WriteString(fieldsHeader)
	reference(&b, prefix, o)
	return b.String()
}

func reference(b *strings.Builder, prefix string, o object) {
	for _, f := range o {
		if inner, ok := f.value.(object); ok {
			fmt.Fprintf(b, "| **`%s%s`** | | %s |\n", prefix, f.name, f.doc)
			reference(b, prefix+f.name+".", inner)
			continue
		}
		fmt.Fprintf(b, "| `%s%s` | %s | %s |\n", prefix, f.name, formAndDefault(f.value), f.doc)
		if long, ok := f.value.(interface{ longForm() object }); ok {
			reference(b, prefix+f.name+".", long.longForm())
		}
		if list, ok := f.value.(interface{ row() object }); ok {
			reference(b, prefix+f.name+"[].", list.row())
		}
	}
}

// formAndDefault returns the form of a field's value, with its default unless that is empty, 0, false, or the only possible value.
func formAndDefault(v value) string {
	n := v.write()
	if n == nil || n.Value == "" && len(n.Content) == 0 || slices.Contains([]string{"0", "0s", "false", v.form()}, n.Value) {
		return v.form()
	}
	return fmt.Sprintf("%s; default: `%s`", v.form(), oneLine(n))
}

// hostsReference returns the table of fields of hosts files for docs/HOSTS.md.
func hostsReference() string {
	return referenceTable("hosts[].", append(single(new(cluster.Host)), common(new(cluster.Host))...))
}

// targetReference returns two tables for docs/reference/target-files.md, with an empty line between them: the fields of target files, and
// their placeholders.
func targetReference() string {
	var b strings.Builder
	b.WriteString(referenceTable("", storeTable(newStore(), new(Version), Names{})))
	b.WriteString("\n| placeholder | value |\n|---|---|\n")
	for _, p := range slices.Concat(target.Placeholders, target.PeerPlaceholders) {
		fmt.Fprintf(&b, "| `{%s}` | %s |\n", p.Name, p.Doc)
	}
	return b.String()
}

// longForm returns the fields that may take the place of the file's path.
func (v composeOf) longForm() object { return v.fields(&compose.Request{}) }
