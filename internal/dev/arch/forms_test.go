package arch

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// One engine serves scenarios, storms, request lists, and test programs. Only the code that makes or reduces them may tell them apart.
func TestOnlyGeneratorsAndPassesAskForTheFormOfATestCase(t *testing.T) {
	const engine = "../../../harness/campaign"
	question := regexp.MustCompile(`HasStorm\(|Load\.Program\b|Load\.Requests\b`)
	allowed := []string{"generate", "reduce", "answers"} // the last one compares the answers to programs
	err := filepath.WalkDir(engine, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains(allowed, entry.Name()):
			return filepath.SkipDir
		case !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go"):
			return nil
		}
		source, err := os.ReadFile(path)
		if found := question.Find(source); found != nil {
			t.Errorf("%s uses %s; ask reduce.Case instead", path, found)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
