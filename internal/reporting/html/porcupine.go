package html

import (
	"bytes"
	"cmp"
	"fmt"
	"html/template"

	"github.com/whitewater-kv/whitewater/reports/summary"
)

// picture is what a proof adds to Porcupine's page.
type picture struct {
	Title, Why, Clock string
	Style             template.CSS
	Script            template.JS
	Proof             pictureProof
}

// pictureProof is the data of porcupine.js.
type pictureProof struct {
	Start *int64            `json:"start"` // from which times count, in nanoseconds; nil = the history has no times
	Ops   map[int]pictureOp `json:"ops"`   // by their IDs
}

type pictureOp struct {
	Client  int    `json:"client"`
	Node    string `json:"node"`
	When    string `json:"when"`
	Accused bool   `json:"accused"`
}

// Porcupine completes Porcupine's page of a counterexample. The page then says what is wrong, has the proof's clock, and opens on the
// wrong operation.
func Porcupine(page []byte, s *summary.Summary, c summary.Counterexample) ([]byte, error) {
	before, rest, _ := bytes.Cut(page, []byte("<body>"))
	body, after, found := bytes.Cut(rest, []byte("</body>")) // its data is JSON, in which < is escaped
	if !found {
		return page, nil
	}
	style, err1 := parts("porcupine.css")
	script, err2 := parts("language.js", "porcupine.js")
	t, err3 := templates()
	if err := cmp.Or(err1, err2, err3); err != nil {
		return nil, err
	}
	p := picture{Title: c.Title, Why: c.Why, Clock: clockWord(s), Style: template.CSS(style), Script: template.JS(script), Proof: newPictureProof(s, c)}
	var top, bottom bytes.Buffer
	if err := cmp.Or(t.ExecuteTemplate(&top, "above porcupine", p), t.ExecuteTemplate(&bottom, "below porcupine", p)); err != nil {
		return nil, fmt.Errorf("complete Porcupine's page: %w", err)
	}
	return fmt.Appendf(nil, "%s<body>%s%s%s</body>%s", before, &top, body, &bottom, after), nil
}

func newPictureProof(s *summary.Summary, c summary.Counterexample) pictureProof {
	proof := pictureProof{Ops: map[int]pictureOp{}}
	if !s.Latency.Untimed {
		proof.Start = new(s.Latency.Start.Nanoseconds())
	}
	for _, op := range c.Ops {
		proof.Ops[op.ID] = pictureOp{Client: int(op.Process), Node: string(op.Answerer()), When: s.Span(op.Call, op.Return), Accused: c.Accused(op)}
	}
	return proof
}
