package simulation

import (
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
)

// A run is judged outside of the simulation, so users needn't wait for reports and pages to compile again.
func TestHarnessesHaveNoReports(t *testing.T) {
	for _, harness := range []source{etcdHarness, storeHarness} {
		list := gocommand.New(t.Context(), "list", "-C", "../..", "-deps", "-tags="+harness.tags, harness.own)
		list.Env = append(list.Environ(), "GOOS=linux", "GOARCH=amd64")
		out, err := list.Output()
		if err != nil || !strings.Contains(string(out), "/whitewater/harness\n") {
			t.Fatalf("the packages of %s: %v\n%s", harness.own, err, out)
		}
		for _, pkg := range []string{"reports", "reports/summary", "internal/reporting/html", "internal/reporting/terminal"} {
			if strings.Contains(string(out), "/whitewater/"+pkg+"\n") {
				t.Errorf("%s imports %s", harness.own, pkg)
			}
		}
	}
}
