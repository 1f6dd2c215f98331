package history

import (
	"os"
	"reflect"
	"slices"
	"testing"
)

// A field that no table has would be lost silently when a history is stored.
func TestTablesHaveEveryField(t *testing.T) {
	hasEveryField(t, requestFields, "Kind")
	hasEveryField(t, resultFields, "Outcome")
	hasEveryField(t, watchFields, "Responses")
	hasEveryField(t, responseFields)
}

// hasEveryField checks a table. The exceptions are not written as fields.
func hasEveryField[T any](t *testing.T, fields *table[T], except ...string) {
	var x T
	var declared []uintptr
	for _, f := range fields.options {
		declared = append(declared, reflect.ValueOf(f.in(&x)).Pointer())
	}
	for _, m := range fields.members {
		declared = append(declared, reflect.ValueOf(m.in(&x)).Pointer())
	}
	eachField(reflect.ValueOf(&x).Elem(), func(name string, v reflect.Value) {
		if !slices.Contains(except, name) && !slices.Contains(declared, v.Addr().Pointer()) {
			t.Errorf("%T.%s is not in its table in fields.go", x, name)
		}
	})
}

// eachField visits the fields of a struct, and those of a Header in it.
func eachField(v reflect.Value, visit func(name string, v reflect.Value)) {
	for i := range v.NumField() {
		if v.Field(i).Type() == reflect.TypeFor[Header]() {
			eachField(v.Field(i), visit)
		} else if v.Type().Field(i).IsExported() {
			visit(v.Type().Field(i).Name, v.Field(i))
		}
	}
}

// The example in text_test.go goes through both forms and back. So a field that it sets is known to survive them.
func TestExampleHasEveryField(t *testing.T) {
	h, err := ParseHistory(golden)
	if err != nil {
		t.Fatal(err)
	}
	set := map[string]bool{}
	var walk func(v reflect.Value)
	walk = func(v reflect.Value) {
		switch {
		case v.Kind() == reflect.Pointer && !v.IsNil():
			walk(v.Elem())
		case v.Kind() == reflect.Slice:
			for i := range v.Len() {
				walk(v.Index(i))
			}
		case v.Kind() == reflect.Struct && v.Type().PkgPath() == reflect.TypeFor[History]().PkgPath():
			eachField(v, func(name string, field reflect.Value) {
				name = v.Type().Name() + "." + name
				set[name] = set[name] || !field.IsZero()
				walk(field)
			})
		}
	}
	walk(reflect.ValueOf(h))
	for name, ok := range set {
		if !ok && name != "WAL.Continued" { // only parts of a history have that
			t.Errorf("the example in text_test.go never sets %s", name)
		}
	}
}

// The order of members in a line doesn't matter: 0.2.0 had another one.
func TestEarlierOrder(t *testing.T) {
	f, err := os.Open("testdata/golden-0.2.0.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	old, err := ReadJSONL(f)
	if err != nil {
		t.Fatal(err)
	}
	now, err := ParseHistory(golden)
	if err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(old.Ops, now.Ops[:len(old.Ops)]) || !reflect.DeepEqual(old.Faults[0], now.Faults[0]) || !reflect.DeepEqual(old.Watches[0], now.Watches[0]) {
		t.Errorf("it reads as\n%s", old)
	}
}
