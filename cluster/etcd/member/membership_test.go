package member

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// The cluster starts with member 1 at the URL a. Each change is "what ID URL", and the first one has the index 1.
func TestMembership(t *testing.T) {
	kinds := map[string]raftpb.ConfChangeType{"add": raftpb.ConfChangeAddNode, "promote": raftpb.ConfChangeAddNode,
		"learn": raftpb.ConfChangeAddLearnerNode, "remove": raftpb.ConfChangeRemoveNode, "update": raftpb.ConfChangeUpdateNode}
	for _, c := range []struct {
		name, changes string
		applied       uint64
		stored        map[uint64]string // besides member 1
		removed       uint64
		want          string
	}{
		{"a refused member", "add 2 b", 1, nil, 0, "1:a, at most 0 learners"},
		{"a member from before a restore", "", 0, map[uint64]string{9: "z"}, 0, "1:a, at most 0 learners"},
		{"a voter that the database still calls a learner", "learn 2 b,promote 2 -", 2, map[uint64]string{2: "b"}, 0, "1:a 2:b, at most 1 learners"},
		{"former learners count", "learn 2 b,learn 3 c,remove 2 -", 3, map[uint64]string{3: "c"}, 2, "1:a 3:c(learner), at most 2 learners"},
		{"a removed ID can't return", "add 2 b", 1, nil, 2, "1:a, at most 0 learners"},
		{"a new URL that the database lacks", "update 1 b,add 2 b", 1, nil, 0, "1:b+a, at most 0 learners"},
		{"pending changes", "add 2 b,learn 3 c,update 2 d", 0, nil, 0, "1:a 2:d 3:c(learner), at most 1 learners"},
		{"a pending promotion", "learn 2 b,promote 2 -", 1, map[uint64]string{2: "b"}, 0, "1:a 2:b(promoting), at most 1 learners"},
		{"pending refusals", "add 2 a,learn 3 c,learn 4 d,update 3 a", 0, nil, 0, "1:a 3:c(learner), at most 1 learners"},
	} {
		d := Database{applied: c.applied, peers: map[uint64]Peer{1: {ID: 1, URLs: []string{"a"}}}, removed: map[uint64]bool{c.removed: true}}
		for id, url := range c.stored {
			d.peers[id] = peerIn(id, fmt.Appendf(nil, `{"peerURLs":[%q],"isLearner":true}`, url))
		}
		var entries []*raftpb.Entry
		for i, text := range strings.FieldsFunc(c.changes, func(r rune) bool { return r == ',' }) {
			var what, url string
			var id uint64
			fmt.Sscan(text, &what, &id, &url)
			data, _ := proto.Marshal(&raftpb.ConfChange{Type: kinds[what].Enum(), NodeId: &id,
				Context: fmt.Appendf(nil, `{"peerURLs":[%q],"isPromote":%t}`, url, what == "promote")})
			entries = append(entries, &raftpb.Entry{Index: new(uint64(i + 1)), Data: data})
		}
		m, err := membershipAfter(firstMember(""), entries, d)
		var peers []string
		for _, p := range m.Peers {
			peers = append(peers, fmt.Sprintf("%d:%s%s%s", p.ID, strings.Join(p.URLs, "+"),
				map[bool]string{true: "(learner)"}[p.Learner], map[bool]string{true: "(promoting)"}[p.Promoting]))
		}
		if got := fmt.Sprintf("%s, at most %d learners", strings.Join(peers, " "), m.MostLearners); got != c.want || err != nil {
			t.Errorf("%s: got %s, %v; want %s", c.name, got, err, c.want)
		}
	}
}

func firstMember(v2Store string) *raftpb.Snapshot {
	return &raftpb.Snapshot{Data: []byte(v2Store), Metadata: &raftpb.SnapshotMetadata{ConfState: &raftpb.ConfState{Voters: []uint64{1}}}}
}

// After a Raft snapshot, a new URL that etcd 3.5.19 didn't write to the database is only in the v2 store.
func TestURLsInV2Store(t *testing.T) {
	start := firstMember(`{"Root":{"Children":{"0":{"Children":{"members":{"Children":{"1":{"Children":{
		"raftAttributes":{"Value":"{\"peerURLs\":[\"new\"]}"}}}}}}}}}}`)
	m, err := membershipAfter(start, nil, Database{peers: map[uint64]Peer{1: {ID: 1, URLs: []string{"old"}}}})
	if got := fmt.Sprint(m.Peer(1).URLs); got != "[new old]" || err != nil {
		t.Errorf("got %s, %v", got, err)
	}
}

// etcd refuses a member whose URL is in use, so URLs must stay different even if they lead to the same member.
func TestMoves(t *testing.T) {
	moves := Moves{}
	moves.Add([]string{"https://a:2380", "https://b:2380"}, "http://n1:2380")
	got := string(moves.apply([]byte(`["https://a:2380","https://b:2380","https://c:2380"]`)))
	if want := `["http://n1:2380","http://url2@n1:2380","unix://gone-`; !strings.HasPrefix(got, want) {
		t.Errorf("got %s, want %s…", got, want)
	}
}

// A compare-and-swap in the log must still find the value that it found in the real cluster.
func TestUsersV2KeysKeepTheirURLs(t *testing.T) {
	const store = `{"Root":{"Children":{"0":{"Value":"{\"peerURLs\":[\"%s\"]}"},"1":{"Value":"https://a:2380"}}}}`
	got := Moves{"https://a:2380": "http://n1:2380"}.applyToV2Store(fmt.Appendf(nil, store, "https://a:2380"))
	if want := fmt.Sprintf(store, "http://n1:2380"); string(got) != want {
		t.Errorf("got %s, want %s", got, want)
	}
	for path, moved := range map[string]bool{"/0/members/1/attributes": true, "/1/app": false} {
		put := protowire.AppendString(append([]byte("\x08\x01"), announcement...), path)
		put = protowire.AppendString(protowire.AppendTag(put, 4, protowire.BytesType), "https://a:2380")
		if got := adaptAnnouncement(put, Moves{}); bytes.Equal(got, put) == moved {
			t.Errorf("a put of %s became %q", path, got)
		}
	}
}
