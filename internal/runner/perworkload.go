package runner

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// fitWorkloads leaves out a scenario's rates and clients for the workloads that a request has removed. It returns an error if the request
// itself sets a value that no workload takes.
func (c *Checked) fitWorkloads(req *Request, written *scenarios.Load) error {
	if err := takeAsOperations(req, c.Scenario); err != nil {
		return failure.Usage(err)
	}
	l := &c.Scenario.Load
	for _, change := range req.Changes {
		why := whyUnused(l, change)
		switch {
		case why == "":
		case change.Origin == FromCall, change.Origin == FromAxis && !strings.Contains(change.Value, "="): // its label would be false in every table
			return failure.Usagef("%s %s would have no effect: %s", change.Name, change.Value, why)
		default:
			c.Ineffective = append(c.Ineffective, fmt.Sprintf("%s=%s had no effect: %s", change.Name, change.Value, why))
		}
	}
	isRemoved := func(name string) bool {
		return slices.Contains(written.Workloads, name) && !slices.Contains(l.Workloads, name)
	}
	l.OwnRates, l.OwnClients = withoutKeys(l.OwnRates, isRemoved), withoutKeys(l.OwnClients, isRemoved)
	return nil
}

func withoutKeys[T any](values map[string]T, unwanted func(string) bool) map[string]T {
	values = maps.Clone(values)
	maps.DeleteFunc(values, func(key string, _ T) bool { return unwanted(key) })
	return values
}

// whyUnused says why an item of a change to the rate or the clients applies to no workload, or returns "".
func whyUnused(l *scenarios.Load, change Change) string {
	var what string
	var hasOwn, isShared bool
	switch change.Path {
	case "load.rate":
		what, hasOwn, isShared = "rate", len(l.OwnRates) > 0, slices.ContainsFunc(l.SharingRate(), canBePaced)
	case "load.clients":
		what, hasOwn, isShared = "clients", len(l.OwnClients) > 0, len(l.SharingClients()) > 0
	}
	if !hasOwn {
		return ""
	}
	takesOperations := change.Path == "load.rate" && change.Origin != FromAxis && len(operationsOf(l)) > 0
	for item := range strings.SplitSeq(change.Value, ",") {
		name, _, named := strings.Cut(item, "=")
		name = strings.TrimSpace(name)
		switch isForeign := named && !slices.Contains(l.Workloads, name); {
		case isForeign && takesOperations:
			return fmt.Sprintf("%s is neither a workload nor an operation of this run; allowed: %s, or the operations %s",
				name, strings.Join(l.Workloads, ", "), strings.Join(operationsOf(l), ", "))
		case isForeign:
			return fmt.Sprintf("%s isn't one of this run's workloads; allowed: %s", name, strings.Join(l.Workloads, ", "))
		case !named && !isShared:
			return fmt.Sprintf("each workload has its own %s; name one, as in %s=%s", what, l.Workloads[0], name)
		}
	}
	return ""
}

func canBePaced(name string) bool {
	w, err := workloads.Find(name)
	return err == nil && !w.Closed
}

// checkClaimedWorkloads returns a usage error if a claim names a workload that the scenario doesn't run.
func checkClaimedWorkloads(s *scenarios.Scenario) error {
	all, _ := harness.ParseClaims(s.Claims) // they are valid
	for _, c := range all {
		if c.Workload != "" && !slices.Contains(s.Load.Workloads, c.Workload) {
			return failure.Usagef("%sclaim %q: there is no workload %s, only %s", placeOf(c), c.Expr, c.Workload, strings.Join(s.Load.Workloads, ", "))
		}
	}
	return nil
}

// placeOf begins an error about a claim from a file.
func placeOf(c claims.Claim) string {
	if c.File == "" {
		return ""
	}
	return fmt.Sprintf("scenario %s:%d: ", c.File, c.Line)
}
