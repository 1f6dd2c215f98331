package runner

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// CheckClaimedMembers returns a usage error if a claim names a member that a cluster of a given size doesn't have.
func CheckClaimedMembers(s *scenarios.Scenario, size int) error {
	var members []history.NodeID
	for i := range size {
		members = append(members, history.NodeID(fmt.Sprintf("n%d", i+1)))
	}
	all, _ := harness.ParseClaims(s.Claims) // they are valid
	for _, c := range all {
		if c.Member == "" || slices.Contains(members, c.Member) {
			continue
		}
		return failure.Usagef("%sclaim %q: there is no member %s, only %s", placeOf(c), c.Expr, c.Member, verdict.NodeList(members))
	}
	return nil
}

// knowsMembers reports whether a scenario decides the names of the members. The endpoints of a running cluster don't follow it, and a
// Go test's own driver may not.
func (r *Runner) knowsMembers(s *scenarios.Scenario) bool {
	return !r.Connects && (r.Etcd != nil || traits.Of(s.Target.Name).Has(traits.Described))
}
