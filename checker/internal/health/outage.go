package health

import (
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/doubt"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

var (
	// silenceDoubts are those of the check "activity" for a run that has enough operations, but none for a long time.
	silenceDoubts = []string{doubt.NoService, doubt.IdlePhase}
	// serviceDoubts are all the reasons for which a check is unknown if the store fails its requests.
	serviceDoubts = append([]string{
		doubt.TooFewOperations, doubt.TooFewOfAKind, doubt.NothingReadBack, doubt.MissingFinalReads, doubt.UnknownElectionTimeout,
		doubt.NotRecovered, doubt.FaultNeverStruck, doubt.LargeStore, doubt.LossyStore, doubt.SlowStarter, doubt.FloodedStore,
		excuse.SplitVotes, excuse.Overloaded, excuse.BusyMember, excuse.DamagedMember,
	}, silenceDoubts...)
)

// LacksService reports whether a check is unknown for a reason that an outage of the store would explain.
func LacksService(r verdict.Result) bool {
	return r.Verdict == verdict.Unknown && slices.Contains(serviceDoubts, r.Doubt)
}

// AcceptOutage returns a copy of the results in which the check "activity" passes for a given reason, if an outage is its only doubt.
// Otherwise, it returns the results as they are, and false.
func AcceptOutage(results []verdict.Result, why string) ([]verdict.Result, bool) {
	at := slices.IndexFunc(results, func(r verdict.Result) bool {
		onlySilence := slices.Contains(silenceDoubts, r.Doubt) && !slices.ContainsFunc(r.Coverage, history.Coverage.Blocks)
		return r.Checker == "activity" && r.Verdict == verdict.Unknown && onlySilence
	})
	if at < 0 {
		return results, false
	}
	results = slices.Clone(results)
	r := &results[at]
	r.Details = append([]string{r.Why}, r.Details...)
	r.Verdict, r.Doubt, r.Why = verdict.Pass, "", why
	return results, true
}
