package scenarios

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// value is a part of a scenario that a file can set. It can be parsed, written, and described.
type value interface {
	read(p *parser, n *yaml.Node)
	write() *yaml.Node // nil = leave it out
	schema() schema
	form() string // description of its form
}

// readOnly is embedded in the values that only target files and matrices have. Those files are never written, and have no JSON schema.
type readOnly struct{}

func (readOnly) write() *yaml.Node { return nil }

func (readOnly) schema() schema { return schema{} }

// field is a name in an object, with its value. The table of fields is used for parsing, writing, the JSON schema, and
// the documentation.
type field struct {
	name, doc string
	value     value
}

// object is a mapping with known names.
type object []field

func (o object) read(p *parser, n *yaml.Node) {
	p.each(n, func(key, content *yaml.Node) {
		f := o.find(key.Value)
		if f == nil {
			p.unknown(key, "field", p.inside(), o.names())
			return
		}
		p.enter(key.Value, content, func() { f.value.read(p, content) })
	})
}

func (o object) find(name string) *field {
	for i := range o {
		if o[i].name == name {
			return &o[i]
		}
	}
	return nil
}

func (o object) names() (names []string) {
	for _, f := range o {
		names = append(names, f.name)
	}
	return names
}

func (o object) write() *yaml.Node {
	n := &yaml.Node{Kind: yaml.MappingNode}
	for _, f := range o {
		if content := f.value.write(); content != nil {
			n.Content = append(n.Content, scalar(f.name), content)
		}
	}
	if len(n.Content) == 0 {
		return nil
	}
	return n
}

func (o object) form() string { return "object" }

func scalar(text string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: text} }

func quoted(text string) *yaml.Node {
	n := &yaml.Node{}
	n.SetString(text)
	return n
}

func sequence(texts []string, style yaml.Style) *yaml.Node {
	n := &yaml.Node{Kind: yaml.SequenceNode, Style: style}
	for _, text := range texts {
		n.Content = append(n.Content, quoted(text))
	}
	return n
}

// text is any text; empty = not set.
type text struct{ to *string }

func (v text) read(p *parser, n *yaml.Node) {
	if p.isScalar(n, v.form()) {
		*v.to = n.Value
	}
}

func (v text) write() *yaml.Node {
	if *v.to == "" {
		return nil
	}
	return quoted(*v.to)
}

func (v text) form() string { return "text" }

// vetted is a text, or a list of texts, of which only the caller knows what is allowed.
type vetted struct {
	value
	check func(string) error // nil = everything is
}

func (v vetted) read(p *parser, n *yaml.Node) {
	before := len(p.problems)
	if v.value.read(p, n); v.check == nil || len(p.problems) > before {
		return
	}
	for _, item := range itemsOf(n) {
		if item = resolve(item); item == n && n.Value == "" {
			continue // not set
		}
		if err := v.check(item.Value); err != nil {
			p.problem(item, fmt.Sprintf("%s: %v", p.inside(), err))
		}
	}
}

// choice is one of several words.
type choice struct {
	to      *string
	allowed []string // empty = any word
}

func (v choice) read(p *parser, n *yaml.Node) {
	if !p.isScalar(n, v.form()) {
		return
	}
	word := listedAs(n.Value, v.allowed)
	if len(v.allowed) > 0 && !slices.Contains(v.allowed, word) {
		p.unknown(n, "value", p.inside(), v.allowed)
		return
	}
	*v.to = word
}

func (v choice) write() *yaml.Node { return text{v.to}.write() }

func (v choice) form() string {
	if len(v.allowed) == 0 {
		return "name"
	}
	return strings.Join(v.allowed, " or ")
}

// switchable is a choice that none turns off. The field is then empty, as if it had never been set.
type switchable struct{ choice }

func choiceOrNone(to *string, words ...string) switchable {
	return switchable{choice{to, append(words, none)}}
}

func (v switchable) read(p *parser, n *yaml.Node) {
	v.choice.read(p, n)
	if *v.to == none {
		*v.to = ""
	}
}

// boolean is true or false.
type boolean struct{ to *bool }

func (v boolean) read(p *parser, n *yaml.Node) {
	if n.Kind != yaml.ScalarNode || n.Tag != "!!bool" {
		p.problem(n, fmt.Sprintf("%s must be true or false", p.inside()))
		return
	}
	*v.to = strings.EqualFold(n.Value, "true")
}

func (v boolean) write() *yaml.Node { return scalar(strconv.FormatBool(*v.to)) }

func (v boolean) form() string { return "true or false" }

// inverted is a boolean that is true by default, and is kept as its opposite.
type inverted struct{ boolean }

func (v inverted) read(p *parser, n *yaml.Node) {
	on := true
	boolean{&on}.read(p, n)
	*v.to = !on
}

func (v inverted) write() *yaml.Node { return boolean{new(!*v.to)}.write() }

// settable is implemented by the quantities of package units.
type settable interface {
	Set(string) error
	String() string
}

// quantity is a number, with or without a unit.
type quantity struct {
	to      settable
	kind    string
	pattern string // pattern of its text for the JSON schema; plain numbers are allowed too if bare is set
	bare    bool
}

func (v quantity) read(p *parser, n *yaml.Node) {
	if !p.isScalar(n, v.kind) {
		return
	}
	if err := v.to.Set(n.Value); err != nil {
		p.problem(n, fmt.Sprintf("%s: %v", p.inside(), err))
	}
}

func (v quantity) write() *yaml.Node { return scalar(v.to.String()) }

func (v quantity) form() string { return v.kind }

func duration(to *time.Duration) quantity {
	return quantity{(*units.Period)(to), "duration", `^(0|([0-9.]+(ns|us|µs|ms|s|m|h|d))+)$`, true}
}

func span(to *units.Span) quantity {
	return quantity{to, "span", `^[0-9a-zµ.]+$`, false}
}

func size(to *units.Size) quantity {
	return quantity{to, "size", `^[0-9.]+ ?([kKMGT]i?B|B)?$`, true}
}

func rate(to *units.Rate) quantity { return quantity{to, "rate", `^[0-9.]+[kM]?(/[smh])?$`, true} }

func count(to *units.Count) quantity { return quantity{to, "count", `^[0-9]+n?(\.\.[0-9]+)?$`, true} }

func integer(to *int) quantity { return number(whole[int]{to, math.MaxInt32}) }

func seed(to *uint64) quantity { return number(whole[uint64]{to, math.MaxUint64}) }

func number(to settable) quantity { return quantity{to, "number", `^[0-9]+$`, true} }

func ratio(to *float64) quantity { return quantity{(*ratioValue)(to), "ratio", `^[0-9.]+$`, true} }

// whole is an integer from 0 up to a limit.
type whole[T int | uint64] struct {
	to   *T
	most uint64
}

func (v whole[T]) Set(text string) error {
	parsed, err := strconv.ParseUint(text, 10, 64)
	if errors.Is(err, strconv.ErrRange) || parsed > v.most {
		return fmt.Errorf("%q is too large: at most %d", text, v.most)
	}
	if err != nil {
		return fmt.Errorf("%q is not a non-negative integer", text)
	}
	*v.to = T(parsed)
	return nil
}

func (v whole[T]) String() string { return fmt.Sprint(*v.to) }

type ratioValue float64

func (r *ratioValue) Set(text string) error {
	parsed, err := strconv.ParseFloat(text, 64)
	if parsed > 1e6 {
		return fmt.Errorf("%q is too large: at most 1000000", text)
	}
	if err != nil || !(parsed >= 0) {
		return fmt.Errorf("%q is not a ratio: expected a number of at least 0", text)
	}
	*r = ratioValue(parsed)
	return nil
}

func (r *ratioValue) String() string { return strconv.FormatFloat(float64(*r), 'f', -1, 64) }

// wordList is a list of known words. A single word counts as a list.
type wordList struct {
	to      *[]string
	what    string // what a word names, in the singular
	allowed []string
}

func (v wordList) read(p *parser, n *yaml.Node) {
	*v.to = nil
	for _, item := range itemsOf(n) {
		item = resolve(item)
		switch word := listedAs(item.Value, v.allowed); {
		case !p.isScalar(item, v.what):
		case len(v.allowed) > 0 && !slices.Contains(v.allowed, word):
			p.unknown(item, v.what, "", v.allowed)
		case slices.Contains(*v.to, word):
			p.problem(item, fmt.Sprintf("%s %q is named twice", v.what, item.Value))
		default:
			*v.to = append(*v.to, word)
		}
	}
}

func (v wordList) write() *yaml.Node { return sequence(*v.to, yaml.FlowStyle) }

func (v wordList) form() string { return "list of names" }

// weights maps kinds of operations to whole numbers.
type weights struct{ quantities[int] }

func (v weights) read(p *parser, n *yaml.Node) {
	before := len(p.problems)
	v.quantities.read(p, n)
	if !slices.ContainsFunc(slices.Collect(maps.Values(*v.to)), func(weight int) bool { return weight > 0 }) && len(p.problems) == before {
		p.problem(n, p.inside()+" needs at least one weight above 0")
	}
}

func (v weights) form() string { return "weights by kind" }

// quantities maps words to quantities of one kind.
type quantities[T any] struct {
	to   *map[string]T
	of   func(*T) quantity
	kind string // for the documentation
}

// numbers maps words to numbers.
func numbers(to *map[string]int) quantities[int] {
	return quantities[int]{to, integer, "numbers by name"}
}

func (v quantities[T]) read(p *parser, n *yaml.Node) {
	*v.to = map[string]T{}
	p.each(n, func(key, content *yaml.Node) {
		var one T
		p.enter(key.Value, content, func() { v.of(&one).read(p, content) })
		(*v.to)[key.Value] = one
	})
}

func (v quantities[T]) write() *yaml.Node {
	if len(*v.to) == 0 {
		return nil
	}
	n := &yaml.Node{Kind: yaml.MappingNode, Style: yaml.FlowStyle}
	for _, key := range slices.Sorted(maps.Keys(*v.to)) {
		n.Content = append(n.Content, quoted(key), v.of(new((*v.to)[key])).write())
	}
	return n
}

func (v quantities[T]) form() string { return v.kind }

// texts maps words to texts, for the server's flags.
type texts struct{ to *map[string]string }

func (v texts) read(p *parser, n *yaml.Node) {
	*v.to = map[string]string{}
	p.each(n, func(key, content *yaml.Node) {
		p.enter(key.Value, content, func() {
			if p.isScalar(content, "value") {
				(*v.to)[strings.TrimLeft(key.Value, "-")] = content.Value
			}
		})
	})
}

func (v texts) write() *yaml.Node {
	if len(*v.to) == 0 {
		return nil
	}
	n := &yaml.Node{Kind: yaml.MappingNode}
	for _, key := range slices.Sorted(maps.Keys(*v.to)) {
		n.Content = append(n.Content, quoted(key), quoted((*v.to)[key]))
	}
	return n
}

func (v texts) form() string { return "values by flag" }
