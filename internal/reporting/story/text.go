package story

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/jsonfile"
)

// File is the file of a simulated run that has a Story for each of its symptoms, as a list in JSON.
const File = "story.json"

// Read returns the steps that are stored for a symptom in the directory of a run, or nil if there are none.
func Read(dir, symptom string) ([]Step, error) {
	path := filepath.Join(dir, File)
	var all []Story
	if err := jsonfile.Read(path, &all); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	for _, s := range all {
		if s.Symptom == symptom {
			return s.Steps, nil
		}
	}
	return nil, nil
}

// When writes a time that counts from the start of the load.
func When(at time.Duration) string { return history.Seconds(at) + " s" }

// Text returns the step's sentences, without its quote.
func (s Step) Text() string { return strings.Join(append([]string{s.Says}, s.Notes...), " ") }

// Markdown returns the steps as a numbered list.
func Markdown(steps []Step) string {
	var b strings.Builder
	for i, s := range steps {
		fmt.Fprintf(&b, "%d. **%s** %s", i+1, When(s.At), escape.Markdown(s.Text()))
		if s.Quote != "" {
			b.WriteString(" " + escape.Code(s.Quote))
		}
		b.WriteByte('\n')
	}
	return b.String()
}
