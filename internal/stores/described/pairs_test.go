package described

import (
	"slices"
	"testing"
)

func TestAListOfNamesAndValuesHasFields(t *testing.T) {
	fields := fieldsOf(Answer{Meaning: Success, Body: `["state", "Leader", "raft", ["term", 7], "peers", [["id", "n1"], ["id", "n2"]]]`})
	for path, want := range map[string][]string{
		"state": {"Leader"}, "1": {"Leader"}, "raft.term": {"7"}, "peers.*.id": {"n1", "n2"}, "st*": {"Leader"}, "Leader": nil, "peers.id": nil,
	} {
		if got := fields.List(path); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", path, got, want)
		}
	}
	if !fields.Hold(Conditions{{Field: "raft.term", Is: new("7")}}) {
		t.Error("a condition doesn't find the field")
	}
}
