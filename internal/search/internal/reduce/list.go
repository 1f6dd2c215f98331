package reduce

import (
	"errors"
	"fmt"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/search/internal/reduce/gotest"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// List is the result of the search for a list of requests.
type List struct {
	Scenario *scenarios.Scenario // nil = there is none
	WhyNone  string
	Run      campaign.Result // of the scenario; it was the lab's last run
	Remark   string          // which requests the faults send that the list doesn't show; "" = none

	root  string // of all runs
	calm  bool   // one client sends it, without faults
	seeds int    // of listSeeds others, how many showed the bug
}

// Test returns a Go test that shows the bug without Whitewater, or says why there is none.
func (l *List) Test(title string) (source []byte, whyNot error) {
	switch {
	case len(l.Scenario.Faults.At) > 0:
		return nil, errors.New("the bug needs faults")
	case len(l.Scenario.Target.Variables) > 0:
		return nil, errors.New("the bug needs other values for variables in the server's code")
	case needsTiming(l.Scenario):
		return nil, errors.New("the bug has only reproduced with goroutine pauses, message delays, or slow fsyncs")
	case !l.calm:
		return nil, errors.New("the bug doesn't reproduce if one client sends the requests one after the other")
	case l.seeds < listSeeds:
		return nil, fmt.Errorf("only %d of %d other seeds reproduced the bug with these requests, so a test would often miss it", l.seeds, listSeeds)
	}
	h, err := readHistory(l.root, l.Run.Summary.Meta.Run)
	if err != nil {
		return nil, err
	}
	return gotest.Write(title, l.Scenario, h)
}
