package claims

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/bounds"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// This file limits a claim to a time window, or to one member.

const memberPrefix = "member="

// memberPattern matches a member in a claim's braces. The names that Whitewater gives need no prefix.
var memberPattern = regexp.MustCompile(`^(n[0-9]+|` + memberPrefix + `[^\s,{}]+)$`)

func (p *parser) member(text string, at int) *Error {
	wrong := &Error{At: at, Len: len(text), Allowed: "one member, for a metric of operations, resource usage, or unavailable.max in a single run, such as read.p99{n2}"}
	switch m := p.claim.Metric; {
	case p.noWindow:
		wrong.Problem = "a difference between runs can't be limited to a member"
	case !m.PerOp && !m.OfMembers && m.Name != "unavailable.max":
		wrong.Problem = m.Name + " is measured for the whole cluster"
	case p.claim.Member != "":
		wrong.Problem = "a claim can only name one member"
	default:
		p.claim.Member = history.NodeID(strings.TrimPrefix(text, memberPrefix))
		return nil
	}
	return wrong
}

// Partial reports whether the claim is limited to a time window, a member, or a workload.
func (c Claim) Partial() bool { return c.To > 0 || c.Member != "" || c.Workload != "" }

func (c Claim) window() latency.Window {
	return latency.Window{From: c.From, To: c.To, Member: c.Member, Workload: c.Workload}
}

// Windows returns the parts of the load that claims are about.
func Windows(all []Claim) (windows []latency.Window) {
	for _, c := range all {
		if c.To > 0 {
			windows = append(windows, latency.Window{From: c.From, To: c.To})
		}
		if c.Member != "" || c.Workload != "" { // a ratio also needs their whole load
			windows = append(windows, c.window(), latency.Window{Member: c.Member, Workload: c.Workload})
		}
	}
	return windows
}

// narrow returns the facts of the claim's time window, member, and workload. A member's resource usage per operation is divided by the operations of
// the whole cluster, because it replicates all of them.
func (c Claim) narrow(f Facts) Facts {
	if c.To > 0 && f.Part != nil {
		f.Recording = f.Part(c.From, c.To)
	}
	switch {
	case c.Member == "":
	case c.Metric.OfMembers:
		f.Statuses = statusesOf(c.Member, f.Statuses)
	case f.OfMember == nil:
		f.Recording = latency.Measure(&history.History{})
	default:
		f.Recording, f.Planned = f.OfMember(c.window()), nil
	}
	return c.narrowToWorkload(f)
}

// statusesOf only copies the statuses if there are those of other members. A long run has a hundred megabytes of them.
func statusesOf(member history.NodeID, all []history.Status) []history.Status {
	count := 0
	for i := range all {
		if all[i].Node == member {
			count++
		}
	}
	if count == len(all) {
		return all
	}
	own := make([]history.Status, 0, count)
	for i := range all {
		if all[i].Node == member {
			own = append(own, all[i])
		}
	}
	return own
}

// doubtScope keeps a claim from being met by only a part of what it is about. The rest isn't expected to make up for a miss.
func (j *Judged) doubtScope(whole Facts) {
	measured := j.evidence().Measured
	if why := j.missingPart(whole); why != "" && (j.Holds(measured.Lo) || j.Holds(measured.Hi)) {
		j.doubt(bounds.Scope, bounds.Unlimited, why)
	}
}

// missingPart says which part of the claim's time window, operations, or members wasn't measured, or returns "".
func (j *Judged) missingPart(whole Facts) string {
	const slack = 500 * time.Millisecond // a load may end with its last operation
	switch r := whole.Recording; {
	case r == nil: // the load still runs
	case j.To > r.Length+slack:
		return fmt.Sprintf("the load ended after %s, before the end of the time window", ShowDuration(r.Length))
	case j.Member != "" && j.Metric.PerOp && r.LeftShare() > errorShare:
		return fmt.Sprintf("%s operations were never sent, and some may have been meant for %s", Thousands(r.LeftCount()), j.Member)
	case j.Metric.OfMembers:
		if node := withoutUsage(j.narrow(whole).Statuses); node != "" {
			return fmt.Sprintf("it was not measured on %s", node)
		}
	}
	return ""
}

// withoutUsage returns a member that was up, but never reported any resource usage, or "".
func withoutUsage(statuses []history.Status) history.NodeID {
	reported := map[history.NodeID]bool{}
	for _, s := range statuses {
		if s.Up && s.Usage != nil {
			reported[s.Node] = reported[s.Node] || s.Usage.Memory > 0 || s.Usage.CPU > 0 || len(s.Usage.Fsyncs) > 0
		}
	}
	for _, node := range slices.Sorted(maps.Keys(reported)) {
		if !reported[node] {
			return node
		}
	}
	return ""
}
