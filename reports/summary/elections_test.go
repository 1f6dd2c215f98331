package summary

import (
	"reflect"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Elections are put together from the messages of all members, also those that nobody won.
func TestElections(t *testing.T) {
	h, err := history.ParseHistory(`
evidence n1 member=1
sent n1 messages=9
vote n1 [1s] term=2 for=n1
vote n1 [3.002s] term=4 for=n2
evidence n2 member=2
sent n2 messages=9
vote n2 [3s] term=4 for=n2
sent-lead n2 [3.004s] term=4
evidence n3 member=3
sent n3 messages=9
vote n3 [3.001s] term=4 for=n2`)
	if err != nil {
		t.Fatal(err)
	}
	want := []Election{
		{Term: 2, Candidate: "n1", At: time.Second, Leads: Never},
		{Term: 4, Candidate: "n2", At: 3 * time.Second, Leads: 3004 * time.Millisecond,
			Votes: []Ballot{{"n3", time.Millisecond}, {"n1", 2 * time.Millisecond}}},
	}
	if got := elections(h); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v\nwant %+v", got, want)
	}
}

// Terms begin again after a restore. The elections and leaders before it and after it all count.
func TestElectionsAroundARestore(t *testing.T) {
	h, err := history.ParseHistory(`
evidence n1 member=1
sent n1 messages=9
vote n1 [1s] term=5 for=n1
restored n1 [2s] member=1
sent n1 messages=9
vote n1 [3s] term=2 for=n1`)
	if err != nil {
		t.Fatal(err)
	}
	h.Meta.Nodes = []history.NodeID{"n1"}
	h.Evidence[0].Leads, h.Evidence[0].Earlier[0].Leads = []history.Lead{{Term: 2}}, []history.Lead{{Term: 5}}
	h.Statuses = []history.Status{{At: time.Second, Node: "n1", Up: true, Leader: "n1", Term: 5}, {At: 3 * time.Second, Node: "n1", Up: true, Leader: "n1", Term: 2}}
	if s := Summarise(h, nil, Options{}); len(s.Elections) != 2 || len(s.Leaders) != 2 || s.Cluster[0].Elected != 2 {
		t.Errorf("elections %v, leaders %v, elected %d times", s.Elections, s.Leaders, s.Cluster[0].Elected)
	}
}
