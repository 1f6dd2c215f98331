package realbugs

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Edit replaces a piece of text in a file of a library or a store.
type Edit struct {
	File        string `yaml:"file"`   // relative to the module's root
	Anchor      string `yaml:"anchor"` // must occur exactly once; "" = the file is new
	Replacement string `yaml:"replacement"`
}

// Apply applies edits to the module in a directory, in their order.
func Apply(edits []Edit, module string) error {
	for _, edit := range edits {
		if err := edit.apply(module); err != nil {
			return err
		}
	}
	return nil
}

// apply edits the module in a directory. It fails unless the anchor is unique, because another version of the library could otherwise lose
// its bug unnoticed.
func (e Edit) apply(module string) error {
	path := filepath.Join(module, e.File)
	if e.Anchor == "" {
		if exists(path) {
			return fmt.Errorf("create %s: the file exists, so the edit needs an anchor", e.File)
		}
		return os.WriteFile(path, []byte(e.Replacement), 0o644)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if count := strings.Count(string(text), e.Anchor); count != 1 {
		return fmt.Errorf("edit %s: the anchor %q occurs %d times, but must occur once", e.File, e.Anchor, count)
	}
	return os.WriteFile(path, []byte(strings.Replace(string(text), e.Anchor, e.Replacement, 1)), 0o644)
}
