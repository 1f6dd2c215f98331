package summary

import (
	"fmt"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// Yield says how much of the answered load was real work. A store needs less time for a conflict or for an absent key.
type Yield struct {
	// Commits and Conflicts are the transactions and compare-and-swaps whose conditions held, and those that lost.
	Commits   int64 `json:"commits"`
	Conflicts int64 `json:"conflicts"`
	// Aborted are the conflicts of compare-and-swaps by version. Most of them end after their read.
	Aborted int64 `json:"aborted,omitempty"`
	// Retries are the conflicts after which the client tried again. They don't count as operations.
	Retries     int64 `json:"retries"`
	Reads       int64 `json:"reads"`
	AbsentReads int64 `json:"absent_reads"`

	unconfirmed int64 // conflicts that an imported history only records as failures
}

func (y *Yield) add(op *history.Op) {
	req, res := &op.Request, &op.Result
	switch conditional := req.Kind == history.CAS || len(req.If) > 0; {
	case latency.IsLostSwap(op):
		y.Conflicts++
		y.unconfirmed++
	case res.Outcome != history.OK:
	case req.Kind == history.Get || req.Kind == history.Range:
		if y.Reads++; len(res.KVs) == 0 && res.Count == 0 {
			y.AbsentReads++
		}
	case conditional && res.Succeeded:
		y.Commits++
	case res.Aborted:
		y.Conflicts++
		y.Aborted++
	case conditional:
		if y.Conflicts++; req.Step {
			y.Retries++
		}
	}
}

// leastForShare is the number of operations below which a share of them is not worth a warning.
const leastForShare = 50

// yieldWarnings says if the figures mostly describe requests that achieved nothing.
func (s *Summary) yieldWarnings() (warnings []string) {
	y := s.Yield
	if s.Meta.Clients == 0 || s.Meta.ExistingKeys != "" || s.Meta.Simulated && s.Work == nil { // nothing was measured, or bench says it
		return nil
	}
	if y.Reads >= leastForShare && 2*y.AbsentReads > y.Reads {
		warnings = append(warnings, fmt.Sprintf("%s of %s reads found no key; the records workload writes its keys before it reads them",
			claims.Thousands(y.AbsentReads), claims.Thousands(y.Reads)))
	}
	if lost, all := y.Conflicts-y.Retries, int64(s.Operations()); all >= leastForShare && 2*lost > all {
		warnings = append(warnings, fmt.Sprintf("%s of %s operations lost a conflict; the stm workload retries, and only counts commits",
			claims.Thousands(lost), claims.Thousands(all)))
	}
	return warnings
}

// conflictParts leaves out runs with faults: their workloads seek conflicts, to test them. It always shows aborts, which lower the latencies,
// and the failed swaps of an imported history.
func (s *Summary) conflictParts() []string {
	y := s.Yield
	if y.Aborted > 0 {
		return []string{fmt.Sprintf("%s conditional writes succeeded, and %s were aborted, which may take only a read",
			claims.Thousands(y.Commits), claims.Thousands(y.Aborted))}
	}
	if y.unconfirmed > 0 {
		return []string{fmt.Sprintf("%s conditional writes succeeded, and %s failed, which count as conflicts and not as errors",
			claims.Thousands(y.Commits), claims.Thousands(y.Conflicts))}
	}
	if y.Conflicts == 0 || y.Retries == 0 && (len(s.Faults) > 0 || s.Meta.Clients == 0) {
		return nil
	}
	if y.Retries == y.Conflicts {
		return []string{fmt.Sprintf("%s transactions committed, and %s attempts conflicted and were retried",
			claims.Thousands(y.Commits), claims.Thousands(y.Conflicts))}
	}
	return []string{fmt.Sprintf("%s conditional writes succeeded, and %s conflicted", claims.Thousands(y.Commits), claims.Thousands(y.Conflicts))}
}
