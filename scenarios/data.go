package scenarios

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// Limits of a fill.
const (
	maxFill       = units.Size(1 << 40)
	maxObjectSize = units.Size(1500 << 10) // what etcd accepts in a request
)

// DefaultObjectSize is the size of a fill's objects if none is given, about that of a Kubernetes pod.
const DefaultObjectSize = units.Size(4 << 10)

// Seeded reports whether members start with data.
func (s *Scenario) Seeded() bool { return len(s.Target.From) > 0 || s.Load.Fill > 0 }

// dataComplaints returns what doesn't go with the data that members start with.
func (s *Scenario) dataComplaints() (all []complaint) {
	field := "load.fill"
	if len(s.Target.From) > 0 {
		field = "target.from"
	}
	for _, c := range []struct {
		wrong bool
		complaint
	}{
		{s.Target.Reveal && len(s.Target.From) == 0, complaint{"target.reveal", "needs target.from"}},
		{s.Load.Fill == 0 && len(s.Load.FillSizes) > 0, complaint{"load.fill-sizes", "needs load.fill"}},
		{s.Load.Fill == 0 && s.Load.FillVersions > 0, complaint{"load.fill-versions", "needs load.fill"}},
		{s.Load.Fill > maxFill, complaint{"load.fill", fmt.Sprintf("%v is too large: at most %v", s.Load.Fill, maxFill)}},
		{slices.ContainsFunc(s.Load.FillSizes, func(size units.Size) bool { return size < 1 || size > maxObjectSize }),
			complaint{"load.fill-sizes", fmt.Sprintf("each size must be from 1 to %v", maxObjectSize)}},
		{s.Load.Fill > 0 && len(s.Target.From) > 0, complaint{"load.fill", "can't be combined with target.from"}},
		{s.Seeded() && !traits.Of(s.Target.Name).Has(traits.EtcdServer), complaint{field, fmt.Sprintf("only for etcd, not for %s", s.Target.Name)}},
		{s.Seeded() && s.Checker.PowerCuts, complaint{field, "can't be combined with checker.power-cuts, which must see every write to the members' files"}},
		{s.Seeded() && s.Load.Keys.Prefix != "", complaint{field, "can't be combined with load.keys.prefix: the load doesn't see that data"}},
	} {
		if c.wrong {
			all = append(all, c.complaint)
		}
	}
	return all
}

// sizeList is one or more sizes, separated by commas.
type sizeList []units.Size

// severalSizes is a list of sizes, or one text that has them all.
type severalSizes struct {
	quantity
	all *[]units.Size
}

func sizes(to *[]units.Size) severalSizes {
	return severalSizes{quantity{(*sizeList)(to), "size", `^[0-9a-zA-Z., ]*$`, true}, to}
}

func (v severalSizes) read(p *parser, n *yaml.Node) {
	var all []units.Size
	for _, item := range itemsOf(n) {
		v.quantity.read(p, resolve(item))
		all = append(all, *v.all...)
	}
	*v.all = all
}

func (v severalSizes) schema() schema {
	one := v.quantity.schema()
	return schema{"anyOf": []schema{one, {"type": "array", "items": one}}}
}

func (v severalSizes) form() string { return "sizes" }

func (l *sizeList) Set(text string) error {
	*l = nil
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == ',' }) {
		size, err := units.ParseSize(strings.TrimSpace(word))
		if err != nil {
			return err
		}
		*l = append(*l, size)
	}
	return nil
}

func (l *sizeList) String() string {
	var words []string
	for _, size := range *l {
		words = append(words, size.String())
	}
	return strings.Join(words, ",")
}

// optional is a field that is only written if it is set, so that older releases can read the scenarios of runs that don't use it.
type optional struct {
	value
	set bool
}

func (v optional) write() *yaml.Node {
	if !v.set {
		return nil
	}
	return v.value.write()
}
