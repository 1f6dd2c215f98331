package html

import (
	"math"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/reporting/result"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// overview is what the top of a report shows beside the verdict: the blocks of the terminal's result, in the same order.
type overview struct {
	result.Result
	Opinion string // of Porcupine; "" = it wasn't asked
	Picture string // the address of its picture; "" = there is none
}

func newOverview(s *summary.Summary, brief result.Result, folder string) overview {
	o := overview{Result: brief}
	if opinion := summary.Opinion(s); opinion != nil {
		o.Opinion = summary.SayOpinion(opinion)
		if opinion.Picture != nil {
			o.Picture = linkTo(folder, verdict.PorcupinePage)
		}
	}
	return o
}

// barPercent is a bar's length as a share of the longest one.
func barPercent(length float64) int { return int(math.Ceil(100 * length)) }
