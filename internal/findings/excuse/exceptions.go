package excuse

import (
	"regexp"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
	"github.com/whitewater-kv/whitewater/internal/text/stacktrace"
)

// threadKinds are the kinds of crashes that can have a thread's report. An exit has one if the member logged little after it.
const threadKinds = "crashes: exception, panic, exit"

// lostThreadTo returns a test for findings about a thread that died of a kind of exception, without taking its process with it.
func lostThreadTo(kind stacktrace.Kind) func(*history.History, *verdict.Finding) bool {
	return func(h *history.History, f *verdict.Finding) bool {
		e, found := stacktrace.OfThread(f.Log)
		if !found || e.Kind() != kind {
			return false
		}
		if f.Kind == lastwords.Exception {
			return true
		}
		_, inMain := stacktrace.OfMain(f.Log)
		return !inMain && (exitStatus(h, f) == "" || exitedOnRemoval(h, f))
	}
}

// lostConnection reports whether the run proves that a thread died with its connection: its own report does, or the run had just made
// other members unreachable. Members also can't reach each other while they start and stop.
func lostConnection(h *history.History, f *verdict.Finding) bool {
	if stacktrace.ProvesDisconnect(f.Log) {
		return true
	}
	outsideLoad := f.At < h.Meta.LoadStart || h.Meta.FinalEnd > 0 && f.From > h.Meta.FinalEnd
	disconnected := slices.ContainsFunc(h.Faults, func(fault history.Fault) bool {
		return fault.TookEffect && breaksConnections(&fault) && verdict.Active(&fault, f.From-connectionTimeout, f.At)
	})
	return outsideLoad || disconnected
}

// connectionTimeout is how long after a fault a thread may still notice that its connection has broken.
const connectionTimeout = 30 * time.Second

func breaksConnections(f *history.Fault) bool {
	return f.EndsProcesses() || f.Does(history.CutsLinks, history.Isolates, history.Splits, history.Hides, history.HoldsBack,
		history.Kills, history.Freezes, history.Slows, history.StallsDisk)
}

// isProgrammingError reports whether a crash is a mistake in the program, such as a nil pointer. A member may give up after an error, but
// not like that.
func isProgrammingError(h *history.History, f *verdict.Finding) bool {
	if f.Crash == nil || stacktrace.InGoRuntime(f.Log) {
		return false
	}
	return stacktrace.IsProgrammingError(f.Crash.Message) || stacktrace.IsProgrammingError(exitStatus(h, f)) || exceptionOf(f).IsProgrammingError()
}

// exitedOnRemoval reports whether the time and the status of an exit are those of a member that was removed from the cluster.
func exitedOnRemoval(h *history.History, f *verdict.Finding) bool {
	switch exitStatus(h, f) {
	case "exit status 0":
		return struck(h, f, removes) || notAddedAgain(h, f)
	case "exit status 1":
		return struck(h, f, removes)
	}
	return false
}

// exitedOnPurpose reports whether the last lines of an exit are free of crash reports. The status can't show that, because Python, Java,
// and Node.js also exit with 1 after an uncaught exception.
func exitedOnPurpose(h *history.History, f *verdict.Finding) bool {
	if _, lostThread := stacktrace.OfThread(f.Log); lostThread {
		return false
	}
	_, uncaught := stacktrace.OfMain(f.Log)
	return exitStatus(h, f) == "exit status 0" || !uncaught && !lastwords.HasBacktrace(f.Log)
}

// diedOf reports whether the last words of a crash match a pattern, or the causes of its exception do.
func diedOf(f *verdict.Finding, pattern *regexp.Regexp) bool {
	return f.Crash != nil && (pattern.MatchString(f.Crash.Message) || exceptionOf(f).Mentions(pattern))
}

// exceptionOf returns the uncaught exception of a crash, or the zero value.
func exceptionOf(f *verdict.Finding) stacktrace.Exception {
	e, found := stacktrace.OfThread(f.Log)
	if !found {
		e, _ = stacktrace.OfMain(f.Log)
	}
	return e
}
