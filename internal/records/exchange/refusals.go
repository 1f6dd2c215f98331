package exchange

import (
	"bytes"
	"errors"
	"fmt"
)

// cutOff is the advice for a file that ends too early.
const cutOff = "the file is truncated, as when a test is killed; to check the rest, remove its unfinished last line and close any list around the operations"

// errResults is the error of the file in which Jepsen writes its verdict.
var errResults = errors.New("this is a test's verdict (results.edn), not its history: check the history.edn beside it, or the test's directory")

// otherNames are what tools call the members of an operation map instead.
var otherNames = map[string][]string{
	"process": {"client", "client_id", "client-id", "clientid", "thread", "worker", "session", "proc", "pid"},
	"type":    {"kind", "event", "status", "phase"},
	"f":       {"op", "operation", "function", "fn", "action", "method", "cmd"},
	"value":   {"result", "output", "response", "return", "ret", "val"},
}

// otherName is the member that an operation map has in the place of another; "" if it has none.
func otherName(op node, name string) string {
	for _, other := range otherNames[name] {
		if !op.get(other).isNil() {
			return other
		}
	}
	return ""
}

// lacking is the error of an operation map without a member.
func lacking(op node, name string) error {
	if other := otherName(op, name); other != "" {
		return fmt.Errorf("an operation without :%s; if %q is that field, rename it to %q", name, other, name)
	}
	return fmt.Errorf("an operation without :%s", name)
}

// overlapping is the error of an invocation by a process that is still waiting.
func overlapping(e, open event) error {
	return fmt.Errorf("line %d: process %s invokes :%s before its last operation has completed (line %d): "+
		"use different processes for concurrent requests, and complete a request that got no response with :info",
		e.line, e.process, e.f, open.line)
}

// uninvoked is the error of a completion without an invocation.
func (in *importer) uninvoked(e event) error {
	if !in.events.contains(func(e event) bool { return e.kind == "invoke" }) {
		return fmt.Errorf("line %d: the history has only completions, as in Elle's short form, so it doesn't say which operations overlapped: "+
			"record a line of :type :invoke when each operation begins", e.line)
	}
	what := "an operation"
	if e.f != "" {
		what = ":" + e.f
	}
	return fmt.Errorf("line %d: process %s completes %s, which it did not invoke: "+
		"each completion needs an earlier :invoke of the same process; is the file's beginning missing?", e.line, e.process, what)
}

// isResults reports whether a text that is not a history is Jepsen's verdict on one.
func (in *importer) isResults() bool {
	return len(in.events.places) == 0 && (bytes.Contains(in.head, []byte(":valid?")) || bytes.Contains(in.head, []byte(`"valid?"`)))
}
