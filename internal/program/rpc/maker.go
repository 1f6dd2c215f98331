package rpc

import (
	"math/rand/v2"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/whitewater-kv/whitewater/internal/program"
)

// Maker makes up the text of requests. It reads their descriptors, so no field is forgotten.
type Maker struct {
	*rand.Rand
	// Edgy is the chance that a field gets a value at an edge, such as a negative one.
	Edgy float64
	// Choices returns the texts that a field may have, of which "" leaves it out; nil = those of its kind.
	Choices func(f protoreflect.FieldDescriptor, edge bool) []string
	// Length is that of the next list; 0 = it is drawn.
	Length int
}

// mostDepth is that of nested messages.
const mostDepth = 6

// Request returns one for a method. given has the names and the texts of fields that aren't drawn, in turn.
func (m *Maker) Request(method protoreflect.MethodDescriptor, given ...string) string {
	return strings.TrimSpace(NameOf(method) + " " + m.Fields(method.Input(), 0, given...))
}

// Fields returns those of a message at some depth.
func (m *Maker) Fields(of protoreflect.MessageDescriptor, depth int, given ...string) string {
	texts, chosen := map[string]string{}, map[protoreflect.OneofDescriptor]protoreflect.FieldDescriptor{}
	for i := 0; i < len(given); i += 2 {
		texts[given[i]] = given[i+1]
	}
	for i := range of.Oneofs().Len() {
		fields := of.Oneofs().Get(i).Fields()
		chosen[of.Oneofs().Get(i)] = fields.Get(m.IntN(fields.Len()))
	}
	var parts []string
	for i := range of.Fields().Len() {
		f := of.Fields().Get(i)
		text, isGiven := texts[string(f.Name())]
		switch {
		case isGiven:
		case f.ContainingOneof() != nil && chosen[f.ContainingOneof()] != f:
		case f.IsList() || f.IsMap():
			text = m.list(f, depth)
		default:
			text = m.value(f, depth)
		}
		if text != "" {
			parts = append(parts, string(f.Name())+":"+text)
		}
	}
	return strings.Join(parts, " ")
}

func (m *Maker) list(f protoreflect.FieldDescriptor, depth int) string {
	length := program.OneOf(m.Rand, 0, 1, 1, 1, 2, 2)
	if depth > 1 {
		length = min(length, 1)
	}
	if m.Length > 0 && m.IntN(2) == 0 {
		length, m.Length, depth = m.Length, 0, max(depth, mostDepth-3)
	}
	var items []string
	for range length {
		if item := m.value(f, depth); item != "" {
			items = append(items, item)
		}
	}
	if len(items) == 0 {
		return ""
	}
	return "[" + strings.Join(items, ", ") + "]"
}

func (m *Maker) value(f protoreflect.FieldDescriptor, depth int) string {
	edge := m.Float64() < m.Edgy
	if m.Choices != nil {
		if choices := m.Choices(f, edge); choices != nil {
			return program.OneOf(m.Rand, choices...)
		}
	}
	switch {
	case f.Message() != nil && (depth == mostDepth || edge):
		return ""
	case f.Message() != nil:
		return "{" + m.Fields(f.Message(), depth+1) + "}"
	case f.Enum() != nil && edge:
		return "99"
	case f.Enum() != nil:
		values := f.Enum().Values()
		if value := values.Get(m.IntN(values.Len())); value.Number() != 0 {
			return string(value.Name())
		}
		return ""
	}
	return program.OneOf(m.Rand, choicesOf(f.Kind(), edge)...)
}

func choicesOf(kind protoreflect.Kind, edge bool) []string {
	switch kind {
	case protoreflect.BoolKind:
		return []string{"", "", "", "", "true"}
	case protoreflect.StringKind, protoreflect.BytesKind:
		if edge {
			return []string{"", `"\000"`, `"A"`, `"\303\251"`, `"x*300"`}
		}
		return []string{`"pa"`, `"pa"`, `"pb"`, `"1"`, `"v"`}
	case protoreflect.Int64Kind, protoreflect.Sint64Kind, protoreflect.Sfixed64Kind:
		if edge {
			return []string{"-1", "9223372036854775807", "-9223372036854775808", "2147483648"}
		}
	case protoreflect.Int32Kind, protoreflect.Sint32Kind, protoreflect.Sfixed32Kind:
		if edge {
			return []string{"-1", "2147483647"}
		}
	}
	return []string{"", "", "", "", "1", "2", "3"}
}
