package exchange

import (
	"bytes"
	"encoding/csv"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

// No cell of recorded text is a formula to a spreadsheet, and one apostrophe less is the text again.
func TestCSVCells(t *testing.T) {
	texts := []string{"=1+1", "+1", "-1", "@SUM(A1)", "\tx", "'quoted", "plain", "a=b"}
	h := &history.History{}
	for i, text := range texts {
		h.Ops = append(h.Ops, history.Op{ID: i, Request: history.Request{Kind: history.Put, Key: text, Value: text}, Result: history.Result{Error: text}})
	}
	var out bytes.Buffer
	if err := WriteCSV(t.Context(), &out, h.Stream()); err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(&out).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for i, text := range texts {
		for _, column := range []int{5, 6, 10} { // key, value, error
			cell := rows[i+1][column]
			if strings.ContainsRune("=+-@\t", rune(cell[0])) || strings.TrimPrefix(cell, "'") != text {
				t.Errorf("%q is written as %q", text, cell)
			}
		}
	}
	h.Meta.Untimed = true
	out.Reset()
	if err := WriteCSV(t.Context(), &out, h.Stream()); err != nil || !strings.HasSuffix(out.String(), ",,,\n") {
		t.Errorf("%v: times of a history that has none:\n%s", err, out.String())
	}
}

func TestExportsNameTheMemberThatAnswered(t *testing.T) {
	op := &history.Op{Node: "n2", Request: history.Request{Kind: history.Get, Key: "k"}, Result: history.Result{Outcome: history.OK, By: "n1"}}
	if got := rowOf(op, false)[slices.Index(columns, "node")]; got != "n1" {
		t.Errorf("the CSV names %s", got)
	}
	fields := (&half{op: op, kind: "ok"}).node().items
	if !slices.ContainsFunc(fields, func(n node) bool { return n.text == "n1" }) {
		t.Errorf("Jepsen's formats have %v", fields)
	}
}
