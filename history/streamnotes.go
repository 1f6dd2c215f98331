package history

import (
	"encoding/binary"
	"time"
)

// Notes are taken while a journal is written. They have what an outline needs of its operations, so that those needn't be read for it.
type Notes struct {
	end      position
	passages []passage
	last     passage // that is being written; it has no lines after a record of another kind
	open     int     // calls without a return
}

// passage is some lines of a journal that are all about operations.
type passage struct {
	lineRange
	lines int
	skimmed
}

// Add takes the next record, whose line has so many bytes.
func (n *Notes) Add(r Record, size int) {
	p := &n.last
	if p.lines == 0 {
		*p = passage{lineRange: lineRange{position: n.end}, skimmed: skimmed{earliest: Forever, firstFinal: Forever}}
	}
	n.end.offset, n.end.before = n.end.offset+int64(size), n.end.before+1
	switch {
	case r.Call != nil:
		n.open++
	case r.Return != nil:
		n.open--
		p.count(r.Return)
	default:
		// A short passage between other records is quicker to read than to leave out.
		if k := len(n.passages); k > 0 && p.lines > 0 && n.passages[k-1].end == p.offset {
			n.passages = append(n.passages, *p)
		}
		p.lines = 0
		return
	}
	if p.end, p.lines = n.end.offset, p.lines+1; p.end-p.offset >= blockBytes {
		n.passages, p.lines = append(n.passages, *p), 0
	}
}

// OmitCall takes the call of an operation that only gets the line of its return.
func (n *Notes) OmitCall() { n.open++ }

// Cover reports whether the notes are those of a whole journal of this size, in which every call has its return.
func (n *Notes) Cover(size int64) bool { return n.end.offset == size && n.open == 0 }

// Size is that of the lines so far.
func (n *Notes) Size() int64 { return n.end.offset }

// savedPassage is a passage as Bytes writes it.
type savedPassage struct {
	Offset, End, Before, Lines, Ops             int64
	Earliest, Latest, FirstFinal, LoadEnd, Last time.Duration
}

// Bytes returns the notes of a whole journal for ParseNotes: its passages, and an empty one at its end.
func (n *Notes) Bytes() []byte {
	var all []savedPassage
	for _, p := range n.passages {
		all = append(all, savedPassage{p.offset, p.end, int64(p.before), int64(p.lines), int64(p.ops),
			p.earliest, p.latest, p.firstFinal, p.loadEnd, p.last})
	}
	all = append(all, savedPassage{Offset: n.end.offset, End: n.end.offset, Before: int64(n.end.before)})
	data, _ := binary.Append(nil, binary.LittleEndian, all) // all fields have a fixed size
	return data
}

// ParseNotes returns empty notes if the data isn't from Bytes.
func ParseNotes(data []byte) (n Notes) {
	all := make([]savedPassage, len(data)/binary.Size(savedPassage{}))
	if read, err := binary.Decode(data, binary.LittleEndian, all); err != nil || read < len(data) {
		return Notes{}
	}
	for _, s := range all {
		if s.Offset < n.end.offset || s.End < s.Offset {
			return Notes{}
		}
		n.end = position{s.End, int(s.Before + s.Lines)}
		if s.Lines > 0 {
			n.passages = append(n.passages, passage{lineRange{position{s.Offset, int(s.Before)}, s.End}, int(s.Lines), skimmed{
				ops: int(s.Ops), earliest: s.Earliest, latest: s.Latest, firstFinal: s.FirstFinal, loadEnd: s.LoadEnd, last: s.Last}})
		}
	}
	return n
}
