package html

import (
	"math"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// overview is what the top of a report shows beside the verdict, in the same order as the terminal.
type overview struct {
	Opinion string // of Porcupine; "" = it wasn't asked
	Picture string // the address of its picture; "" = there is none
	Speed   summary.Speed
	Open    bool // latencies count from the planned start
	Columns []string
	Bars    []histogramBar
}

type histogramBar struct {
	summary.Bar
	Percent int // of the longest bar's width
}

func newOverview(s *summary.Summary, folder string) overview {
	const mostRows, mostBars = 8, 8
	o := overview{Columns: summary.SpeedColumns, Open: s.Latency.Open}
	if opinion := summary.Opinion(s); opinion != nil {
		o.Opinion = summary.SayOpinion(opinion)
		if opinion.Picture != nil {
			o.Picture = linkTo(folder, verdict.PorcupinePage)
		}
	}
	if s.Timed() && s.Headline() == nil && s.Timeline == nil { // speed is beside the point of a violation
		o.Speed = summary.SpeedOf(s, mostRows)
		for _, bar := range summary.HistogramOf(s, o.Speed.Phase, mostBars) {
			o.Bars = append(o.Bars, histogramBar{bar, int(math.Ceil(100 * bar.Length))})
		}
	}
	return o
}
