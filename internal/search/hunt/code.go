package hunt

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/simulation/coverage"
)

// The files of a hunt about the server's code.
const (
	profileFile   = "coverage.out"
	unreachedFile = "unreached.txt"
)

// saveCodeEvery is after how many runs these files and the corpus are saved. They are large, and only a crash of the hunt loses the runs since.
const saveCodeEvery = 100

// code is how much of the server's code the scenarios of a hunt have reached.
type code struct {
	coverage.Share
	Unreached string `json:"list"` // the file that lists the rest
}

// String describes it in a sentence.
func (c *code) String() string {
	return fmt.Sprintf("%d of %d statements have run, in %d of %d functions; the others: %s", c.Reached, c.Statements, c.Entered, c.Functions, c.Unreached)
}

// tally returns what the earlier calls of a hunt have reached.
func (s Store) tally(h *State, code *coverage.Code) (*coverage.Tally, error) {
	profile, err := os.ReadFile(filepath.Join(s.folder(h), profileFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return code.Tally(profile), nil
}

// saveCode writes the files. It returns nil if the server has no counters.
func (h *Hunt) saveCode() (*code, error) {
	if h.tally == nil {
		return nil, nil
	}
	folder := h.opts.Store.folder(h.state)
	share, list := h.tally.Unreached()
	code := &code{share, filepath.Join(folder, unreachedFile)}
	return code, errors.Join(campaign.Save(code.Unreached, list), campaign.Save(filepath.Join(folder, profileFile), h.tally.Profile()))
}
