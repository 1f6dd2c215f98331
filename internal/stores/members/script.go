package members

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/text/escape"
)

// Script returns a shell script that starts the member in the same way.
func (m *Member) Script() string {
	var text strings.Builder
	fmt.Fprintf(&text, "cd %s\n", filepath.Join(m.Machine.Describe().Folder, m.Name))
	for _, variable := range m.Env {
		fmt.Fprintf(&text, "%s \\\n", quote(variable))
	}
	fmt.Fprintf(&text, "%s", quote(m.Path))
	for _, arg := range m.Args {
		fmt.Fprintf(&text, " \\\n  %s", quote(arg))
	}
	return text.String() + "\n"
}

// quote returns text as one shell word. The name of a variable stays outside the quotes.
func quote(text string) string {
	if name, value, _ := strings.Cut(text, "="); value != "" {
		return escape.Shell(name) + "=" + escape.Shell(value)
	}
	return escape.Shell(text)
}
