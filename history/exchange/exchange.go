package exchange

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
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
	Violates func(*history.History) bool
}

// format is a form of file that Load reads.
type format struct {
	clean func(text []byte) []byte // takes out what isn't part of the form
	looks func(text []byte) bool   // whether a file is of this form, by how it begins
	read  func(text string, in *importer) error
}

// formats are tried in this order.
var formats = []format{jsonMaps, ednMaps, jepsenLog}

// Read reads a history of another tool whose registers begin empty. See Load.
func Read(data []byte, cas FailedCAS) (h *history.History, notes []string, err error) {
	return Load(data, Options{FailedCAS: cas, Initial: "nil"})
}

// Load reads a history of another tool. The text shows which format it is in. The notes say what was read in a weaker
// sense than it was written; what can't be judged at all is in the history's Meta.Incomplete.
func Load(data []byte, o Options) (h *history.History, notes []string, err error) {
	text, err := history.PlainText(data)
	if err != nil {
		return nil, nil, err
	}
	if len(bytes.TrimSpace(text)) == 0 {
		return &history.History{}, []string{"the file is empty"}, nil
	}
	for _, f := range formats {
		if plain := f.clean(text); f.looks(plain) {
			return load(f, plain, o)
		}
	}
	first, _, _ := bytes.Cut(bytes.TrimSpace(text), []byte("\n"))
	return nil, nil, fmt.Errorf("it begins with %.40q: expected operation maps in EDN or JSON, or one list of them, or lines of Jepsen's log or history.txt", first)
}

func load(f format, text []byte, o Options) (*history.History, []string, error) {
	in := &importer{Options: o, text: string(text), notes: map[string]int{}}
	if err := f.read(in.text, in); err != nil && in.isResults() {
		return nil, nil, errResults
	} else if err != nil {
		return nil, nil, err
	}
	h, err := in.history()
	if err != nil {
		return nil, nil, err
	}
	return h, notesOf(in.notes), nil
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
