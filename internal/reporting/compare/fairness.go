package compare

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Caveats returns what a reader must know before comparing the figures of any number of runs: how their stores were treated
// differently, and which runs may describe the machine rather than the store.
func Caveats(runs []Run) []string {
	caveats := unfairness(runs)
	timed := slices.DeleteFunc(slices.Clone(runs), func(r Run) bool { return r.Document.Work != nil })
	if slices.ContainsFunc(timed, func(r Run) bool { return r.Document.Target.Simulated }) {
		return append(caveats, "times are simulated, so they reflect timeouts and not the speed of the code")
	}
	return append(caveats, RunWarnings(timed)...)
}

// condition is something that must be equal for all stores if their comparison is to be fair.
type condition struct {
	name  string
	value func(Run) string // "" = unknown or irrelevant
}

var conditions = []condition{
	{"read consistency", readConsistency},
	{"write durability", writeDurability},
	{"client", ofLoad(func(l *summary.LoadLine) string { return cmp.Or(l.Client, "built-in") })},
	{"number of clients", ofLoad(func(l *summary.LoadLine) string { return fmt.Sprint(l.Clients) })},
	{"cluster size", func(r Run) string { return fmt.Sprint(r.Document.Target.Nodes) }},
	{"background watches", backgroundWatches},
	settingCondition("target.tls"),
	settingCondition("target.auth-token"),
	settingCondition("target.front"),
	settingCondition("target.direct"),
	settingCondition("target.net"),
	settingCondition("load.rate"),
	settingCondition("load.keys.key-size"),
	settingCondition("load.keys.val-size"),
	settingCondition("faults.random"),
}

// unfairness returns a sentence for each condition that differs between the stores of some runs. Differences among the runs of a
// single store are the subject of the experiment, and are not reported.
func unfairness(runs []Run) (sentences []string) {
	stores := byStore(runs)
	for _, c := range slices.Concat(conditions, []condition{operationTypes(runs)}) {
		storesWith := map[string][]string{}
		for _, name := range slices.Sorted(maps.Keys(stores)) {
			if value := c.describe(stores[name]); value != "" {
				storesWith[value] = append(storesWith[value], name)
			}
		}
		var parts []string
		for _, value := range slices.Sorted(maps.Keys(storesWith)) {
			parts = append(parts, fmt.Sprintf("%s (%s)", verdict.ClipLine(value, 100), list(storesWith[value])))
		}
		if len(parts) > 1 {
			sentences = append(sentences, fmt.Sprintf("unfair comparison: the stores differ in %s: %s", c.name, strings.Join(parts, "; ")))
		}
	}
	return sentences
}

// byStore groups runs by their store and its level. Stores that share a name are told apart by their target files.
func byStore(runs []Run) map[string][]Run {
	named := map[string][]Run{}
	for _, r := range runs {
		named[r.Document.Target.Name] = append(named[r.Document.Target.Name], r)
	}
	stores := map[string][]Run{}
	for name, alike := range named {
		ambiguous := slices.Contains(Varying(settingsOf(alike)), "target.name")
		for _, r := range alike {
			label := name
			if ambiguous {
				label = cmp.Or(r.Settings["target.name"], name)
			}
			if level := r.Settings["load.level"]; level != "" {
				label += " load.level=" + level
			}
			stores[label] = append(stores[label], r)
		}
	}
	return stores
}

// describe lists the known values of a condition among the runs of one store.
func (c condition) describe(runs []Run) string {
	known := slices.DeleteFunc(distinct.Sorted(runs, c.value), func(value string) bool { return value == "" })
	return strings.Join(known, " or ")
}

func readConsistency(r Run) string {
	_, writes := r.Document.Ops["write"]
	onlyWrites := writes && len(r.Document.Ops) == 1
	switch load := r.Document.Load; {
	case load == nil || onlyWrites:
		return ""
	case load.Consistency == "s":
		return "possibly stale"
	}
	return "linearizable"
}

func writeDurability(r Run) string {
	if r.Settings["target.unsafe-no-fsync"] == "true" {
		return "fsync off"
	}
	return r.Document.Target.Writes
}

// backgroundWatches says whether the store also had to serve the watches that Whitewater opens for its checks.
func backgroundWatches(r Run) string {
	if added := r.Document.Added; added != nil && added.Watches > 0 {
		return "all keys"
	}
	return "none"
}

func ofLoad(value func(*summary.LoadLine) string) func(Run) string {
	return func(r Run) string {
		if r.Document.Load == nil {
			return ""
		}
		return value(r.Document.Load)
	}
}

func settingCondition(path string) condition {
	return condition{path, func(r Run) string {
		if r.Settings == nil {
			return ""
		}
		return cmp.Or(r.Settings[path], "not set")
	}}
}

// operationTypes detects a load that left out operations which one store lacks. It ignores those so rare that a run may lack them by chance.
func operationTypes(runs []Run) condition {
	frequent := map[string]bool{}
	for _, r := range runs {
		for op, n := range r.Document.Ops {
			frequent[op] = frequent[op] || sent(n) >= commonOperations
		}
	}
	return condition{"operation types", func(r Run) string {
		sent := slices.Sorted(maps.Keys(r.Document.Ops))
		return strings.Join(slices.DeleteFunc(sent, func(op string) bool { return !frequent[op] }), "+")
	}}
}
