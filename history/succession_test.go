package history

import (
	"strings"
	"testing"
)

// Each word of a case is a status without a term: the member, and the leader that it names, or its state if it doesn't answer.
func TestSuccessionWithoutTerms(t *testing.T) {
	for _, c := range []struct{ name, statuses, elected, current string }{
		{"a deposed leader keeps its claim", "a:a b:b a:a b:b a:a", "ab", "b"},
		{"a pause ends no claim", "a:a a:paused b:b a:a", "ab", "b"},
		{"a kill does", "a:a a:killed a:a", "aa", "a"},
		{"the newest leader is silent", "a:a b:b b:running a:a", "ab", ""},
		{"the newest claim is withdrawn", "a:a b:b b: a:a", "ab", "a"},
		{"a follower is behind", "a:a c:a b:b c:a a:a", "ab", "b"},
		{"a follower returns to the former leader", "a:a b:b c:b c:a a:a b:b", "aba", "a"},
	} {
		var succession Succession
		elected := ""
		for word := range strings.FieldsSeq(c.statuses) {
			node, says, _ := strings.Cut(word, ":")
			s := Status{Node: NodeID(node), Up: true, Leader: NodeID(says)}
			if len(says) > 1 {
				s = Status{Node: s.Node, State: says}
			}
			if succession.See(&s) {
				elected += node
			}
		}
		if current, _ := succession.Current(); elected != c.elected || string(current) != c.current {
			t.Errorf("%s: elected %q, and %q leads; want %q and %q", c.name, elected, current, c.elected, c.current)
		}
	}
}
