package spool

import (
	"bytes"
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

// longExport returns a history in the order of an export: all operations, all responses, and then the logs. n1 was restored once.
func longExport(writes int) string {
	var text strings.Builder
	each := func(format string) {
		for i := 1; i <= writes; i++ {
			fmt.Fprintf(&text, format+"\n", i)
		}
	}
	text.WriteString(history.ExportStart + "\nmeta nodes=(n1 n2)\n")
	each("p1 n1 [%dms %[1]d.5ms] put x %[1]d -> ok rev=%[1]d")
	text.WriteString("watch 0 n1 [0s 100s] observer key=x\n")
	each("response 0 [%d.6ms] rev=%[1]d put (x %[1]d mod=%[1]d)")
	text.WriteString("evidence n1 member=1\nwal n1 first=1 term=2\n")
	each("entry n1 index=%d term=2 put old %[1]d")
	text.WriteString("restored n1 [1s] member=9\nsent n1 messages=3\nwal n1 first=1 term=3\nstate n1 term=3\n")
	each("entry n1 index=%d term=3 put x %[1]d")
	text.WriteString("evidence n2 member=2\n" + history.ExportEnd + "\n")
	return text.String()
}

// Text and JSON lines give the same history as reading them whole, whether they stay in memory or not.
func TestOpen(t *testing.T) {
	text := longExport(1000)
	want, err := history.ParseHistory(text)
	if err != nil {
		t.Fatal(err)
	}
	var lines bytes.Buffer
	if err := want.Stream().WriteJSONL(t.Context(), &lines); err != nil {
		t.Fatal(err)
	}
	for name, form := range map[string]string{"text": text, "JSON lines": lines.String()} {
		for _, limit := range []int{0, 100_000, math.MaxInt} {
			s, err := Open(t.Context(), strings.NewReader(form), limit)
			if err != nil {
				t.Fatal(err)
			}
			got, err := s.Whole(t.Context())
			if err != nil || got.String() != want.String() || s.InMemory() != (limit == math.MaxInt) {
				t.Errorf("%s, with a limit of %d: it differs, or is in the wrong place (%v)", name, limit, err)
			}
		}
	}
}

// The responses of an export follow all of its operations, but a reader gets both in the order of time, without waiting for the end.
func TestPiecesStaySmall(t *testing.T) {
	const writes = 20_000
	s, err := Open(t.Context(), strings.NewReader(longExport(writes)), 0)
	if err != nil {
		t.Fatal(err)
	}
	largest, responses := 0, 0
	err = s.Read(t.Context(), func(p *history.Piece) error {
		largest, responses = max(largest, len(p.Ops)), responses+len(p.Responses)
		return nil
	})
	if err != nil || largest > writes/3 || responses != writes {
		t.Errorf("a piece has %d operations, and there are %d responses (%v)", largest, responses, err)
	}
}

func TestOpenRejects(t *testing.T) {
	export := longExport(3)
	for text, want := range map[string]string{
		export[:len(export)/2]:                                   "the export is cut off",
		strings.Replace(export, "put", "?", 1):                   "line 3, column",
		"# a comment\rp1 n1 [1ms 2ms] get x":                     "line 1: a carriage return",
		strings.Repeat("fault 3 [1s 1s 2s 2s] kill leader\n", 2): "fault 3 appears twice",
		strings.Repeat("watch 4 n1 [0s 1s] observer key=x\n", 2): "watch 4 appears twice",
		"p\x001\x00":                             "UTF-16",
		"response 7 [1ms] rev=1 put (x 1 mod=1)": "watch 7, which no line above opens",
	} {
		if _, err := Open(t.Context(), strings.NewReader(text), 0); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
