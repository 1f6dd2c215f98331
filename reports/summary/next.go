package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// Step is a command that can be pasted into a shell as it is, and what it is good for.
type Step struct {
	Command string `json:"command"`
	Purpose string `json:"purpose"` // "finds the fewest faults that still cause the violation"
}

// Commands are the commands from which the next step is chosen. One that is empty isn't possible for this run.
type Commands struct {
	Program   string   // how the program is called: "whitewater"
	Replay    string   // repeats the run once
	Several   string   // repeats it a few times
	UntilFail string   // repeats it until it doesn't pass
	OtherSeed string   // runs it with the next seed; only if it was simulated, so that a replay would end in the same way
	Stop      string   // repeats it, and takes --stop-at; only if it was simulated
	Shrink    string   // repeats it with fewer faults
	Longer    string   // repeats it, and takes --duration
	Overtime  string   // repeats it with overtime, if it had none
	AtRate    string   // repeats it, and takes --rate
	FindMax   string   // repeats it at other rates
	Changed   string   // repeats it, and takes flags that change the scenario
	Upgrades  []string // the scenario's releases after the first one
	Doctor    string   // examines the machine, if the store is the built-in one on this machine
	Check     []string // checks the history again: the command, then each flag with its value
	Etcdctl   string   // etcdctl with the flags that reach the cluster, if that existed before
	// These repeat the run with a change that gets around a limit of the store.
	SmallerValues, SmallerTxns, Lighter, NoQuota string
	// Limits are those with which the history was checked.
	Limits checker.Limits
}

// Next is the step that helps most after this result; nil after a pass.
func (s *Summary) Next() *Step {
	return firstPossible(s.steps(Step{s.Reproduce.Commands.check("--html report.html"), "writes a report with the details of every check"}))
}

// NextAfterReport is Next for somebody who is already reading the HTML report. It is nil if no other step helps.
func (s *Summary) NextAfterReport() *Step { return firstPossible(s.steps(Step{})) }

func firstPossible(steps []Step) *Step {
	for _, step := range steps {
		if step.Command != "" {
			return &step
		}
	}
	return nil
}

// steps are those that would help, the best first, whether they are possible or not. Writing a report is the last resort.
func (s *Summary) steps(report Step) []Step {
	c := s.Reproduce.Commands
	switch s.Exit {
	case ExitPass:
		return nil
	case ExitViolation:
		again := Step{c.UntilFail, "tries to reproduce the violation; timing differs between runs"}
		if c.OtherSeed != "" {
			again = Step{c.Replay, "reproduces the violation; with the same build, a simulation always has the same result"}
		}
		if repair := s.repair(); repair.Command != "" {
			return []Step{repair}
		}
		if stop := s.stop(); stop.Command != "" {
			return []Step{stop}
		}
		if len(s.Faults) > 1 {
			return []Step{{c.Shrink, "finds the fewest faults that still cause the violation"}, again, report}
		}
		return []Step{again, report}
	case ExitClaim:
		again := Step{c.Several, "shows whether the claim is missed every time"}
		steps := s.againstRefusal()
		if s.dependsOnRate() {
			steps = append(steps, Step{c.FindMax, "finds the highest rate at which all claims are met"})
		}
		return append(steps, again, report)
	case ExitUnknown:
		return slices.Concat(s.againstRefusal(), s.deciding(), []Step{c.again("tries again, with the same requests and faults"), report})
	case ExitEnvironment:
		steps := s.Space.steps(c)
		if s.Meta.LoadStart == 0 { // the preload may have been refused
			steps = append(steps, s.againstRefusal()...)
		}
		return append(steps, Step{c.Doctor, "shows what this machine lacks"}, Step{c.Replay, "tries again, once the problem above is fixed"}, report)
	case ExitInternal:
		return []Step{{extended(c.Program, "version"), "prints the versions for a bug report: this is a bug in Whitewater, not in the store"}, report}
	}
	return []Step{{c.Replay, "repeats the run from its start"}, {c.check(), "checks the history again"}}
}

// stop is the step that stops a simulated cluster at the decisive moment if experiments have found one, or else at the first symptom.
func (s *Summary) stop() Step {
	symptom := s.cause()
	if s.Reproduce.Commands.Stop == "" || symptom == nil {
		return Step{}
	}
	first := symptom.Sightings[0]
	purpose := "stops the cluster at the decisive moment and prints stack traces; with --debug, it waits for Delve"
	at, member, found := s.Cause.Decisive()
	if !found {
		at = min(first.At, max(s.Meta.FinalEnd, s.Meta.LoadEnd)) - s.Meta.LoadStart - time.Millisecond // a member that crashes is still there
		purpose = "stops the cluster at the first symptom and prints stack traces; with --debug, it waits for Delve"
	}
	if s.Cause == nil {
		purpose = "stops the cluster at the first symptom and prints stack traces; shrink --simulate searches for the cause"
	}
	if at <= 0 { // the symptom came before the load
		return Step{}
	}
	command := fmt.Sprintf("%s --stop-at %.3fs", s.Reproduce.Commands.Stop, at.Seconds())
	if node := cmp.Or(history.NodeID(member), first.Node); slices.Contains(s.Meta.Nodes, node) {
		command += " --member " + string(node)
	}
	return Step{command, purpose}
}

// repair is the step that gets around a known bug of upgrades, if the violation is one.
func (s *Summary) repair() Step {
	c := s.Reproduce.Commands
	suspects, _ := s.suspects()
	if len(suspects) != 1 || suspects[0].Repair == "" || c.Changed == "" {
		return Step{}
	}
	first := suspects[0].Repair
	branch := first[:strings.LastIndexByte(first, '.')+1]
	later := slices.DeleteFunc(slices.Clone(c.Upgrades), func(release string) bool { return strings.HasPrefix(release, branch) })
	return Step{
		Command: c.Changed + " --upgrades " + strings.Join(append([]string{first}, later...), ","),
		Purpose: "upgrades to " + first + " first, which repairs the members' data",
	}
}

// dependsOnRate reports whether a lower rate may meet the claims: a latency was missed in an open loop without faults, and no claim asks
// for a rate.
func (s *Summary) dependsOnRate() bool {
	slow := func(c claims.Judged) bool {
		return c.Verdict == claims.Missed && c.Metric.PerOp && c.Unit == claims.Duration
	}
	rate := func(c claims.Judged) bool { return c.Unit == claims.Rate }
	return s.Latency.Paced().Open && len(s.Faults) == 0 && slices.ContainsFunc(s.Claims, slow) && !slices.ContainsFunc(s.Claims, rate)
}

// deciding are the steps that may decide what is unknown, in the order in which the reason is chosen.
func (s *Summary) deciding() (steps []Step) {
	c := s.Reproduce.Commands
	unknown := func(is func(*checker.Result) bool) bool {
		return slices.ContainsFunc(s.Checks, func(r checker.Result) bool { return r.Verdict == checker.Unknown && is(&r) })
	}
	memory := "--checker-memory " + units.Size(max(2*c.Limits.MemoryBytes, checker.DefaultMemoryBytes)).String()
	switch {
	case s.cut != "":
		return []Step{{c.Replay, "repeats the run from its start"}}
	case unknown(func(r *checker.Result) bool { return r.Reached(verdict.MemoryLimit) }):
		return []Step{{c.check(memory), "checks the same history again, with a higher memory limit"}}
	case unknown(func(r *checker.Result) bool { return r.Reached(verdict.TimeLimit) }):
		limit := units.FormatDuration(max(5*c.Limits.Timeout, checker.DefaultTimeout))
		return []Step{{c.check("--checker-timeout " + limit), "checks the same history again, with a higher time limit"}}
	case unknown(func(r *checker.Result) bool { return r.Porcupine != nil && r.Porcupine.Alone }):
		return []Step{{c.check("--porcupine also"), "lets Whitewater's own checker decide what is too hard for Porcupine"}}
	case unknown(func(r *checker.Result) bool { return r.OtherWriters }):
		return []Step{{c.Replay, "tries again; first stop the other clients that write to the store"}}
	case slices.ContainsFunc(s.Faults, func(f Fault) bool { return f.Failed(history.MissedServer) }):
		return []Step{{c.Replay, "tries again, once the target file's command starts the server itself, and not through a daemon such as Docker's"}}
	case unknown(func(r *checker.Result) bool { return r.Doubt == "files-outside-data" }):
		return []Step{{c.Replay, "tries again, once the store keeps its files in {data}, or compose.data lists their directories"}}
	case s.isBlockedBy(history.CoversTargets), unknown(func(r *checker.Result) bool {
		return r.Doubt == "ambiguous-response" || strings.HasPrefix(r.Doubt, "status.")
	}):
		return []Step{{c.Replay, "tries again, once you have corrected the target file"}}
	case s.Meta.Client != "" && !s.Meta.Simulated && c.Changed != "" && slices.ContainsFunc(s.Faults, s.unprovenPartition):
		return []Step{{c.changed("--net"), "gives each member its own network, so that no traffic can bypass a partition"}}
	case s.Meta.ElectionTimeout == 0 && s.Meta.Client != "" && c.Changed != "" &&
		unknown(func(r *checker.Result) bool { return r.Doubt == "unknown-election-timeout" || r.Doubt == "no-service" }):
		return []Step{{c.changed("--election-timeout 1s"), "evaluates the outage; use your store's own value, and add it to the target file as election-timeout"}}
	case s.Expect == "violation" && s.findings.Safety != checker.Fail:
		return []Step{{c.Several, "tries several times; timing differs between runs"}}
	case slices.ContainsFunc(s.Faults, func(f Fault) bool { return f.Does(history.Writes) && !f.TookEffect && !f.Unverified }):
		return []Step{{c.Replay, "tries again, once the command works"}}
	case s.Meta.Total > s.Operations() && c.Changed != "" && len(s.Faults) == 0:
		return []Step{{fmt.Sprintf("%s --total %d", c.Changed, s.Meta.Total), "sends all operations, without a time limit"}}
	case s.Meta.Planned > len(s.Faults) && c.Overtime != "":
		return []Step{{c.Overtime, "keeps the load running until the late faults have happened"}}
	case s.Meta.Planned > len(s.Faults), slices.ContainsFunc(s.Faults, func(f Fault) bool { return !f.TookEffect && !f.Repeated && !f.Unverified }):
		return []Step{c.again("tries the same faults again; on a busy machine, a fault may come too late or have no effect")}
	case unknown(func(r *checker.Result) bool { return r.Doubt == "too-few-operations" }):
		if s.Meta.Total > 0 {
			more := fmt.Sprint("--total ", max(5*s.Meta.Total, 200))
			return []Step{{c.changed(more), "sends enough operations for a verdict; they need a larger --total"}}
		}
		return []Step{{c.lasting(max(5*s.Latency.Length, 10*time.Second)), "runs longer, so that there are enough operations"}}
	case s.count(checker.Skipped) == len(s.Checks) && s.Meta.Incomplete == "", s.needsChosen && slices.ContainsFunc(s.Checks, s.isSkippedChoice):
		return []Step{{extended(c.Program, "list checks"), "describes each check; select checks with --checks"}}
	case s.findings.Safety != checker.Pass:
		return nil
	case slices.ContainsFunc(s.Gaps, func(gap history.Coverage) bool { return gap.Blocks() && gap.Fault != "" }):
		return []Step{{c.lasting(2 * s.Latency.Length), "runs longer, so that there is time for every fault"}}
	case slices.ContainsFunc(s.Claims, leavesLossesOpen):
		return s.decidingLosses()
	case s.neededRate() > 0:
		return []Step{s.atNeededRate(), {c.Changed, "tries again; first change the scenario's load, so that it offers the claimed rate"}}
	case c.Changed != "" && len(s.Meta.Workloads) == 0 && slices.ContainsFunc(s.Claims, func(c claims.Judged) bool { return c.Stalled }):
		rate := fmt.Sprintf("--rate %.0f/s", max(1, s.Throughput()/2))
		return []Step{{c.changed(rate), "sends an open loop, which goes on while the store stalls"}}
	case s.fewClients() != "" && s.moreClients() != "" && slices.ContainsFunc(s.Claims, func(c claims.Judged) bool { return c.Limited }):
		return []Step{{c.changed(s.moreClients()), "adds clients whenever all are busy"}}
	case s.Limited() != "" && s.Busy() == "" && c.Lighter != "":
		return []Step{{c.Lighter, "measures a lighter load, which Whitewater can send on this machine"}}
	case s.Untrusted() != "" && !slices.ContainsFunc(s.Claims, needsLongerRun):
		return []Step{c.again("measures again; stop other programs on this machine first")}
	}
	var more time.Duration
	for _, claim := range s.Claims {
		unnoticed := claim.Metric.Name == "recovery.max" && claim.Verdict == claims.Inconclusive && claim.Lo < claim.Hi
		if unnoticed && c.Changed != "" {
			timeout := max(tenth, time.Duration(claim.Limit/4).Truncate(tenth))
			return []Step{{c.changed("--timeout " + units.FormatDuration(timeout)), "lets clients time out sooner, so that they notice when the cluster is back"}}
		}
		if needsLongerRun(claim) {
			more = max(more, claim.Longer)
		}
	}
	length := s.Latency.Length + max(more, s.Latency.Length)
	return []Step{{c.lasting(length), "runs longer, so that there are enough samples to decide the claims"}}
}

// leavesLossesOpen reports whether a claim about lost writes is inconclusive. A longer run never changes that.
func leavesLossesOpen(c claims.Judged) bool {
	return c.Metric.Name == "lost_writes" && c.Verdict == claims.Inconclusive
}

// decidingLosses returns the step that lets the checks notice a lost write before it is overwritten.
func (s *Summary) decidingLosses() []Step {
	c := s.Reproduce.Commands
	_, ranDurable := s.resultOf("durable")
	_, ranLinearizable := s.resultOf("linearizable")
	staleReads, _ := s.resultOf("serializable")
	switch {
	case !ranDurable || !ranLinearizable:
		return []Step{{c.check("--checks linearizable,durable,revisions"), "runs the checks that can rule out lost writes"}}
	case s.Meta.Judge != "linearizable" && (s.Meta.Lossy || staleReads.Verdict == checker.Pass):
		return []Step{{c.changed("--judge linearizable"), "requires every read to see the latest write, so that a loss shows before it is overwritten"}}
	}
	return []Step{{c.changed("--workload register"), "reads the keys while it writes them, so that a loss shows before it is overwritten"}}
}

// resultOf returns the result of a check, and whether that check was selected.
func (s *Summary) resultOf(check string) (checker.Result, bool) {
	at := slices.IndexFunc(s.Checks, func(r checker.Result) bool { return r.Checker == check })
	if at < 0 {
		return checker.Result{}, false
	}
	return s.Checks[at], true
}

// neededRate returns the highest request rate that an inconclusive claim needs, or 0.
func (s *Summary) neededRate() (rate float64) {
	for _, claim := range s.Claims {
		rate = max(rate, claim.NeededRate)
	}
	return rate
}

// atNeededRate is the step that repeats the run at neededRate, and for long enough to show that a rate is sustained.
func (s *Summary) atNeededRate() Step {
	const minLength = 12 * time.Second
	rate := s.neededRate()
	workload := s.Claims[slices.IndexFunc(s.Claims, func(c claims.Judged) bool { return c.NeededRate == rate })].Workload
	if workload == "" && !areAlike(s.Meta.Workloads) { // nothing says which of them should send more
		return Step{}
	}
	if m := s.Meta.Only(s.Meta.FindWorkload(workload)); m.Open && rate <= m.Rate { // the rate was high enough, but a part of the load was withheld
		return Step{}
	}
	flags := fmt.Sprintf("--rate %.0f/s", rate)
	if workload != "" {
		flags = fmt.Sprintf("--rate %s=%.0f/s", workload, rate)
	}
	if s.Meta.Total > 0 {
		flags += " --total 0"
	}
	if s.Meta.Total > 0 || s.Latency.Length < minLength {
		flags += " --duration " + units.FormatDuration(max(minLength, s.Latency.Length.Round(time.Second)))
	}
	return Step{extended(s.Reproduce.Commands.AtRate, flags), "sends enough requests per second to test the claimed rate"}
}

// needsLongerRun reports whether a claim lacks samples that a run of a reasonable length would have.
func needsLongerRun(c claims.Judged) bool {
	return c.Verdict == claims.Inconclusive && c.Longer > 0 && c.Longer < time.Hour
}

// again is the step that repeats an undecided run for this purpose.
func (c Commands) again(purpose string) Step {
	if c.OtherSeed != "" {
		return Step{c.OtherSeed, "tries the next seed; a replay of a simulation has the same result"}
	}
	return Step{c.Replay, purpose}
}

// check is the command that checks the history again, with these flags in place of those with the same names.
func (c Commands) check(flags ...string) string {
	if len(c.Check) == 0 {
		return ""
	}
	name := func(flag string) string { return flag[:cmp.Or(strings.IndexAny(flag, " =")+1, len(flag)+1)-1] }
	kept := slices.DeleteFunc(slices.Clone(c.Check), func(old string) bool {
		return slices.ContainsFunc(flags, func(flag string) bool { return name(flag) == name(old) })
	})
	return strings.Join(append(kept, flags...), " ")
}

// lasting is the command that repeats the run with a load of at least this length.
func (c Commands) lasting(length time.Duration) string {
	return extended(c.Longer, "--duration "+units.FormatDuration((length+time.Second-1).Truncate(time.Second)))
}

// changed is the command that repeats the run with these flags.
func (c Commands) changed(flags string) string { return extended(c.Changed, flags) }

// extended adds arguments to a command, unless that isn't possible for the run.
func extended(command, args string) string {
	if command == "" {
		return ""
	}
	return command + " " + args
}

// unprovenPartition reports whether a fault only cuts links, and the coverage record lacks the proof that it did.
func (s *Summary) unprovenPartition(f Fault) bool {
	onlyCuts := f.Does(history.CutsLinks) && !f.Does(history.Kills, history.Freezes)
	return onlyCuts && slices.ContainsFunc(s.coverage, func(c history.Coverage) bool { return c.Fault == f.Name && c.Blocks() })
}
