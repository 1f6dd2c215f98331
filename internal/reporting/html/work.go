package html

import (
	"fmt"

	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// flame is a flame graph, with callers above their callees.
type flame struct {
	Title  string
	Height int
	Boxes  []box
	Causes []blamed
	Less   bool // it shows savings
}

// box is a call in a flame graph. Left and Width are percentages.
type box struct {
	Left, Width string
	Top         int
	Name, Title string
	Class       string
}

// blamed is a function that accounts for a part of a difference.
type blamed struct {
	Name, Function, How, Share, Width string
}

const (
	boxHeight = 19
	narrowest = .012 // of the graph's width
	deepest   = 40
)

// workFlames returns the flame graphs of a run whose work was profiled.
func workFlames(s *summary.Summary) (all []flame) {
	if s.Work == nil || s.Profile == nil {
		return nil
	}
	for _, kind := range []work.Kind{work.Instructions, work.Allocated, work.Syncs} {
		if f := flameOf(work.Kinds[kind].Title, kind, s.Profile.Tree(kind)); len(f.Boxes) > 0 {
			all = append(all, f)
		}
	}
	return all
}

func flamesOf(c *compare.Comparison) (all []flame) {
	for _, e := range c.Explanations {
		m, _ := work.Find(e.Row.Metric) // only work has explanations
		f := flameOf(e.Title(), m.Kind, e.Calls)
		f.Less = e.Row.To < e.Row.From
		for _, cause := range e.Causes {
			f.Causes = append(f.Causes, blamed{
				work.ShortName(cause.Function), cause.Function, compare.Describe(cause), fmt.Sprintf("%.0f %%", 100*cause.Share), percent(cause.Share),
			})
		}
		all = append(all, f)
	}
	return all
}

func flameOf(title string, kind work.Kind, root *work.Call) flame {
	f := flame{Title: title}
	var draw func(caller *work.Call, left float64, depth int)
	draw = func(caller *work.Call, left float64, depth int) {
		for _, call := range caller.Callees {
			share, class := call.Amount/root.Amount, "library"
			if !(share >= narrowest) || depth == deepest {
				return
			}
			if call.Blamed {
				class = "blamed"
			} else if wire.Own(call.Function) {
				class = "own"
			}
			f.Boxes = append(f.Boxes, box{
				Left: percent(left), Width: percent(share), Top: depth * boxHeight, Name: work.ShortName(call.Function), Class: class,
				Title: fmt.Sprintf("%s: %s (%.1f %%)", call.Function, kind.Show(call.Amount), 100*share),
			})
			f.Height = max(f.Height, (depth+1)*boxHeight)
			draw(call, left, depth+1)
			left += share
		}
	}
	draw(root, 0, 0)
	return f
}
