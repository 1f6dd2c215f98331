package described

import (
	"testing"
)

func TestConditionsMatchWholeWords(t *testing.T) {
	for body, want := range map[string]bool{
		"nil": true, "got (NIL).": true,
		"vanilla": false, "7nil": false, "nil7": false, "not_nil": false, "non-nil": false, "7f3a.1.nil": false,
	} {
		if got := (Condition{Says: "nil"}).holds(&Answer{Status: "200", Body: body}); got != want {
			t.Errorf("%q: got %t", body, got)
		}
	}
}

func TestNullMatchesOnlyAFieldWithoutAValue(t *testing.T) {
	isNull := Condition{Field: "value", Is: new("null")}
	for body, want := range map[string]bool{`{"value": null}`: true, `{}`: true, `{"value": "v"}`: false} {
		if got := isNull.holds(&Answer{Status: "200", Body: body, Meaning: Success}); got != want {
			t.Errorf("%s: got %t", body, got)
		}
	}
}
