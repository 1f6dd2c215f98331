package history

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"unsafe"
)

// field declares a field of the record T.
type field[T any] struct {
	text, json string       // its names; "" = it has none in this form
	in         func(*T) any // returns a pointer to it
}

// table has the fields of a record, ready for writing and reading.
type table[T any] struct {
	options []field[T]  // those with a name in the text form
	members []member[T] // those with a name in JSON
	byName  [64][]member[T]
}

// member is a field in JSON.
type member[T any] struct {
	field[T]
	prefix string // comes before the value: ,"name":
	always bool   // it is written even if it is zero
	// Most fields of a record are zero, and finding that out through in would double the cost of writing it. A field is left out if the
	// first probe bytes at its offset are zero; 0 = they prove nothing.
	offset, probe uintptr
}

// omitted is a quick test for a member that JSON leaves out. It may miss some, such as an empty list that isn't nil.
func (m *member[T]) omitted(x *T) bool {
	at := unsafe.Add(unsafe.Pointer(x), m.offset)
	return m.probe == 8 && *(*uint64)(at) == 0 || m.probe == 1 && *(*byte)(at) == 0
}

func newMember[T any](f field[T], always bool) member[T] {
	m := member[T]{field: f, prefix: `,"` + f.json + `":`, always: always}
	x := new(T)
	value := reflect.ValueOf(f.in(x))
	m.offset = value.Pointer() - reflect.ValueOf(x).Pointer()
	if kind := value.Elem().Kind(); !always && kind != reflect.Struct && unset(f.in(x)) {
		m.probe = min(value.Elem().Type().Size(), 8)
	}
	return m
}

// tableOf makes a table. always names the members that JSON has even if they are zero.
func tableOf[T any](fields []field[T], always ...string) *table[T] {
	t := &table[T]{}
	for _, f := range fields {
		if f.text != "" {
			t.options = append(t.options, f)
		}
		if f.json != "" {
			m := newMember(f, slices.Contains(always, f.json))
			t.members = append(t.members, m)
			at := bucket([]byte(f.json))
			t.byName[at] = append(t.byName[at], m)
		}
	}
	return t
}

// bucket is a hash of a member's name that costs less than a map's: a history has a hundred million names.
func bucket(name []byte) int {
	if len(name) == 0 {
		return 0
	}
	return (int(name[0]) + 5*int(name[len(name)-1]) + 11*len(name)) % 64
}

// member finds a field by its name in JSON; nil if there is none.
func (t *table[T]) member(name []byte) func(*T) any {
	candidates := t.byName[bucket(name)]
	for i := range candidates {
		if candidates[i].json == string(name) {
			return candidates[i].in
		}
	}
	return nil
}

// option finds a field by its name in the text form; nil if there is none.
func (t *table[T]) option(name string) func(*T) any {
	for _, f := range t.options {
		if f.text == name {
			return f.in
		}
	}
	return nil
}

// optionNames lists the names in the text form, for a message.
func (t *table[T]) optionNames() string {
	var names []string
	for _, f := range t.options {
		names = append(names, f.text)
	}
	return strings.Join(names, ", ")
}

// tagged makes the table of a struct from its json tags. A field's name in the text form is the same with hyphens for underscores, unless
// a text tag gives another one, or "-" for none.
func tagged[T any]() *table[T] {
	var fields []field[T]
	var always []string
	for _, f := range reflect.VisibleFields(reflect.TypeFor[T]()) {
		name, flags, _ := strings.Cut(f.Tag.Get("json"), ",")
		name = cmp.Or(name, f.Name)
		text := cmp.Or(f.Tag.Get("text"), strings.ReplaceAll(name, "_", "-"))
		if text == "-" {
			text = ""
		}
		if flags != "omitempty" {
			always = append(always, name)
		}
		fields = append(fields, field[T]{text, name, pointerTo[T](f)})
	}
	return tableOf(fields, always...)
}

// pointerTo returns a function that finds a field. For the fields of pairs and log entries, reflection would be too slow.
func pointerTo[T any](f reflect.StructField) func(*T) any {
	switch f.Type {
	case reflect.TypeFor[string]():
		if f.Name == "Value" {
			return atOffset[T, payload](f.Offset)
		}
		return atOffset[T, string](f.Offset)
	case reflect.TypeFor[int64]():
		return atOffset[T, int64](f.Offset)
	case reflect.TypeFor[uint64]():
		return atOffset[T, uint64](f.Offset)
	case reflect.TypeFor[*Request]():
		return atOffset[T, *Request](f.Offset)
	}
	return func(x *T) any { return reflect.ValueOf(x).Elem().FieldByIndex(f.Index).Addr().Interface() }
}

func atOffset[T, F any](offset uintptr) func(*T) any {
	return func(x *T) any { return (*F)(unsafe.Add(unsafe.Pointer(x), offset)) }
}
