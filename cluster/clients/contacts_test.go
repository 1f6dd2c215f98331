package clients

import (
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// The traffic of a client of n1 shows which member has got a request.
func TestAttribute(t *testing.T) {
	type traffic = [3][3]int64 // sent, heard, and last, for each member
	ok := history.Result{Outcome: history.OK}
	for _, c := range []struct {
		story   string
		now     traffic
		crowded bool
		result  history.Result
		want    history.NodeID
	}{
		{"it asks its own member", traffic{{9, 9, 1}}, false, ok, ""},
		{"it goes straight to the leader", traffic{2: {9, 9, 1}}, false, ok, "n3"},
		{"it asks one after the other", traffic{{9, 9, 1}, {9, 9, 3}, {9, 9, 2}}, false, ok, "n2"},
		{"it comes back to its own", traffic{{9, 9, 2}, {9, 9, 1}}, false, ok, ""},
		{"a member that was silent didn't answer", traffic{1: {9, 9, 1}, 2: {9, 0, 2}}, false, ok, "n2"},
		{"but it may have got a write", traffic{1: {9, 9, 1}, 2: {9, 0, 2}}, false, history.Result{}, "n3"},
		{"another request went to the same member", traffic{2: {9, 9, 1}}, true, ok, "n3"},
		{"another request went elsewhere", traffic{{9, 9, 1}, 2: {9, 9, 2}}, true, ok, "n1 or n3"},
		{"the program knows better", traffic{{9, 9, 1}}, false, history.Result{Outcome: history.OK, By: "n2"}, "n2"},
	} {
		contacts := func(of traffic) (all []cluster.Contact) {
			for i, node := range []history.NodeID{"n1", "n2", "n3"} {
				all = append(all, cluster.Contact{Node: node, Sent: of[i][0], Heard: of[i][1], Last: of[i][2]})
			}
			return all
		}
		client := &client{target: Target{Node: "n1"}, way: cluster.Way{Contacts: func() []cluster.Contact { return contacts(c.now) }}}
		if got := client.attribute(&call{contacts: contacts(traffic{}), crowded: c.crowded}, c.result).By; got != c.want {
			t.Errorf("%s: got %q, want %q", c.story, got, c.want)
		}
	}
}

func TestUnknownAnswerer(t *testing.T) {
	c := &client{target: Target{Node: "n1"}, way: cluster.Way{Members: map[history.NodeID]string{"n1": "a", "n2": "b"}}}
	if err := c.checkMember("127.0.0.1:7"); err == nil || err.Error() != `"by" is "127.0.0.1:7"; expected one of [n1 n2]` || c.checkMember("n2") != nil {
		t.Errorf("got %v", err)
	}
}
