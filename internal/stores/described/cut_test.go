package described

import (
	"testing"
)

// A response without a length is only doubted if it is a prefix of one with another meaning.
func TestAcknowledgmentsThatMayBeTruncatedConflicts(t *testing.T) {
	for conflict, want := range map[string]bool{"done nothing": true, "value differs": false, "no": false} {
		known := &familiar{shapes: map[outcome]*shape{{CAS, Conflict, "200"}: {bodies: []string{conflict}}}}
		x := &exchange{form: &form{name: CAS}, answer: Answer{Status: "200", Body: "done", openEnded: true}, reading: reading{meaning: Success}}
		if got := x.mayBeCut(known); got != want {
			t.Errorf("with the conflict %q: got %t", conflict, got)
		}
	}
}
