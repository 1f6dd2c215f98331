package harness

import (
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestTheHistoryHasTheServersSettings(t *testing.T) {
	h, _ := measureSmall(t, 0, func(s *scenarios.Scenario) { s.Target.Election, s.Load.Total = 3*time.Second, 10 })
	if want := []string{"election timeout 3s"}; !slices.Equal(h.Meta.Setup, want) {
		t.Errorf("%q", h.Meta.Setup)
	}
	got := plans.SetupOf(&scenarios.Target{TLS: true, Front: "none", Args: map[string]string{"b": "2", "a": "1"}})
	if want := []string{"TLS", "--a=1", "--b=2"}; !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}
