// Package checker judges histories: pure functions from what was recorded to a verdict, one file each.
package checker

import (
	"context"

	"github.com/whitewater-kv/whitewater/history"
)

// Checker is one property and the function that judges it. Every checker judges every history; one with nothing to
// judge says Skipped.
type Checker struct {
	Name, Doc string // Doc is what a PASS proves, in one line
	Check     func(context.Context, *history.History, Limits) Result

	follow func(*window) follower // starts the check of a history that comes in pieces; nil = it needs the whole history
	// concerns reports whether such a check needs more of this history than its outline; nil = it always does.
	concerns func(*window) bool
}

// incremental is a checker that takes a history in pieces.
func incremental(name, doc string, follow func(*window) follower) Checker {
	return Checker{Name: name, Doc: doc, Check: alone(follow), follow: follow}
}

// whole is a checker of a whole history, or of its outline if the rest doesn't concern it.
func whole(name, doc string, check checkFunc, concerns func(*window) bool) Checker {
	return Checker{Name: name, Doc: doc, Check: check, concerns: concerns}
}

type checkFunc = func(context.Context, *history.History, Limits) Result

// Overall is the verdict of all checks together: any Fail; else any Unknown, or nothing passed: Unknown; else Pass.
func Overall(results []Result) Verdict {
	passed, unknown := false, false
	for _, r := range results {
		switch r.Verdict {
		case Fail:
			return Fail
		case Unknown:
			unknown = true
		case Pass:
			passed = true
		}
	}
	if passed && !unknown {
		return Pass
	}
	return Unknown
}
