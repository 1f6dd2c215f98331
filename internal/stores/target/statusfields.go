package target

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
)

// statusReader reads the fields that a target file describes from a status. One that can't be read is noted, and leaves the others valid.
type statusReader struct {
	api    *described.API
	fields described.Fields
	reply  *cluster.Reply
}

// text returns the value of a field, or "" if the file doesn't describe it or the status lacks it.
func (r statusReader) text(name, path string) string {
	if r.lacks(path) {
		r.noteAbsent(name, name, path)
	}
	return r.fields.Text(path)
}

// number also accepts an exponent, which Prometheus's format has from a million on.
func (r statusReader) number(name, path string) uint64 {
	text := r.text(name, path)
	if isNone(text) {
		return 0
	}
	if n, err := strconv.ParseUint(text, 10, 64); err == nil {
		return n
	}
	const largestExact = 1 << 53
	if n, err := strconv.ParseFloat(text, 64); err == nil && n >= 0 && n <= largestExact && n == math.Trunc(n) {
		return uint64(n)
	}
	noteUnreadable(r.reply, name, fmt.Sprintf("%s: expected a number, got %.40q", r.api.Place("status."+name), r.api.Secrets.Redactor().Redact(text)))
	return 0
}

// role notes a status that has neither the leader nor the member's role.
func (r statusReader) role() {
	report := &r.api.Report
	switch {
	case slices.ContainsFunc(report.Leads, func(c described.Condition) bool { return !r.lacks(c.Field) }):
	case r.lacks(report.Leader):
		r.noteAbsent("leader", "leader", report.Leader)
	case report.Leader == "" && len(report.Leads) > 0:
		r.noteAbsent("leader", "leads", report.Leads[0].Field)
	}
}

func (r statusReader) lacks(path string) bool { return path != "" && len(r.fields.List(path)) == 0 }

func (r statusReader) noteAbsent(name, field, path string) {
	noteUnreadable(r.reply, name, fmt.Sprintf("%s: the response has no field %q", r.api.Place("status."+field), path))
}

func noteUnreadable(reply *cluster.Reply, name, problem string) {
	reply.Unreadable = append(reply.Unreadable, name)
	reply.Problem = strings.TrimPrefix(reply.Problem+"; "+problem, "; ")
}
