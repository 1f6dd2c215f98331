package scenarios

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// perWorkload is a quantity that the workloads share, unless they have their own: "2000/s", "reads=0,puts=50/s", or "2000/s,puts=50/s".
// A file may also have a mapping. Each item only replaces what it names, so a flag can change one workload of a scenario.
type perWorkload[T any] struct {
	shared *T
	own    *map[string]T
	of     func(*T) quantity
	load   *Load
	names  []string // of all workloads; none = any is allowed
}

func rates(l *Load, n Names) perWorkload[units.Rate] {
	return perWorkload[units.Rate]{&l.Rate, &l.OwnRates, rate, l, n.Workloads}
}

func clientCounts(l *Load, n Names) perWorkload[units.Count] {
	return perWorkload[units.Count]{&l.Clients, &l.OwnClients, count, l, n.Workloads}
}

func (v perWorkload[T]) read(p *parser, n *yaml.Node) {
	if n.Kind == yaml.MappingNode {
		p.each(n, func(key, content *yaml.Node) {
			if p.isScalar(content, v.form()) {
				v.readOwn(p, content, key.Value, content.Value)
			}
		})
		return
	}
	if n.Kind != yaml.ScalarNode || !strings.Contains(n.Value, "=") {
		v.of(v.shared).read(p, n)
		return
	}
	var seen []string
	for item := range strings.SplitSeq(n.Value, ",") {
		name, text := splitItem(item)
		switch {
		case text == "" || name == "" && strings.Contains(item, "="):
			p.problem(n, fmt.Sprintf("%s: expected WORKLOAD=%s, separated by commas, got %q", p.inside(), strings.ToUpper(v.form()), item))
		case slices.Contains(seen, name) && name == "":
			p.problem(n, fmt.Sprintf("%s: only one %s can be without a workload's name, got %q", p.inside(), v.form(), n.Value))
		case slices.Contains(seen, name):
			p.problem(n, fmt.Sprintf("%s: %s has two %ss", p.inside(), name, v.form()))
		case name == "":
			if err := v.of(v.shared).to.Set(text); err != nil {
				p.problem(n, fmt.Sprintf("%s: %v", p.inside(), err))
			}
		default:
			v.readOwn(p, n, name, text)
		}
		seen = append(seen, name)
	}
}

// splitItem splits "reads=0". An item without a name is for the workloads that share the value.
func splitItem(item string) (name, text string) {
	name, text, named := strings.Cut(item, "=")
	if !named {
		name, text = "", name
	}
	return strings.TrimSpace(name), strings.TrimSpace(text)
}

// readOwn gives a workload its own value. Problems are reported at n.
func (v perWorkload[T]) readOwn(p *parser, n *yaml.Node, name, text string) {
	if len(v.names) > 0 && !slices.Contains(v.names, name) {
		word := *n
		word.Value = name
		p.unknown(&word, "workload", p.inside(), v.names)
		return
	}
	var value T
	if err := v.of(&value).to.Set(text); err != nil {
		p.problem(n, fmt.Sprintf("%s: %s: %v", p.inside(), name, err))
		return
	}
	own := map[string]T{} // copies of a scenario share their maps
	maps.Copy(own, *v.own)
	own[name] = value
	*v.own = own
}

func (v perWorkload[T]) write() *yaml.Node {
	var items []string
	if len(*v.own) == 0 || len(without(v.load.Workloads, *v.own)) > 0 {
		items = append(items, v.of(v.shared).to.String())
	}
	for _, name := range slices.Sorted(maps.Keys(*v.own)) {
		items = append(items, name+"="+v.of(new((*v.own)[name])).to.String())
	}
	return scalar(strings.Join(items, ","))
}

func (v perWorkload[T]) form() string { return v.of(v.shared).kind }

func (v perWorkload[T]) schema() schema {
	one := v.of(v.shared)
	item := `([a-z-]+=)?` + strings.Trim(one.pattern, "^$")
	list := one.schema()
	list["pattern"] = "^" + item + "(, ?" + item + ")*$"
	return schema{"anyOf": []schema{list, {"type": "object", "additionalProperties": one.schema()}}}
}

// takesWorkloads marks the fields whose values may have commas.
func (perWorkload[T]) takesWorkloads() {}

// without returns the workloads that have no value of their own.
func without[T any](workloads []string, own map[string]T) []string {
	return slices.DeleteFunc(slices.Clone(workloads), func(name string) bool { _, has := own[name]; return has })
}

// SharingRate returns the workloads that have no rate of their own.
func (l *Load) SharingRate() []string { return without(l.Workloads, l.OwnRates) }

// SharingClients returns the workloads that have no clients of their own.
func (l *Load) SharingClients() []string { return without(l.Workloads, l.OwnClients) }

// ClientsOf returns with how many clients a workload starts on a cluster of this size, and how many it may have.
func (l *Load) ClientsOf(workload string, nodes int) (clients, most int) {
	count, own := l.OwnClients[workload]
	parts := 1
	if !own {
		count, parts = l.Clients, len(l.SharingClients())
	}
	clients = max(count.For(nodes)/parts, 1)
	return clients, max(clients, count.Most/parts)
}

// TotalRate returns the planned rate of all workloads together, before any stage.
func (l *Load) TotalRate() (total units.Rate) {
	if len(l.OwnRates) == 0 || len(l.SharingRate()) > 0 {
		total = l.Rate
	}
	for _, name := range l.Workloads {
		total += l.OwnRates[name]
	}
	return total
}

// TotalClients returns with how many clients all workloads together start, on a cluster of this size.
func (l *Load) TotalClients(nodes int) (total int) {
	if len(l.OwnClients) == 0 || len(l.SharingClients()) > 0 {
		total = l.Clients.For(nodes)
	}
	for _, name := range l.Workloads {
		total += l.OwnClients[name].For(nodes)
	}
	return total
}

// DropOtherWorkloads removes the rates and clients of workloads that the load doesn't have. Call it after changing Workloads.
func (l *Load) DropOtherWorkloads() {
	l.OwnRates, l.OwnClients = only(l.Workloads, l.OwnRates), only(l.Workloads, l.OwnClients)
}

// only returns a copy with the values of some workloads, or nil if there are none.
func only[T any](workloads []string, own map[string]T) map[string]T {
	kept := maps.Clone(own)
	maps.DeleteFunc(kept, func(name string, _ T) bool { return !slices.Contains(workloads, name) })
	if len(kept) == 0 {
		return nil
	}
	return kept
}

// hasRateOfZero reports whether the load asks for a closed loop in any workload.
func (l *Load) hasRateOfZero() bool {
	return l.Rate == 0 && len(l.SharingRate()) > 0 || slices.Contains(slices.Collect(maps.Values(l.OwnRates)), 0)
}

// checkOwnValues says what is wrong with the rates and clients of single workloads.
func (s *Scenario) checkOwnValues(say func(path, format string, args ...any)) {
	l := &s.Load
	if len(l.Workloads) == 0 { // that has its own error
		return
	}
	isForeign := func(path, name string) bool {
		foreign := !slices.Contains(l.Workloads, name)
		if foreign {
			say(path, "%s isn't one of the load's workloads%s; allowed: %s", name, spelling.Meant(name, l.Workloads), strings.Join(l.Workloads, ", "))
		}
		return foreign
	}
	for _, name := range slices.Sorted(maps.Keys(l.OwnRates)) {
		isForeign("load.rate", name)
	}
	for _, name := range slices.Sorted(maps.Keys(l.OwnClients)) {
		switch own, clients := l.OwnClients[name], l.OwnClients[name].For(s.Target.Nodes); {
		case isForeign("load.clients", name):
		case clients < 1:
			say("load.clients", "%s=%s: at least one client is needed", name, own)
		case own.Most > 0 && own.Most < clients:
			say("load.clients", "%s=%s starts with %d clients, which is above its limit", name, own, clients)
		}
	}
	if len(l.Stages) > 0 && len(l.OwnRates) > 0 && len(l.SharingRate()) == 0 {
		say("load.stages", "stages change the rate of the workloads that have none of their own, and load.rate names them all")
	}
}
