package store

import (
	"bytes"
	"crypto/sha256"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

// indexFile has the notes of a long history, so that it opens more quickly. It begins with a sum of them and of the history. Without it, or if
// the sum is wrong, the history is simply read once more.
const indexFile = "history.index"

// saveIndex writes the index of a history that has just ended, if it is worth one.
func (r *Run) saveIndex() {
	r.mu.Lock()
	notes := r.notes
	r.mu.Unlock()
	if notes.Size() <= shortHistory || !notes.Cover(notes.Size()) {
		return
	}
	data := notes.Bytes()
	if sum := r.indexSum(data); sum != nil {
		_ = r.Write(indexFile, append(sum, data...)) // the run is complete without it
	}
}

// notesFor returns the notes that were taken while the history was written, or empty ones if they don't cover its lines.
func (r *Run) notesFor(lines int64) *history.Notes {
	r.mu.Lock()
	notes := r.notes
	r.mu.Unlock()
	if notes.Size() == 0 {
		notes = r.savedNotes()
	}
	if notes.Cover(lines) {
		return &notes
	}
	return &history.Notes{}
}

func (r *Run) savedNotes() history.Notes {
	data, err := r.Read(indexFile)
	if err != nil || len(data) < sha256.Size || !bytes.Equal(data[:sha256.Size], r.indexSum(data[sha256.Size:])) {
		return history.Notes{}
	}
	return history.ParseNotes(data[sha256.Size:])
}

// indexSum returns nil if the history can't be read.
func (r *Run) indexSum(notes []byte) []byte {
	ofHistory, err := r.hash(r.File(HistoryFile))
	if err != nil {
		return nil
	}
	sum := sha256.Sum256(slices.Concat([]byte(ofHistory), notes))
	return sum[:]
}
