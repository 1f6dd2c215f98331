package html

import (
	"encoding/json"
	"html/template"
	"time"

	"github.com/whitewater-kv/whitewater/internal/reporting/story"
)

// timeline is a story.Timeline for the script timeline.js. Times are in seconds. Labels and sentences are places in Texts, so that each is
// there once, in both languages.
type timeline struct {
	Whole    [2]float64     `json:"whole"`
	View     [2]float64     `json:"view"`
	Decisive [2]float64     `json:"decisive"`
	Decided  bool           `json:"decided"`
	Lanes    []timelineLane `json:"lanes"`
	Arrows   []timelineItem `json:"arrows"`
	Steps    []timelineItem `json:"steps"`
	Texts    [][2]string    `json:"texts"` // in English, and in Chinese if there is a translation; the first is empty

	places map[string]int
}

type timelineLane struct {
	Name   int            `json:"name"`
	Member bool           `json:"member"`
	Bars   []timelineItem `json:"bars,omitempty"`
	Faults []timelineItem `json:"faults,omitempty"`
	Marks  []timelineItem `json:"marks,omitempty"`
}

// timelineItem is a bar, a mark, an arrow, or a step.
type timelineItem struct {
	From   float64 `json:"a"`
	To     float64 `json:"b"`
	Kind   string  `json:"kind"`
	Label  int     `json:"label,omitempty"`
	Says   int     `json:"says,omitempty"`
	Quote  string  `json:"quote,omitempty"`
	Source int     `json:"from,omitempty"`
	Target int     `json:"to,omitempty"`
}

// timelineData returns the JSON for the script. json.Marshal escapes what could end its element.
func timelineData(t *story.Timeline, steps []story.Step) (template.JS, error) {
	out := &timeline{Whole: ends(t.Whole), View: ends(t.View), Decisive: ends(t.Decisive), Decided: t.Decided,
		Arrows: []timelineItem{}, Texts: make([][2]string, 1), places: map[string]int{"": 0}}
	for _, l := range t.Lanes {
		lane := timelineLane{Name: out.text(l.Name), Member: l.Member, Bars: out.bars(l.Bars), Faults: out.bars(l.Faults)}
		for _, m := range l.Marks {
			lane.Marks = append(lane.Marks, out.item(story.Span{From: m.At, To: m.At}, m.Kind, "", m.Says, m.Quote))
		}
		out.Lanes = append(out.Lanes, lane)
	}
	for _, a := range t.Arrows {
		item := out.item(a.Span, a.Kind, a.Label, "", a.Quote)
		item.Source, item.Target = a.Source, a.Target
		out.Arrows = append(out.Arrows, item)
	}
	for _, s := range steps {
		out.Steps = append(out.Steps, out.item(story.Span{From: s.At, To: s.At}, string(s.Kind), "", s.Says, s.Quote))
	}
	data, err := json.Marshal(out)
	return template.JS(data), err
}

func (t *timeline) bars(bars []story.Bar) (items []timelineItem) {
	for _, b := range bars {
		items = append(items, t.item(b.Span, b.Kind, b.Label, b.Says, b.Quote))
	}
	return items
}

func (t *timeline) item(s story.Span, kind, label, says, quote string) timelineItem {
	at := ends(s)
	return timelineItem{From: at[0], To: at[1], Kind: kind, Label: t.text(label), Says: t.text(says), Quote: quote}
}

func (t *timeline) text(english string) int {
	place, ok := t.places[english]
	if !ok {
		place = len(t.Texts)
		t.places[english], t.Texts = place, append(t.Texts, [2]string{english, inChinese(english)})
	}
	return place
}

// ends returns a span in seconds, to the microsecond.
func ends(s story.Span) [2]float64 {
	return [2]float64{float64(s.From/time.Microsecond) / 1e6, float64(s.To/time.Microsecond) / 1e6}
}
