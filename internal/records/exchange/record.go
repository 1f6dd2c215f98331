package exchange

import (
	"errors"
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
)

// records are the lines of the text form that Whitewater's histories carry, as WriteEDN wrote it.
type records struct {
	ops, others int                // how many there are
	bare        int                // invocations without one
	text        history.TextReader // reads the others
	visible     checksum           // of the maps that aren't only records
	stated      node               // that checksum, as the export has it; exports of 0.7.0 and earlier have none
}

// record takes the operation map's :whitewater: a line, or an operation's number with its line. It reports whether the map
// is no more than that.
func (in *importer) record(op node) (alone bool, err error) {
	own := op.get(ownRecord)
	if own.kind != 's' && in.records.others > 0 {
		in.records.visible.add(op)
	}
	switch {
	case own.kind == 0:
		if op.get("type").String() == "invoke" {
			in.records.bare++
		}
		return false, nil
	case own.kind == 's':
		in.records.others++
		if own.text == history.ExportEnd {
			in.records.stated = op.get("value")
		}
		for line := range strings.Lines(own.text) {
			in.records.text.Line(line)
		}
		return true, nil
	case own.kind != 'l' || len(own.items) != 2 || own.items[1].kind != 's':
		return false, fmt.Errorf("a :%s that is neither a line nor an operation's number with its line: %s", ownRecord, own)
	}
	id, ok := own.items[0].number()
	if !ok {
		return false, fmt.Errorf("a :%s whose operation number is too large or not a number: %s", ownRecord, own.items[0])
	}
	line, err := history.ParseOp(own.items[1].text)
	if err != nil {
		return false, unreadRecord(err)
	}
	line.ID = int(id)
	in.records.ops++
	in.journal.Op(&line)
	return false, nil
}

// own is the history that the records hold, without what the journal has; nil if they don't hold all of it.
func (in *importer) own() (*history.History, error) {
	r := &in.records
	if r.ops+r.others == 0 || r.bare > 0 {
		if r.ops > 0 {
			in.note("%d operations lack :%s: imported as plain Jepsen operations", r.bare, ownRecord)
		}
		return nil, nil
	}
	h, err := r.text.End()
	if err != nil {
		return nil, unreadRecord(err)
	}
	filtered := r.others == 0 // the checksum went with the nemesis's lines
	if filtered || !r.stated.isNil() && r.stated.text != r.visible.node().text {
		in.note("the export was edited, so its :%s fields are ignored: imported as plain Jepsen operations", ownRecord)
		return nil, nil
	}
	return h, nil
}

// unreadRecord is the error of a line of the text form.
func unreadRecord(err error) error {
	if errors.Is(err, errors.ErrUnsupported) {
		return fmt.Errorf(":%s: %w; %s", ownRecord, err, history.NewerRelease)
	}
	return fmt.Errorf(":%s: %w", ownRecord, err)
}
