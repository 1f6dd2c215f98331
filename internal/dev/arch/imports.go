package arch

import (
	"slices"
	"strings"
)

// A layer is a group of parts. None of them may list a part of a higher layer.
type layer struct {
	name  string
	parts []part
}

// A part is a directory, with those of its subdirectories that aren't parts themselves; "x/*" stands for the subdirectories of x alone. It
// may import the packages below it and below the directories that it lists, unless those are in a higher layer.
type part struct {
	dir     string
	extends string // a part that it may import, with all that this one may
	imports string // separated by spaces
}

// layers says what each part of this module may import, from the top down. The diagram in docs/maintainers/ARCHITECTURE.md is generated
// from it.
var layers = []layer{
	{"entry points", []part{
		{dir: "cmd/whitewater", extends: ".", imports: "examples internal/places"},
		{dir: ".", extends: "internal/runner"},
		{dir: "internal/runner", extends: "internal/search"},
		{dir: "internal/reporting/serve", extends: "internal/reporting/listing"},
		{dir: "internal/reporting/listing", imports: "history harness checker/verdict scenarios reports store internal/reporting internal/search/hunt internal/text"},
	}},
	{"many runs", []part{
		{dir: "internal/search", extends: "internal/simulation"},
	}},
	{"one run", []part{
		{dir: "internal/simulation", extends: "harness", imports: "internal/source"},
		{dir: "internal/simulation/inside", extends: "harness", imports: "internal/simulation"},
		{dir: "harness", imports: "history cluster workloads nemesis checker reports scenarios store internal/capability internal/findings internal/fit " +
			"internal/machine internal/model internal/plans internal/program internal/records internal/reporting internal/search/ddmin internal/seed " +
			"internal/simulation/inventory internal/simulation/work internal/stores internal/text"},
	}},
	{"parts of a run", []part{
		{dir: "internal/dev/example", extends: "reports"},
		{dir: "internal/plans", imports: "history cluster workloads nemesis reports scenarios internal/fit internal/program internal/search/storm internal/seed " +
			"internal/stores/traits internal/text"},
		{dir: "internal/fit", imports: "history cluster workloads nemesis checker scenarios internal/capability internal/machine/cache internal/machine/gocommand " +
			"internal/machine/room internal/stores internal/program internal/source/gomod internal/text"},
		{dir: "scenarios", imports: "history cluster internal/program internal/stores internal/text"},
		{dir: "internal/reporting", extends: "reports"},
		{dir: "reports", imports: "history checker internal/capability internal/findings internal/machine/delay internal/machine/sleep " +
			"internal/machine/valuetrace internal/model internal/program internal/records internal/reporting internal/search/blame internal/search/figures " +
			"internal/seed internal/simulation/overlay internal/simulation/work internal/stores/traits internal/text"},
		{dir: "checker", imports: "history internal/findings internal/model internal/program internal/records internal/simulation/inventory " +
			"internal/stores/listable internal/stores/traits internal/text"},
		{dir: "internal/stores/described/grpc", extends: "internal/stores"},
		{dir: "internal/findings", imports: "history checker internal/model internal/records internal/stores/traits internal/text"},
		{dir: "internal/program/play", imports: "history cluster nemesis internal/machine/sleep internal/program internal/seed internal/text"},
		{dir: "internal/search/ddmin", imports: "nemesis"},
		{dir: "internal/search/storm", imports: "history nemesis internal/text"},
		{dir: "internal/stores/target", extends: "cluster", imports: "nemesis"}, // a fault names the requests that it needs
		{dir: "nemesis", imports: "history cluster internal/capability internal/machine internal/seed internal/text"},
		{dir: "workloads", imports: "history internal/stores/listable internal/stores/traits internal/seed internal/text"},
		{dir: "internal/records/runfiles", imports: "cluster/machine store"},
		{dir: "store", imports: "history internal/records internal/text"},
	}},
	{"the system", []part{
		{dir: "examples", imports: "history cluster"},
		{dir: "internal/stores/drivers", imports: "cluster internal/places/sites"},
		{dir: "internal/places", imports: "history cluster internal/capability internal/machine internal/text"},
		{dir: "internal/simulation/simulated", imports: "history cluster internal/machine internal/seed internal/simulation/inventory " +
			"internal/simulation/overlay internal/simulation/tracer"},
		{dir: "cluster", imports: "history internal/capability internal/machine internal/program internal/records internal/seed internal/stores internal/text"},
		{dir: "internal/stores/compose", imports: "history cluster internal/machine internal/stores/secrets internal/text/plaintext"},
		{dir: "internal/stores", imports: "history cluster internal/capability internal/machine internal/program internal/records internal/text"},
	}},
	{"the machine", []part{
		{dir: "internal/machine/probes", imports: "internal/capability internal/machine internal/simulation/tracer/sandbox"},
		{dir: "internal/simulation/tracer", imports: "internal/machine/container internal/machine/signals internal/simulation/overlay"},
		{dir: "internal/simulation/*", imports: "history cluster/levers"},
		{dir: "internal/program", imports: "history internal/machine/sleep"},
		{dir: "internal/source", imports: "internal/machine/cache internal/machine/gocommand"},
		{dir: "internal/machine", imports: "history cluster/levers internal/records internal/seed"},
		{dir: "internal/capability", imports: "history"},
		{dir: "internal/dev/testpasses", imports: "internal/dev/tier internal/machine/gocommand internal/text/jsonfile"},
	}},
	{"the record", []part{
		{dir: "internal/model", imports: "history internal/seed"},
		{dir: "internal/records", imports: "history internal/text"},
		{dir: "history", imports: "internal/stores/traits internal/text/plaintext"},
		{dir: "internal/stores/traits", imports: "internal/text/yamlfile"},
	}},
	{"the base", []part{
		{dir: "internal/search/bisect"},
		{dir: "internal/search/blame", imports: "internal/text"},
		{dir: "internal/search/figures", imports: "internal/text"},
		{dir: "cluster/levers"},
		{dir: "internal/dev"},
		{dir: "internal/seed"},
		{dir: "internal/text"},
	}},
}

// mayImport has the directories that each part may import.
var mayImport = resolve(layers)

// depth returns the number of layers above that of a package.
func depth(dir string) int {
	owner, _ := longest(mayImport, dir) // a package without one is reported by itself
	return slices.IndexFunc(layers, func(l layer) bool {
		return slices.ContainsFunc(l.parts, func(p part) bool { return p.dir == owner })
	})
}

// resolve goes from the bottom up, because a part only extends one that follows it.
func resolve(layers []layer) map[string][]string {
	all := map[string][]string{}
	for _, l := range slices.Backward(layers) {
		for _, p := range slices.Backward(l.parts) {
			all[p.dir] = strings.Fields(p.imports)
			if p.extends != "" {
				all[p.dir] = slices.Concat(all[p.dir], []string{p.extends}, all[p.extends])
			}
		}
	}
	return all
}

// notFor has exceptions from layers. The longest matching name applies.
var notFor = map[string][]string{
	"harness":          {"cluster/etcd", "cluster/memkv", "harness/campaign", "internal/stores/drivers", storeClients}, // its tests need no etcd
	"harness/campaign": append([]string{storeClients}, builtInStores...),
	"internal/search":  append([]string{storeClients}, builtInStores...),
	"internal/runner":  builtInStores, // Go tests link it

	"internal/simulation": append([]string{"harness/campaign", storeClients}, builtInStores...),

	// A driver can't ask where its members run.
	"cluster/etcd":           {"cluster/local"},
	"internal/stores/target": {"cluster/local"},

	// Client programs in other modules import it.
	"cluster/clients/program": {"history", "cluster", "internal"},

	// They only describe clusters.
	"scenarios": {"cluster/etcd", "cluster/memkv", "cluster/clients", "internal/stores/drivers", "internal/stores/members"},
}

// storeClients is the package that links gRPC.
const storeClients = "internal/fit/storeclient"

// builtInStores are the packages that link etcd's server.
var builtInStores = []string{"cluster/etcd/member", "internal/stores/drivers"}

// doors lists the only packages that may import each dependency, so that replacing a dependency changes only one
// folder. The longest matching name applies.
var doors = map[string][]string{
	"github.com/anishathalye/porcupine": {"checker"},
	"github.com/google/btree":           {"internal/model"},
	"go.etcd.io/etcd/client":            {"cluster/etcd"},
	"go.etcd.io/etcd/api":               {"cluster/etcd"},
	"go.etcd.io/etcd/server":            {"cluster/etcd/member"},
	"go.etcd.io/etcd":                   {"cluster/etcd"},
	"go.etcd.io/raft":                   {"cluster/etcd/member", "examples/stores/raft"},
	"go.etcd.io/bbolt":                  {"cluster/etcd/member"},
	"google.golang.org/grpc":            {"cluster/etcd", "internal/stores/described/grpc", "internal/program/rpc"},
	"google.golang.org/protobuf":        {"cluster/etcd", "examples/stores/raft", "internal/stores/described/grpc", "internal/program/rpc"},
	"github.com/bufbuild/protocompile":  {"internal/stores/described/grpc"},
	"go.uber.org/zap":                   {"cluster/etcd"},
	"github.com/HdrHistogram":           {"reports"},
	"github.com/google/pprof":           {"internal/simulation/work"},
	"github.com/prometheus/common":      {"cluster/etcd"},
	"golang.org/x/crypto":               {"cluster/etcd/member"},
	"golang.org/x/mod":                  {"internal/source/gomod"},
	"golang.org/x/perf":                 {"internal/reporting/compare"},
	"k8s.io":                            {"internal/places/kube"},
	"github.com/hanwen/go-fuse":         {"internal/machine/disk"},
	"github.com/klauspost/compress":     {"store", "internal/stores/compose"},
	"go.yaml.in/yaml":                   {"scenarios", "internal/findings/accepted"},
	"github.com/spf13":                  {"cmd/whitewater"},
	"golang.org/x/term":                 {"internal/reporting/terminal", "cmd/whitewater"},
	"golang.org/x/sys":                  {"internal/machine/procs", "internal/machine/links", "internal/machine/container", "internal/simulation/tracer", "cluster/etcd", "cmd/whitewater"},
	"golang.org/x/net":                  {"cluster/etcd"},
	"golang.org/x/sync":                 {"cluster/etcd"},
	"github.com/hashicorp":              {"examples/stores/hashicorp-raft"}, // these examples are modules of their own
	"github.com/antithesishq":           {"examples/stores/hashicorp-raft"},
	"github.com/lni":                    {"examples/stores/dragonboat"},
	"github.com/nats-io":                {"examples/stores/nats"},
	"github.com/rogpeppe/go-internal":   {"internal/source/change"},
	"golang.org/x/text":                 {"internal/text/plaintext"},
	"github.com/dustin/go-humanize":     {"internal/text/units"},
	"github.com/cyphar":                 {"internal/machine/container"},
	"github.com/yuin/goldmark":          {"internal/reporting/serve"},
	"github.com/charmbracelet/x/ansi":   {"internal/text/layout"},
	"github.com/prometheus/procfs":      {"internal/machine/procs"},
	"github.com/santhosh-tekuri":        {}, // tests only
}

// imports checks layers and doors. Tests are exempt from layers, because they may combine packages that the program
// keeps apart.
func imports(s *source) (found []string) {
	if s.test {
		return nil
	}
	own, ok := longest(mayImport, s.dir)
	if !ok {
		return []string{s.at(s.file.Package, "package %s is not in the import table", s.dir)}
	}
	for _, imp := range s.file.Imports {
		name := literal(imp.Path)
		if name+"/" == modulePrefix {
			name = modulePrefix + "."
		}
		if ours, ok := strings.CutPrefix(name, modulePrefix); ok {
			allowed := below(ours, own) || belowAny(ours, mayImport[own])
			excepted, _ := longest(notFor, s.dir)
			if !allowed || depth(ours) < depth(s.dir) || belowAny(ours, notFor[excepted]) {
				found = append(found, s.at(imp.Pos(), "%s imports %s, which is not below it", s.dir, ours))
			}
			continue
		}
		first, _, _ := strings.Cut(name, "/")
		if !strings.Contains(first, ".") {
			continue // the standard library
		}
		door, ok := longest(doors, name)
		if !ok {
			found = append(found, s.at(imp.Pos(), "%s imports %s, which has no door: who may?", s.dir, name))
		} else if !belowAny(s.dir, doors[door]) {
			found = append(found, s.at(imp.Pos(), "%s imports %s: only %s may", s.dir, name, strings.Join(doors[door], ", ")))
		}
	}
	return found
}

// longest returns the longest key that is name or a parent of it.
func longest(table map[string][]string, name string) (best string, ok bool) {
	for key := range table {
		if below(name, key) && (!ok || len(key) > len(best)) {
			best, ok = key, true
		}
	}
	return best, ok
}

func below(name, top string) bool {
	return name == top || strings.HasPrefix(name, strings.TrimSuffix(top, "/*")+"/")
}

func belowAny(name string, tops []string) bool {
	return slices.ContainsFunc(tops, func(top string) bool { return below(name, top) })
}
