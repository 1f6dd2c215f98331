package symptom

import (
	"cmp"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// faultKind names what some faults do.
type faultKind struct {
	name    string
	effects []history.Effect
}

// kinds leaves out compactions, because loads and settings compact, too.
var kinds = []faultKind{
	{crash, []history.Effect{history.Kills, history.Starves}},
	{"pause", []history.Effect{history.Freezes, history.StallsDisk}},
	{"partition", []history.Effect{history.CutsLinks}},
	{"late message", []history.Effect{history.HoldsBack}},
	{"disturbed clients", []history.Effect{history.Hides}},
	{"new leader", []history.Effect{history.MovesLeader}},
	{"wrong time", []history.Effect{history.ShiftsClock, history.ShiftsDate}},
	{DiskErrors, []history.Effect{history.BreaksDisk}},
	{"new members", []history.Effect{history.Removes, history.Replaces}},
	{"full store", []history.Effect{history.Fills}},
}

// Many kinds of faults lead to these needs.
const (
	crash    = "crash"
	snapshot = "snapshot"
	slowness = "slowness"
)

// These are the kinds of faults that strike in a rare step of the store. Other crashes hardly ever meet the code that these do.
const crashInDefragmentation, crashInCompaction = "crash in a defragmentation", "crash in a compaction"

// ownKind returns one of them, or "".
func ownKind(f *history.Fault) string {
	switch aimed := f.Does(history.Crashes) && !f.Does(history.Slows); { // a script does one thing after the other
	case aimed && f.Does(history.Defragments):
		return crashInDefragmentation
	case aimed && f.Does(history.Compacts):
		return crashInCompaction
	}
	return ""
}

// alike has the unusual operations that send the same kind of request as another one. Both of these are writing transactions with a read that
// a member can refuse.
var alike = map[string]string{"divide": "txn-past"}

func sameNeed(a, b string) bool { return cmp.Or(alike[a], a) == cmp.Or(alike[b], b) }

// common reports whether a need is neither a fault in a rare step of the store, nor an unusual operation.
func common(need string) bool {
	return need == snapshot || need == slowness || slices.ContainsFunc(kinds, func(k faultKind) bool { return k.name == need })
}

// needs returns what may have caused a finding.
func needs(h *history.History, s *Sighting) []string { return needsUntil(h, relevantUntil(h, s)) }

// relevantUntil returns the time until which faults may have caused a finding. An answer can seem wrong only because of what happened after
// it, so if nothing before the finding can have caused it, later faults count, too. They also do if the finding's time is only that of the
// events that it is about.
func relevantUntil(h *history.History, s *Sighting) time.Duration {
	if timed := s.Crash != nil || s.Watch != nil || len(s.Ops) > 0; timed && len(needsUntil(h, s.At)) > 0 {
		return s.At
	}
	return verdict.Forever
}

// needsUntil returns the kinds of the faults that struck until some time, a snapshot that a member got, and the operations that are usually off.
func needsUntil(h *history.History, at time.Duration) []string {
	all := slices.Clone(h.Meta.Unusual)
	for _, f := range faultsUntil(h, at) {
		all = append(all, kindsOf(f)...)
	}
	if slices.ContainsFunc(h.Evidence, func(e history.Evidence) bool { return e.Received > 0 }) {
		all = append(all, snapshot)
	}
	return sorted(all)
}

func faultsUntil(h *history.History, at time.Duration) (struck []*history.Fault) {
	for i := range h.Faults {
		if f := &h.Faults[i]; len(f.Nodes) > 0 && f.Start <= at && (f.TookEffect || !f.Storm) {
			struck = append(struck, f)
		}
	}
	return struck
}

// allCrashed reports whether one fault has ended the processes of all members, of which there are several.
func allCrashed(h *history.History) bool {
	return len(h.Meta.Nodes) > 1 && slices.ContainsFunc(h.Faults, func(f history.Fault) bool {
		return f.Does(history.Kills) && len(f.Nodes) == len(h.Meta.Nodes)
	})
}

func kindsOf(f *history.Fault) (all []string) {
	if own := ownKind(f); own != "" {
		return []string{own}
	}
	for _, kind := range kinds {
		if f.Does(kind.effects...) {
			all = append(all, kind.name)
		}
	}
	if all == nil && f.Does(history.Slows) {
		return []string{slowness}
	}
	return all
}
