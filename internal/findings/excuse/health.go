package excuse

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/crash"
	"github.com/whitewater-kv/whitewater/internal/findings/shortage"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
	"github.com/whitewater-kv/whitewater/internal/text/stacktrace"
)

// The excuses for crashes for which checks plead.
const (
	MachineRanOut   = "machine-ran-out"
	IntactDisk      = "intact-disk"
	UnrecordedFiles = "unrecorded-files"
)

var ofHealth = slices.Concat(ofCrashes, ofLiveness)

// crashKinds are all kinds of crashes except data races, busy loops, and other reports of sanitizers, which nothing excuses.
const crashKinds = "crashes: panic, fatal, runtime, exit, exception"

var ofCrashes = []Excuse{
	{
		Name:     MachineRanOut,
		Reason:   "the machine ran out of disk space, memory, file handles, ports, or threads, and no fault caused that",
		Unknown:  true,
		Symptoms: crashKinds + "; power-cuts: no-start; " + unreachableKinds,
		Covers:   duringOwnShortage,
	},
	{
		Name:     "missed-server",
		Reason:   "a kill didn't reach the member's server, so the process that Whitewater started next was a second copy",
		Unknown:  true,
		Symptoms: crashKinds + "; " + unreachableKinds,
		Covers: func(h *history.History, f *verdict.Finding) bool {
			var missed, killedBefore bool // in a storm, the first kill may have missed it unnoticed
			for i := range h.Faults {
				if fault := &h.Faults[i]; fault.Does(history.Kills) && slices.Contains(fault.Nodes, f.Node) {
					missed, killedBefore = missed || fault.Failed(history.MissedServer), killedBefore || fault.Start <= f.At
				}
			}
			return missed && killedBefore
		},
	},
	{
		Name:     "refused-call",
		Reason:   "a member crashed right after its simulated disk had refused a system call that a real disk has",
		Unknown:  true,
		Symptoms: crashKinds + "; " + unreachableKinds,
		Covers:   followsExit(func(x history.Exit) bool { return x.Refused != "" }),
	},
	{
		Name:     "container-not-started",
		Reason:   "Whitewater couldn't start the member's container, whose log says why",
		Unknown:  true,
		Symptoms: crashKinds + "; " + unreachableKinds,
		Covers:   followsExit(func(x history.Exit) bool { return x.NeverRan }),
	},
	{
		Name:     "restart-policy",
		Reason:   "a member exited without a crash, and its wrapper or its Compose file's restart policy may expect that",
		Unknown:  true,
		Symptoms: crashKinds + "; " + unreachableKinds,
		Covers:   followsExit(func(x history.Exit) bool { return x.Restartable }),
	},
	{
		Name:     "injected-error",
		Reason:   "the member crashed with the error that a fault was injecting: an I/O error, a full disk, or too little memory or too few files",
		Symptoms: crashKinds + "; assertions",
		Covers: func(h *history.History, f *verdict.Finding) bool {
			log := strings.Join(f.Log, "\n")
			namesError := shortage.Mentioned(log) || diskError.MatchString(log) || runtimeShortage.MatchString(log)
			return struck(h, f, refuses) && namesError && !isProgrammingError(h, f)
		},
	},
	{
		Name:     "late-disk-error",
		Reason:   "the crash message names a disk error that was injected earlier; a process may notice an error in background work much later",
		Symptoms: crashKinds,
		Covers: func(h *history.History, f *verdict.Finding) bool {
			return diedOf(f, diskError) && !isProgrammingError(h, f) && hadDiskErrors(h, f)
		},
	},
	{
		Name:     "damaged-files",
		Reason:   "the member crashed while a fault was damaging its files, and wrong data can cause any crash",
		Symptoms: crashKinds + "; assertions",
		Covers: func(h *history.History, f *verdict.Finding) bool {
			return struck(h, f, func(fault *history.Fault) bool { return fault.MayDamage(f.Node) })
		},
		Proves: func(h *history.History, f *verdict.Finding) bool { return struck(h, f, didDamage) },
	},
	{
		Name:     "unnamed-injected-error",
		Reason:   "the member exited while a fault made its disk fail or limited its resources, but its crash message doesn't name that error",
		Symptoms: crashKinds + "; assertions",
		Covers: func(h *history.History, f *verdict.Finding) bool {
			return struck(h, f, refuses) && !isProgrammingError(h, f)
		},
		Proves: stoppedForInjectedError,
	},
	{
		Name:     "connection-thread",
		Reason:   "a thread died of a connection or shutdown error, and many servers have one thread per connection",
		Symptoms: threadKinds,
		Covers:   lostThreadTo(stacktrace.Disconnect),
		Proves:   lostConnection,
	},
	{
		Name:     "unclear-report",
		Reason:   "a thread died, but its report doesn't show whether a broken connection was the cause",
		Guess:    true,
		Symptoms: threadKinds,
		Covers:   lostThreadTo(stacktrace.Unclear),
	},
	{
		Name:     "removed-member",
		Reason:   "a member that has been removed from the cluster exits, without a panic or a fatal error",
		Symptoms: "crashes: exit",
		Covers: func(h *history.History, f *verdict.Finding) bool {
			return exitedOnRemoval(h, f) && exitedOnPurpose(h, f)
		},
	},
	{
		Name:     "not-a-member",
		Reason:   "etcd refuses to start, with a fatal error about its membership, if it has been removed or its addition is incomplete",
		Etcd:     true,
		Symptoms: "crashes: fatal, panic",
		Covers: func(h *history.History, f *verdict.Finding) bool {
			return f.Crash != nil && notAMember.MatchString(f.Crash.Message) && (struck(h, f, removes) || notAddedAgain(h, f))
		},
	},
	{
		Name:     "out-of-memory",
		Reason:   "the member ran out of memory, and an earlier fault may have left it with too little",
		Guess:    true,
		Symptoms: crashKinds,
		Covers: func(_ *history.History, f *verdict.Finding) bool {
			return f.Crash != nil && shortage.OfMemory(f.Crash.Message)
		},
	},
	{
		Name:     "killed-from-outside",
		Reason:   "Whitewater didn't kill it, so the system may have had no memory left",
		Guess:    true,
		Symptoms: "crashes: exit",
		Covers:   func(h *history.History, f *verdict.Finding) bool { return exitStatus(h, f) == crash.Killed },
	},
	{
		Name:     IntactDisk,
		Reason:   "the member's files looked intact after the power cut, so the way it was started may be at fault",
		Guess:    true,
		Symptoms: "power-cuts: no-start",
	},
	{
		Name:     UnrecordedFiles,
		Reason:   "a member wrote files in a way that wasn't recorded, so the disk that it was started from may lack what it had synced",
		Guess:    true,
		Symptoms: "power-cuts: lost",
	},
}

// notAMember matches etcd's reasons for not starting as a member of a cluster.
var notAMember = regexp.MustCompile(`couldn't find local name|server is stopping|has been permanently removed|has already been bootstrapped|` +
	`error validating peerURLs|cannot fetch cluster info from peer urls`)

// struck reports whether a fault that fits may have ended the member's process at the time of the finding.
func struck(h *history.History, f *verdict.Finding, fits func(*history.Fault) bool) bool {
	return slices.ContainsFunc(h.Faults, func(fault history.Fault) bool {
		return fits(&fault) && fault.Ends(f.Node, min(max(fault.Start, f.From), f.At))
	})
}

// diskError matches the errors that faults have a disk return.
var diskError = regexp.MustCompile(`(?i)input/output error|no space left on device|\bE(?:IO|NOSPC)\b|disk I/O error|database or disk is full`)

// runtimeShortage matches the exceptions with which language runtimes report a lack of memory.
var runtimeShortage = regexp.MustCompile(`\b(?:OutOf)?MemoryError\b|std::bad_alloc|memory allocation of \d+ bytes failed`)

// hadDiskErrors reports whether a fault has made the disk fail for the very process that the finding is about. etcd prepares the next segment
// of its log in advance, and only looks at the error when it needs that file.
func hadDiskErrors(h *history.History, f *verdict.Finding) bool {
	var started time.Duration // the process is no older
	for i := range h.Evidence {
		for _, x := range h.Evidence[i].Exits {
			if h.Evidence[i].Node == f.Node && x.At < f.From {
				started = max(started, x.At)
			}
		}
	}
	failed := time.Duration(-1)
	for _, fault := range h.Faults {
		switch {
		case !fault.TookEffect || fault.Start > f.From || !slices.Contains(fault.Nodes, f.Node):
		case fault.Does(history.BreaksDisk):
			failed = max(failed, fault.Start)
		case fault.Does(history.Kills) && fault.Heal < f.From:
			started = max(started, fault.Start)
		}
	}
	return failed >= started
}

func refuses(f *history.Fault) bool { return f.Does(history.BreaksDisk, history.Starves) }
func removes(f *history.Fault) bool { return f.Does(history.Removes) }

// didDamage reports whether a fault has seen itself corrupt or remove data.
func didDamage(f *history.Fault) bool {
	return f.TookEffect && f.Does(history.BreaksDisk) && !f.Does(history.SparesData)
}

// stoppedForInjectedError reports whether a fault took effect, and the member ended in a way that needs no mistake of its own: it shut
// itself down, or the kernel sent it the signal for that error. A panic or an exception about something else may be an unrelated bug.
func stoppedForInjectedError(h *history.History, f *verdict.Finding) bool {
	injected := func(effects ...history.Effect) bool {
		return struck(h, f, func(fault *history.Fault) bool { return fault.TookEffect && fault.Does(effects...) })
	}
	switch status := exitStatus(h, f); {
	case f.Crash == nil:
		return false
	case status == crash.Killed:
		return injected(history.Starves)
	case mappedFileError.MatchString(status), slices.ContainsFunc(f.Log, mappedFileError.MatchString):
		return injected(history.BreaksDisk)
	default:
		shutDown := f.Kind == lastwords.Fatal || f.Kind == crash.Exit && strings.HasPrefix(status, "exit status") && exitedOnPurpose(h, f)
		return shutDown && injected(history.BreaksDisk, history.Starves)
	}
}

// mappedFileError matches the signal with which the kernel reports an I/O error of a memory-mapped file.
var mappedFileError = regexp.MustCompile(`\bSIGBUS\b|(?i:\bbus error)`)

// notAddedAgain reports whether an earlier fault had failed to add the member to the cluster again.
func notAddedAgain(h *history.History, f *verdict.Finding) bool {
	return slices.ContainsFunc(h.Faults, func(fault history.Fault) bool {
		return fault.Does(history.Replaces) && fault.HealFailed() && slices.Contains(fault.Nodes, f.Node) && fault.Start <= f.At
	})
}

// exitStatus returns the status with which the member exited at the time of the finding, or "".
func exitStatus(h *history.History, f *verdict.Finding) string {
	for i := range h.Evidence {
		for _, x := range h.Evidence[i].Exits {
			if h.Evidence[i].Node == f.Node && x.At == f.At {
				return x.Status
			}
		}
	}
	return ""
}

// followsExit returns a test for a finding that is an exit of some kind, or an outage after such an exit.
func followsExit(isOfKind func(history.Exit) bool) func(*history.History, *verdict.Finding) bool {
	return func(h *history.History, f *verdict.Finding) bool {
		for i := range h.Evidence {
			for _, x := range h.Evidence[i].Exits {
				isThatCrash := f.Crash != nil && f.Node == h.Evidence[i].Node && f.At == x.At
				isLaterOutage := f.Crash == nil && x.At <= outageEnd(h, f)
				if isOfKind(x) && (isThatCrash || isLaterOutage) {
					return true
				}
			}
		}
		return false
	}
}
