package fit

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/workloads"
)

// Sendable returns the workloads that a store has after storeclient.Greet, with only those operations in their mixes that its client can send.
func Sendable(store *target.Store, all []workloads.Workload) (left []workloads.Workload) {
	greeted := *store
	greeted.Supports = append([]string{}, store.Supports...)
	for _, w := range all {
		if w, subject := ForHunt(&greeted, w); len(InStore(&greeted, subject)) == 0 {
			left = append(left, w)
		}
	}
	return left
}

// ForHunt returns a workload as a hunt uses it, and what it then requires. Its mix only keeps the operations that the client of a target
// file's store can send, unless none would be left. store may be nil.
func ForHunt(store *target.Store, w workloads.Workload) (workloads.Workload, capability.Subject) {
	if store != nil && store.API == "" && !w.Traits.NativeAppend { // without its appends, that one would only read
		unsupported := func(k history.Kind) bool {
			keepsValue := k == history.Append // only etcd can append nothing
			return keepsValue || !slices.Contains(store.Supports, k.Function())
		}
		mix := maps.Clone(w.Params.Mix)
		maps.DeleteFunc(mix, func(operation string, _ int) bool {
			lacksRanges := slices.Contains(w.Traits.Ranged, operation) && unsupported(history.Range)
			return lacksRanges || slices.ContainsFunc(w.Sends(map[string]int{operation: 1}), unsupported)
		})
		if len(mix) > 0 {
			w.Params.Mix = mix
		}
	}
	subject := ofWorkload(&w, slices.Concat(w.Sends(nil), w.Preload))
	if w.Traits.SharedStream { // a stream for each watch would take most of a hunt's time
		subject.Requires = append(subject.Requires, capability.OfFeature(capability.SharedStreams))
	}
	return w, subject
}

// Gap is something that runs of a store leave out, apart from faults.
type Gap struct {
	Without string // what is left out
	Needs   string // what would turn it on
}

// Gaps returns what runs of a store leave out, after storeclient.Greet. Impossible says that of faults.
func Gaps(store *target.Store) (gaps []Gap) {
	lacks := func(request string) bool { return store.API == "" && !slices.Contains(store.Supports, request) }
	client := func(request, field string) string {
		return fmt.Sprintf("the client program must support %s (%s in Go)", request, field)
	}
	if store.Described != nil {
		client = func(request, _ string) string {
			if request == cluster.AskWatch {
				return needsProgram
			}
			return "the target file needs " + request
		}
	}
	unpromised := slices.DeleteFunc(slices.Clone(history.Promises), func(promise string) bool {
		onlyWithAPI := promise == history.Backups || promise == history.CleanupWhenFull
		onlyWithoutAPI := !slices.Contains(history.EtcdPromises, promise)
		return slices.Contains(store.Promises, promise) || onlyWithAPI && store.API == "" || onlyWithoutAPI && store.API != ""
	})
	var report *described.Report // nil = the file describes no status
	if store.Described != nil && store.Described.Calls[described.Status] != nil {
		report = &store.Described.Report
	}
	aiming := Gap{"faults that target the leader, if followers acknowledge writes, too", "the target file needs the leader field"}
	if store.Described == nil {
		aiming.Needs = client(cluster.AskStatus, "Status") + ", or " + aiming.Needs
	}
	for _, g := range []struct {
		missing bool
		Gap
	}{
		{lacks(history.CAS.Function()), Gap{"compare-and-swap operations", client(history.CAS.Function(), "CAS")}},
		{lacks(history.Delete.Function()), Gap{"deletes", client(history.Delete.Function(), "Delete")}},
		{lacks(history.Append.Function()) && store.Described != nil, Gap{"appends to lists", "the target file needs append and read-list"}},
		{lacks(cluster.AskWatch), Gap{"watches", client(cluster.AskWatch, "Watch")}},
		{lacks(cluster.AskStatus), Gap{"term and hash checks", client(cluster.AskStatus, "Status")}},
		{report != nil && report.Term == "", Gap{"term checks", "the target file needs status.term"}},
		{report != nil && report.Hash == "", Gap{"hash checks", "the target file needs status.hash and status.applied"}},
		{report != nil && report.Applied == "" && store.Nodes != 1, Gap{"checks that followers catch up, except after pauses, partitions, and kills", "the target file needs status.applied"}},
		{lacks(cluster.AskStatus) && store.Leader.HTTP == "" && len(store.Leader.Command) == 0 && store.Nodes != 1, aiming},
		{lacks(cluster.AskLocalRead) && store.Nodes != 1, Gap{"final reads of each member's own state, except after storms", client(cluster.AskLocalRead, "GetLocal")}},
		{len(store.Settings) == 0, Gap{"settings that vary", "the target file needs settings, such as { snapshot-entries: [8192, 20] }"}},
		{len(unpromised) > 0, Gap{"guarantees that the target file doesn't declare", "the target file needs promises: [" + strings.Join(unpromised, ", ") + "], or the ones that apply"}},
	} {
		if g.missing {
			gaps = append(gaps, g.Gap)
		}
	}
	return gaps
}

// needsProgram says what turns on a feature that no built-in client has.
const needsProgram = "a target file can't describe that; it requires a client program (docs/CLIENTS.md)"
