package runner

import (
	"fmt"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestTheDefaultRunUsesLists(t *testing.T) {
	plain := Change{Path: "target.name", Value: writeFile(t, "plain.yaml", directTarget)}
	withLists := Change{Path: "target.name", Value: writeFile(t, "lists.yaml", directTarget+"append: POST /{key} {value}\nread-list: GET /{key}\n")}
	for _, test := range []struct {
		changes        []Change
		load, untested string
	}{
		{[]Change{plain}, "[register]", ""},
		{[]Change{withLists}, "[register list-append] map[append:60 read:50 write:30]", "cas"},
		{[]Change{withLists, {Path: "load.workload", Value: "register"}}, "[register]", ""},
		{[]Change{withLists, {Path: "claims", Value: "read.p99 < 1s"}}, "[register]", "list-append"},
	} {
		c, err := localRunner().Check(t.Context(), Request{Name: scenarios.DefaultName, Default: true, Changes: test.changes})
		if err != nil {
			t.Fatal(err)
		}
		load, untested := fmt.Sprint(c.Scenario.Load.Workloads, c.Scenario.Load.Mix), fmt.Sprint(capability.Lines(c.Gaps()))
		if !strings.HasPrefix(load, test.load) || !strings.Contains(untested, test.untested) {
			t.Errorf("%v: got the load %s, and the gaps %s", test.changes, load, untested)
		}
	}
}
