package store

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode"

	"github.com/klauspost/compress/zstd"

	"github.com/whitewater-kv/whitewater/history"
)

// The files that the store itself writes into a run's folder.
const (
	HistoryFile  = "history.jsonl.zst"
	faultsFile   = "faults.jsonl"
	eventsFile   = "events.jsonl"
	OwnedFile    = "owned.json"
	ManifestFile = "MANIFEST"
	VerdictFile  = "verdict.json" // written by reports; the store reads its verdict and exit code
)

// Run is one run's folder, or a bare history file. Its methods may be called by any goroutine.
type Run struct {
	// Reading is told how many bytes of a long history's lines Stream has read; nil = not needed.
	Reading func(bytes, of int64)

	path string
	id   string
	bare string // the file, if the run is nothing else

	hashed atomic.Pointer[hashed] // of the history

	mu      sync.Mutex
	encoder *zstd.Encoder
	journal *os.File // open, and locked, while the run is being written; nil otherwise
	reserve *os.File // see FreeReserve; nil = there is none
	whole   int64    // bytes of the journal that are whole frames
	worked  bool     // an operation was recorded
	lines   []byte   // of the next frame
	notes   history.Notes
	// What a full disk kept out of the journal (frames), and out of what people read beside it (lines).
	unsaved, faults, events []byte
	dropped                 int // records that came after too much was unsaved
}

// Create makes the folder of a new run, root/scenario/ID, which only its owner may enter, with its history begun, and points the
// links named current at it. The ID is the epoch of meta (the present if zero) with a random tail.
func Create(root, scenario string, meta history.Meta) (*Run, error) {
	began := meta.Epoch
	if began.IsZero() {
		began = time.Now()
	}
	parent := filepath.Join(root, folderName(scenario))
	if err := os.MkdirAll(parent, 0o755); err != nil {
		return nil, fmt.Errorf("create a run in %s: %w; choose another directory with --store", root, err)
	}
	r, err := makeFolder(parent, began)
	if err != nil {
		return nil, fmt.Errorf("create a run in %s: %w; choose another directory with --store", parent, err)
	}
	meta.Run = r.id
	if err := r.begin(root, meta); err != nil {
		return nil, errors.Join(fmt.Errorf("create run %s: %w", r.path, err), r.close())
	}
	return r, nil
}

// idForm is what a run's ID looks like.
var idForm = regexp.MustCompile(`^\d{8}T\d{6}Z-[0-9a-f]{4}$`)

const idTime = "20060102T150405Z"

func makeFolder(parent string, began time.Time) (*Run, error) {
	for range 100 { // runs that began in the same second and drew the same tail
		tail := make([]byte, 2)
		rand.Read(tail) // it never fails
		id := began.UTC().Format(idTime) + "-" + hex.EncodeToString(tail)
		path := filepath.Join(parent, id)
		switch err := os.Mkdir(path, 0o700); {
		case err == nil:
			return &Run{path: path, id: id}, nil
		case !errors.Is(err, os.ErrExist):
			return nil, err
		}
	}
	return nil, fmt.Errorf("no free ID for %s", began.UTC().Format(idTime))
}

// folderName makes any scenario's name one that a folder can have, and that is no link's.
func folderName(scenario string) string {
	name := strings.Map(func(c rune) rune {
		if unicode.In(c, unicode.Letter, unicode.Mark, unicode.Number) || strings.ContainsRune("._-", c) {
			return c
		}
		return '-'
	}, scenario)
	name = strings.TrimLeft(name, ".-")
	switch name {
	case "":
		return "run"
	case "latest", "current":
		return name + "-run"
	}
	return name
}

// begin opens and locks the journal, whose first record says what run it is.
func (r *Run) begin(root string, meta history.Meta) error {
	ignore := filepath.Join(root, ".gitignore")
	if _, err := os.Stat(ignore); errors.Is(err, os.ErrNotExist) {
		if err := os.WriteFile(ignore, []byte("*\n"), 0o644); err != nil {
			return err
		}
	}
	var err error
	// Lines resemble those just before them, so a small window is as good as a large one, and fits in the processor's cache.
	r.encoder, err = zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithWindowSize(128<<10))
	if err != nil {
		return err
	}
	if r.journal, err = os.OpenFile(r.File(HistoryFile), os.O_CREATE|os.O_EXCL|os.O_WRONLY|os.O_APPEND, 0o644); err != nil {
		return err
	}
	lock(r.journal)
	r.reserve = reserve(r.path)
	if err := r.Record([]history.Record{{Meta: &meta}}); err != nil {
		return err
	}
	return link(r.path, "current")
}

// Path is the run's folder; of a bare history file, the file's.
func (r *Run) Path() string {
	if r.Bare() {
		return r.bare
	}
	return r.path
}

// ID is the run's name, such as 20261122T061500Z-7f3a; of a bare history file, the file's name.
func (r *Run) ID() string { return r.id }

// Bare reports whether the run is a history file alone, with no folder of its own: nothing can be written to it.
func (r *Run) Bare() bool { return r.bare != "" }

// File is the path of a file in the run's folder.
func (r *Run) File(name string) string { return filepath.Join(r.path, filepath.FromSlash(name)) }

// close ends the writing of the history.
func (r *Run) close() error {
	r.FreeReserve()
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.journal == nil {
		return nil
	}
	err := r.journal.Close()
	r.journal = nil
	return errors.Join(err, r.encoder.Close())
}
