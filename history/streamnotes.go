package history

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

// Cover reports whether the notes are those of a whole journal of this size, in which every call has its return.
func (n *Notes) Cover(size int64) bool { return n.end.offset == size && n.open == 0 }
