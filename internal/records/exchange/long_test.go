package exchange

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/whitewater-kv/whitewater/history"
)

// fromDisk imports a text as if it were too long for memory.
func fromDisk(t *testing.T, text string, o Options) (*history.History, []string) {
	t.Helper()
	imported, err := open(t.Context(), strings.NewReader(text), o, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer imported.Close()
	h, err := imported.Stream.Whole(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if imported.Stream.InMemory() && len(h.Ops) > 0 {
		t.Error("the history is in memory")
	}
	return h, imported.Notes
}

// A history means the same on disk as in memory, and leaves no file behind.
func TestImportFromDisk(t *testing.T) {
	files, _ := filepath.Glob("testdata/*.txt") // the pattern is right
	scratch := t.TempDir()
	t.Setenv("TMPDIR", scratch)
	for _, file := range append(files, "testdata/history.edn") {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		input := string(data)
		if _, rest, isStory := strings.Cut(input, "-- input --\n"); isStory {
			input, _, _ = strings.Cut(rest, "-- history --\n")
		}
		for _, o := range []Options{{}, {Initial: "0"}, {Violates: func(s *history.Stream) (bool, error) { return s.Ops > 0, nil }}} {
			want, wantNotes, err := loadText([]byte(input), o)
			if err != nil {
				t.Fatalf("%s: %v", file, err)
			}
			if got, notes := fromDisk(t, input, o); got.String() != want.String() || !slices.Equal(notes, wantNotes) {
				t.Errorf("%s:\ngot\n%s%q\nwant\n%s%q", file, got, notes, want, wantNotes)
			}
		}
	}
	if left, err := os.ReadDir(scratch); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v (%v)", left, err)
	}
}

// Wherever the reader's window ends, even inside a string, a comment, or a tag, the history is the same.
func TestWindowEndsAnywhere(t *testing.T) {
	const tail = `#jepsen.history.Op{:process 0, :type :invoke, :f :write, :value "a \"b\"` + "\n" + `c"} ; a comment }
#_ {:discarded 1}` + noBreakSpace + `{:process 0, :type :ok, :f :write, :value \é, :time nil}]`
	want, _, err := readText([]byte("["+tail), Dropped)
	if err != nil {
		t.Fatal(err)
	}
	for inside := range len(tail) + 2 {
		got, _, err := readText([]byte("["+strings.Repeat(" ", chunkBytes-inside)+tail), Dropped)
		if err != nil || got.String() != want.String() {
			t.Fatalf("the window has %d bytes of the operations: %v\n%v", inside, err, got)
		}
	}
}

// writesAs is a history of n writes, with a pattern for the events that takes their type and value.
func writesAs(n int, pattern, separator string) string {
	var events []string
	for i := range n {
		events = append(events, fmt.Sprintf(pattern, "invoke", i), fmt.Sprintf(pattern, "ok", i))
	}
	return strings.Join(events, separator)
}

// A file of many chunks is read to its end in every layout, and a mistake there is reported with its line.
func TestManyChunks(t *testing.T) {
	const n = 2000
	const edn, json = "{:process 1, :type :%s, :f :write, :value %d}", `{"process":1,"type":"%s","f":"write","value":%d}`
	const text, log = "1\t:%s\t:write\t%d\n", "INFO  jepsen.util - 1\t:%s\t:write\t%d\n"
	setup := strings.Repeat("setting up "+strings.Repeat("a node, ", 100)+"\n", 2000)
	for name, c := range map[string]struct {
		text     string
		lastLine int
	}{
		"EDN":                    {writesAs(n, edn, "\n"), 2 * n},
		"EDN in a vector":        {"[" + writesAs(n, edn, "\n") + "]", 2 * n},
		"EDN in a map":           {"{:history [" + writesAs(n, edn, "\n") + "]}", 2 * n},
		"EDN on one line":        {"(" + writesAs(n, edn, " ") + ")", 1},
		"JSON":                   {writesAs(n, json, "\n// a comment\n"), 4*n - 1},
		"JSON in an object":      {`{"history": [` + writesAs(n, json, ",\n") + `], "valid?": true}`, 2 * n},
		"JSON on one line":       {"[" + writesAs(n, json, ",") + "]", 1},
		"history.txt":            {writesAs(n, text, ""), 2 * n},
		"log after a long setup": {setup + writesAs(n, log, ""), 2000 + 2*n},
		"log after plain lines":  {"2\t:ok\t:read\t[\n" + writesAs(n, log, ""), 1 + 2*n},
	} {
		if h, _ := fromDisk(t, c.text, Options{}); len(h.Ops) != n || h.Ops[n-1].Request.Value != fmt.Sprint(n-1) {
			t.Errorf("%s: %d operations", name, len(h.Ops))
		}
		last := strings.LastIndex(c.text, "ok")
		_, _, err := readText([]byte(c.text[:last]+"invoke"+c.text[last+len("ok"):]), Dropped)
		if want := fmt.Sprintf("line %d: process 1 invokes", c.lastLine); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", name, err, want)
		}
	}
}

// With a search after every byte, this test would take hours.
func TestLongLineInSmallPieces(t *testing.T) {
	t.Parallel()
	text := strings.Repeat(`{ "type": "ok" }, `, 200_000) + "\nlast"
	got, err := io.ReadAll(newCleaner(t.Context(), iotest.OneByteReader(strings.NewReader(text)), bytes.Clone))
	if err != nil || string(got) != text {
		t.Errorf("got %d of %d bytes: %v", len(got), len(text), err)
	}
}

func TestOpenStopsReadingWhenCanceled(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	text := strings.NewReader(writesAs(100_000, "1\t:%s\t:write\t%d\n", ""))
	if _, err := Open(ctx, text, Options{}); !errors.Is(err, context.Canceled) || text.Len() == 0 {
		t.Errorf("got %v, with %d bytes left to read", err, text.Len())
	}
}

// An error of the machine isn't mistaken for the end of the history.
func TestOpenReportsTheMachine(t *testing.T) {
	const log = "1\t:%s\t:write\t%d\n"
	text, broken := strings.Repeat(strings.Repeat(" ", 1023)+"\n", 1024), errors.New("the disk is broken")
	_, err := Open(t.Context(), io.MultiReader(strings.NewReader(writesAs(1, log, "")+text), iotest.ErrReader(broken)), Options{})
	if !errors.Is(err, broken) {
		t.Errorf("a file that can't be read: %v", err)
	}
	t.Setenv("TMPDIR", filepath.Join(t.TempDir(), "missing"))
	_, err = open(t.Context(), strings.NewReader(writesAs(1, log, "")), Options{}, 0)
	if !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("without a temporary directory: %v", err)
	}
}

// A JSON history may be a single line, in which errors quote EDN.
func TestALongLineOfJSONIsCutBetweenItsMaps(t *testing.T) {
	const operation = `{"process":0,"type":"fail","error":"got [{:a 1}, {:b 2}] and {:c 3} #jepsen.history.Op{:d 4}"}`
	line := []byte("[" + strings.Repeat(operation+",", 2*chunkBytes/len(operation)))
	for end := chunkBytes; end < chunkBytes+2*len(operation); end++ {
		if _, chunk := cutChunk(line[:end], false); !strings.HasSuffix(string(chunk), operation) {
			t.Fatalf("a chunk of %d bytes ends with %q", end, chunk[max(0, len(chunk)-30):])
		}
	}
}
