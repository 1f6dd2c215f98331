package history

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

// overlapping is the journal of clients whose operations overlap, with two watches and logs that are too long for one block.
func overlapping(seed uint64) []byte {
	rng := rand.New(rand.NewPCG(seed, 25))
	records := []Record{{Meta: &Meta{LoadStart: 1}}, {Watch: &Watch{ID: 0, Purpose: "observer", Resumes: -1}}, {Watch: &Watch{ID: 1, Purpose: "replay", Resumes: -1}}}
	var timed []Record
	for id := range 400 {
		op := Op{ID: id, Process: Process(id), Node: "n1", Request: Request{Kind: Put, Key: "k", Value: `"time":1`}, Result: Result{Outcome: Outcome(rng.IntN(3))}}
		op.Call = time.Duration(10*id + rng.IntN(30))
		op.Due, op.Return = op.Call-time.Duration(rng.IntN(2)), op.Call+time.Duration(1+rng.IntN(1+rng.IntN(500)))
		if id > 380 {
			op.Stage = Final
		}
		timed = append(timed, Record{Call: &op}, Record{WatchID: id % 2, Response: &WatchResponse{At: time.Duration(10*id + 1), Progress: true}})
		if id%97 != 96 {
			timed = append(timed, Record{Return: &op})
		}
	}
	log := &WAL{Commit: 7}
	for i := range uint64(500) {
		log.Entries = append(log.Entries, Entry{Index: i + 1, Term: 1, Digest: i})
	}
	var logs []Record
	for _, n := range []int{0, 500, 3, 200} {
		logs = append(logs, Record{Evidence: &Evidence{Node: NodeID(fmt.Sprint("n", n)), WAL: &WAL{Commit: 7, Entries: append([]Entry(nil), log.Entries[:n]...)}}})
	}
	var lines []byte
	for _, r := range slices.Concat(records, inTime(timed), logs) {
		lines = AppendRecord(lines, r)
	}
	return lines
}

func streamOf(t *testing.T, lines []byte, size int) (*Stream, error) {
	f := &streamFile{pieceSize: size, blockSize: 100 * size, failed: func(err error) error { return fmt.Errorf("journal: %w", err) }}
	f.open = func(offset int64) (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(lines[offset:])), nil }
	return f.skim(t.Context())
}

// together puts a history together from all the ways in which a stream is read, and checks what its pieces promise.
func together(t *testing.T, s *Stream) (h History, pieces int) {
	t.Helper()
	h = *s.Outline
	h.Watches, h.Evidence, h.extent = slices.Clone(h.Watches), slices.Clone(h.Evidence), extent{}
	until := time.Duration(0)
	err := s.Read(t.Context(), func(p *Piece) error {
		for _, op := range p.Ops {
			if h.Ops = append(h.Ops, *op); op.Call < until || op.Call >= p.Until {
				t.Errorf("op %d, called at %v, is in the piece from %v to %v", op.ID, op.Call, until, p.Until)
			}
		}
		for _, d := range p.Responses {
			h.Watches[d.Watch.ID].Responses = append(h.Watches[d.Watch.ID].Responses, *d.WatchResponse)
		}
		until, pieces = p.Until, pieces+1
		return nil
	})
	for i := range h.Watches {
		if w := &s.Outline.Watches[i]; w.Replays() {
			for r, failed := range s.Replay(t.Context(), w) {
				h.Watches[i].Responses, err = append(h.Watches[i].Responses, *r), errors.Join(err, failed)
			}
		}
	}
	for i, e := range s.Outline.Evidence {
		log := *e.WAL
		for some, failed := range s.Entries(t.Context(), e.WAL) {
			log.Entries, err = append(log.Entries, some...), errors.Join(err, failed)
		}
		h.Evidence[i].WAL = &log
	}
	if err != nil || until != Forever {
		t.Fatalf("the last piece ends at %v: %v", until, err)
	}
	return h, pieces
}

// A stream has the history that is read whole, in pieces of any size, and wherever the journal was cut off.
func TestStreamHasTheWholeHistory(t *testing.T) {
	for seed := range uint64(24) {
		lines := overlapping(seed)
		if seed%2 == 1 {
			lines = lines[:bytes.Index(lines, []byte(`{"type":"evidence"`))*int(seed)/24]
		}
		want, err := ReadJSONL(bytes.NewReader(lines))
		if err != nil {
			t.Fatal(err)
		}
		s, err := streamOf(t, lines, 1+int(seed))
		if err != nil {
			t.Fatal(err)
		}
		got, pieces := together(t, s)
		if !reflect.DeepEqual(&got, want) || s.Ops != len(want.Ops) || seed > 2 && pieces < 3 {
			t.Fatalf("seed %d: %d pieces of %d operations make another history than that of %d", seed, pieces, s.Ops, len(want.Ops))
		}
		if whole, err := s.Whole(t.Context()); err != nil || !reflect.DeepEqual(whole, want) {
			t.Errorf("seed %d: Whole is another history: %v", seed, err)
		}
		if s.Outline.End() != want.End() || s.Outline.Start() != want.Start() {
			t.Errorf("seed %d: the outline's load ends at %v, want %v", seed, s.Outline.End(), want.End())
		}
		finals, err := finalsOf(t.Context(), s)
		wanted, _ := finalsOf(t.Context(), want.Stream())
		if err != nil || !reflect.DeepEqual(finals, wanted) {
			t.Errorf("seed %d: %d final reads, want %d: %v", seed, len(finals), len(wanted), err)
		}
	}
}

func TestStreamNamesAWrongLine(t *testing.T) {
	lines := strings.SplitAfter(string(overlapping(1)), "\n")
	at := 500 + slices.IndexFunc(lines[500:], func(line string) bool { return strings.Contains(line, `"type":"ok"`) })
	lines[at] = strings.Replace(lines[at], `"key"`, `"kex"`, 1)
	s, err := streamOf(t, []byte(strings.Join(lines, "")), 5)
	if err == nil {
		err = s.Read(t.Context(), func(*Piece) error { return nil })
	}
	if want := fmt.Sprintf("journal: line %d, column", at+1); err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("got %v, want %s …", err, want)
	}
}
