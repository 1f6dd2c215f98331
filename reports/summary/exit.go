package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// The exit codes. 2 is not among them: it is Go's own for an uncaught panic, which must not read as a verdict.
const (
	ExitPass        = 0
	ExitViolation   = 1
	ExitClaim       = 3
	ExitUnknown     = 4
	ExitEnvironment = 5
	ExitChanged     = 6 // only of a hunt that is asked to fail if a change alters an answer
	ExitUsage       = 64
	ExitInternal    = 70
	ExitHangup      = 129
	ExitInterrupt   = 130
	ExitTerminated  = 143
)

// precedence orders the exit codes, worst first. A proven violation outlives any later crash or interrupt.
var precedence = []int{
	ExitViolation, ExitInternal, ExitEnvironment, ExitUsage, ExitTerminated, ExitInterrupt, ExitHangup,
	ExitChanged, ExitUnknown, ExitClaim, ExitPass,
}

// Worst is the exit code of several runs together. A code that is not ours (2: an uncaught panic) counts as internal.
func Worst(codes ...int) int {
	worst := len(precedence) - 1
	for _, code := range codes {
		at := slices.Index(precedence, code)
		if at < 0 {
			at = slices.Index(precedence, ExitInternal)
		}
		worst = min(worst, at)
	}
	return precedence[worst]
}

// Findings are what an exit code is made of.
type Findings struct {
	Safety      checker.Verdict
	Claims      []claims.Verdict
	Unknown     bool // the coverage record has a blocking gap
	Environment bool
	Internal    bool
	Signal      int
	Expect      string   // "violation" inverts Safety
	Allow       []string // "unknown", "claim"

	onlyClaims bool // the history is imported, and has nothing for any check
	outage     bool // the checks lack evidence because the store failed its requests
}

// Exit is the exit code of a run, with what was allowed on the way to it.
func Exit(f Findings) (code int, allowed []string) {
	codes := []int{ExitPass}
	missed := slices.Contains(f.Claims, claims.Missed)
	claimFails := missed && !slices.Contains(f.Allow, "claim")
	switch {
	case f.Expect == "violation" && f.Safety == checker.Fail: // as it should be, whatever else stayed open
	case f.Expect == "violation":
		codes = append(codes, ExitUnknown)
	case f.Safety == checker.Fail:
		codes = append(codes, ExitViolation)
	case claimFails && (f.outage || f.onlyClaims && !f.Unknown):
	case f.Safety != checker.Pass || f.Unknown:
		codes = append(codes, ExitUnknown)
	}
	if missed {
		codes = append(codes, ExitClaim)
	}
	// A missed claim is missed, whatever another one would have shown.
	if slices.Contains(f.Claims, claims.Inconclusive) && (!missed || slices.Contains(f.Allow, "claim")) {
		codes = append(codes, ExitUnknown)
	}
	if f.Environment {
		codes = append(codes, ExitEnvironment)
	}
	if f.Internal {
		codes = append(codes, ExitInternal)
	}
	if f.Signal != 0 {
		codes = append(codes, f.Signal)
	}
	kept := codes[:0]
	for _, c := range codes {
		name := map[int]string{ExitUnknown: "unknown", ExitClaim: "claim"}[c]
		if name == "" || !slices.Contains(f.Allow, name) {
			kept = append(kept, c)
		} else if !slices.Contains(allowed, name) {
			allowed = append(allowed, name)
		}
	}
	return Worst(kept...), allowed
}

// ExitBesideMissedClaim is the run's exit code if another run of the same series has missed a claim. It differs if only a claim is
// inconclusive, or if an outage explains the gaps.
func (s *Summary) ExitBesideMissedClaim() int {
	if s.Exit != ExitUnknown {
		return s.Exit
	}
	f := s.findings
	f.Claims = append(slices.Clone(f.Claims), claims.Missed)
	code, _ := Exit(f)
	return code
}

var words = map[int]string{
	ExitPass: "PASS", ExitViolation: "VIOLATION", ExitClaim: "CLAIM MISSED", ExitUnknown: "UNKNOWN",
	ExitEnvironment: "ENVIRONMENT", ExitUsage: "USAGE", ExitInternal: "INTERNAL ERROR", ExitInterrupt: "INTERRUPTED",
	ExitTerminated: "INTERRUPTED", ExitHangup: "INTERRUPTED", ExitChanged: "CHANGED",
}

// Interrupted reports whether an exit code says that a signal ended the run.
func Interrupted(code int) bool { return words[code] == words[ExitInterrupt] }

// Word is the verdict of an exit code in capitals.
func Word(code int) string { return cmp.Or(words[code], words[ExitInternal]) }

// crashAfterRefusal describes a crash that followed a refusal of a member's simulated disk, or returns "".
func crashAfterRefusal(h *history.History) string {
	for i := range h.Evidence {
		for _, x := range h.Evidence[i].Exits {
			if x.Refused != "" {
				return fmt.Sprintf("%s crashed at %s, right after its simulated disk had refused the system call %s", h.Evidence[i].Node, h.When(x.At), x.Refused)
			}
		}
	}
	return ""
}

// conclude sets the verdict, the exit code and the reason.
func (s *Summary) conclude(h *history.History, opts Options) {
	if cause := cmp.Or(checker.Shortage(h), crashAfterRefusal(h)); cause != "" { // it comes first, because it explains what else went wrong
		opts.Environment = strings.TrimSuffix(cause+"\n"+opts.Environment, "\n")
	}
	s.account(h)
	_, blocked := s.blockingGap()
	f := Findings{
		Safety: checker.Overall(s.Checks), Unknown: blocked, Environment: opts.Environment != "",
		Internal: opts.Internal != "", Signal: opts.Signal, Expect: s.Expect, Allow: opts.Allow,
		onlyClaims: h.Meta.HasTrait(traits.Imported) && s.count(checker.Skipped) == len(s.Checks),
		outage:     s.outageExplainsGaps(h),
	}
	for _, c := range s.Claims {
		f.Claims = append(f.Claims, c.Verdict)
	}
	s.Exit, s.Allowed = Exit(f)
	s.Verdict = Word(s.Exit)
	s.Reason, s.findings = s.reason(h, opts, f), f
	if s.Exit == ExitEnvironment || s.Exit == ExitInternal {
		s.Reason, s.Details = headline(s.Reason)
	} else if opts.Environment != "" {
		problem, _ := headline(opts.Environment)
		s.Warnings = append(s.Warnings, problem)
	}
	if s.cut != "" && s.Reason != s.cut {
		s.Warnings = append(s.Warnings, s.cut)
	}
	if s.Space != nil {
		s.Warnings = append(s.Warnings, s.Space.warnings(s.Reproduce.Commands.Etcdctl)...)
	}
	if r, ok := s.mainRefusal(); ok {
		s.Warnings = append(s.Warnings, r.String())
	}
	s.Warnings = slices.Concat(s.Warnings, s.harmWarnings(h), s.withheld(), s.connectionWarnings())
	if s.Meta.DeniedSince > s.Meta.LoadEnd { // the figures hold, but final reads are missing
		s.Warnings = append(s.Warnings, credentialsExpired)
	}
	if limit := s.Limited(); limit != "" {
		s.Warnings = append(s.Warnings, limit)
	}
	if behind := s.Backlog(); behind != "" {
		s.Warnings = append(s.Warnings, behind)
	}
	if s.Latency.Sparse {
		s.Warnings = append(s.Warnings, "there are no per-second metrics: the history spans days and has fewer operations than seconds")
	}
	s.Warnings = slices.Concat(s.Warnings, s.yieldWarnings(), s.otherFindings(), s.aboutKnown())
	for _, r := range s.Checks {
		s.Warnings = append(s.Warnings, r.Explained...)
	}
	s.Warnings = append(s.Warnings, opts.Warnings...)
}

// CutOff says where the history of a run ends that did not come to its end; "" if it did. What would have happened later is
// not known, so such a run can show a violation, but never passes.
func CutOff(h *history.History, lastReturn time.Duration) string {
	if !h.Meta.Cut() {
		return ""
	}
	end := h.Meta.LoadEnd
	if h.Meta.FinalEnd == 0 { // it was killed: its last answer is the end
		end = max(end, lastReturn)
	}
	return fmt.Sprintf("the run was cut off at %s; the verdict covers only the part before that", claims.ShowDuration(max(0, end-h.Start())))
}

func (s *Summary) reason(h *history.History, opts Options, f Findings) string {
	switch s.Exit {
	case ExitViolation:
		return s.violation()
	case ExitInternal:
		return opts.Internal
	case ExitEnvironment:
		return opts.Environment
	case ExitInterrupt, ExitTerminated, ExitHangup:
		if s.cut != "" {
			return s.cut
		}
		if s.Total == 0 {
			return "the run was interrupted before its load began"
		}
		return "the run was interrupted after its load; the recorded part has no violation"
	case ExitClaim: // the verdict says that a claim was missed
		text, missed := s.describeClaim(claims.Missed), 0
		for _, c := range s.Claims {
			if c.Verdict == claims.Missed {
				missed++
			}
		}
		if missed > 1 {
			text += fmt.Sprintf(" (and %d more)", missed-1)
		}
		return text
	case ExitUnknown:
		return s.unknownReason(h, f)
	}
	switch {
	case s.Expect == "violation" && f.Safety == checker.Fail:
		return "found the expected violation: " + s.violation()
	case len(s.Allowed) > 0:
		return "passes only because of --allow: " + s.unknownReason(h, f)
	}
	text := spelling.Count(s.count(checker.Pass), "check") + " passed"
	if met := len(s.Claims); met > 0 {
		text += ", " + spelling.Count(met, "claim") + " met"
	}
	for _, title := range s.Accepted {
		text += "; accepted: " + title
	}
	return text
}

func (s *Summary) unknownReason(h *history.History, f Findings) string {
	stall := slices.IndexFunc(s.Checks, func(r checker.Result) bool { return r.Checker == "availability" && r.Verdict == checker.Unknown })
	switch {
	case s.Expect == "violation" && f.Safety != checker.Fail:
		return "expected a violation, found none"
	case s.cut != "":
		return s.cut
	case stall >= 0: // it explains why other checks have too little evidence
		return "availability: " + s.Checks[stall].Why
	case h.Meta.Incomplete != "" && s.count(checker.Skipped) == len(s.Checks):
		return "nothing was checked: " + h.Meta.Incomplete
	case h.Meta.Incomplete != "": // it also limits what the other checks' passes mean
		return "not everything was checked: " + h.Meta.Incomplete
	case s.first(checker.Unknown) != "":
		return s.first(checker.Unknown)
	case f.Safety == checker.Unknown:
		return "no check had anything to check"
	}
	if gap, blocked := s.blockingGap(); blocked {
		return gap
	}
	missed, open := s.firstClaim(claims.Missed), s.firstClaim(claims.Inconclusive)
	if missed != "" && open != "" { // the missed claim is allowed
		return missed + "; " + open
	}
	return missed + open
}

func (s *Summary) first(v checker.Verdict) string {
	for _, r := range s.Checks {
		if r.Verdict == v {
			if v == checker.Fail {
				return r.Why
			}
			return r.Checker + ": " + r.Why
		}
	}
	return ""
}

// firstClaim is describeClaim with the verdict.
func (s *Summary) firstClaim(v claims.Verdict) string {
	if text := s.describeClaim(v); text != "" {
		return "claim " + v.String() + ": " + text
	}
	return ""
}

// describeClaim describes the first claim with a verdict, or returns "".
func (s *Summary) describeClaim(v claims.Verdict) string {
	for _, c := range s.Claims {
		if c.Verdict == v {
			return c.Expr + ", " + cmp.Or(c.Why, "measured "+c.ShowValue())
		}
	}
	return ""
}

func (s *Summary) count(v checker.Verdict) (n int) {
	for _, r := range s.Checks {
		if r.Verdict == v {
			n++
		}
	}
	return n
}
