package exchange

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/spool"
)

// FailedCAS says what a compare-and-swap means that a tool recorded as :fail. It was recorded by different tools with
// different meanings, and a history does not say which. It only applies if the operation has no error with a known meaning.
type FailedCAS uint8

const (
	// Dropped: it did not take place, and says nothing, as Knossos reads it. A history that violates under this reading
	// violates under both.
	Dropped FailedCAS = iota
	// Differed: it took place and found another value than it expected, as Porcupine reads Jepsen's etcd logs. One that
	// is marked as :refused, as WriteEDN does, says nothing even so.
	Differed
)

// Order says which order a history's events happened in.
type Order uint8

const (
	// Checked is the order of the indexes, if every line has one. Otherwise it is that of the lines, and a file whose times
	// clearly contradict it is refused.
	Checked Order = iota
	// ByLine is the order of the lines, whatever their times say.
	ByLine
	// ByTime is the order of the events' times: for the joined logs of several clients that share a clock.
	ByTime
)

// Options are what a file can't say about itself.
type Options struct {
	FailedCAS FailedCAS
	Order     Order
	// Initial is the value that every register holds at the beginning, as a history would show it: "0", "nil" (none).
	// A map gives each key its own: "{x 0, y 1}". If it is empty and the first reads show a value that no write explains, the
	// history is marked as incomplete: it may be the initial value.
	Initial string
	// Violates judges a history. It is asked if Initial is empty and only a search can tell whether writes explain the first
	// reads. If it is nil, they are assumed to.
	Violates func(*history.Stream) (bool, error)
}

// format is a form of file that Open reads.
type format struct {
	clean func(text []byte) []byte // takes out of some lines what isn't part of the form
	looks func(text []byte) bool   // whether a file is of this form, by how it begins
	read  func(text io.Reader, in *importer) error

	allowsLoneCR bool // read then has to reject one that hides an operation
}

// formats are tried in this order. The last one also gets the files that fit none, because a log may begin with anything.
var formats = []format{jsonMaps, ednMaps, jepsenLog}

// Imported is a history that Open has read.
type Imported struct {
	Stream *history.Stream
	Notes  []string // what was read in a weaker sense than it was written; what can't be judged at all is in Meta.Incomplete

	journal *spool.Journal // nil = the history is empty
}

// Close releases the temporary file of a long history. The stream can't be read afterwards.
func (i *Imported) Close() {
	if i.journal != nil {
		i.journal.Close()
	}
}

// Open reads a history of another tool. The text shows which format it is in. It reads r once, and keeps a long history in a temporary
// file.
func Open(ctx context.Context, r io.Reader, o Options) (*Imported, error) {
	return open(ctx, r, o, spool.ShortBytes)
}

func open(ctx context.Context, r io.Reader, o Options, limitBytes int) (*Imported, error) {
	head, text, err := plainText(r)
	if err != nil {
		return nil, err
	}
	if len(head) < headBytes && len(bytes.TrimSpace(head)) == 0 {
		return &Imported{Stream: new(history.History).Stream(), Notes: []string{"the file is empty"}}, nil
	}
	in := &importer{Options: o, head: head, notes: map[string]int{}, limitBytes: limitBytes}
	in.forgetEvents()
	in.forgetOperations()
	defer in.forgetEvents()
	var s *history.Stream
	if err = in.read(ctx, text); err == nil {
		s, err = in.history(ctx)
	}
	if err = cmp.Or(in.events.Err, err); err != nil {
		in.forgetOperations()
		return nil, err
	}
	return &Imported{Stream: s, Notes: notesOf(in.notes), journal: in.journal}, nil
}

// read gathers the events of a text, in the first format that its beginning fits, or else in the last one.
func (in *importer) read(ctx context.Context, text io.Reader) error {
	var f format
	var clean func([]byte) []byte
	for _, f = range formats {
		if clean = f.clean; bytes.HasPrefix(in.head, []byte{0x1b}) { // otherwise, EDN may have such sequences in its strings
			clean = func(text []byte) []byte { return f.clean(colorless(text)) }
		}
		if f.looks(clean(in.head)) {
			break
		}
	}
	cleaned := newCleaner(ctx, text, clean)
	cleaned.allowsLoneCR = f.allowsLoneCR
	err := f.read(cleaned, in)
	if err != nil && in.isResults() {
		err = errResults
	}
	return cmp.Or(cleaned.err(), err)
}

// notesOf are the notes in the order of their text, each with how often it was made.
func notesOf(counts map[string]int) []string {
	var notes []string
	for note, n := range counts {
		if n > 1 {
			note = fmt.Sprintf("%s (%d times)", note, n)
		}
		notes = append(notes, note)
	}
	slices.SortFunc(notes, cmp.Compare[string])
	return notes
}
