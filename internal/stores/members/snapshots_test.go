package members

import "testing"

func TestASnapshotCountsOnce(t *testing.T) {
	for line, want := range map[string]bool{
		"1f [commit: 371, lastindex: 371, lastterm: 8] restored snapshot [index: 371, term: 8]": false,
		"1f [commit: 371] restored snapshot [index: 371, term: 8]":                              true,
		"[INFO]  raft: Installed remote snapshot":                                               true,
		"[INFO]  raft: restored from snapshot: id=2-41-1700000000000":                           false,
	} {
		if GotSnapshot(line) != want {
			t.Errorf("%s: want %v", line, want)
		}
	}
}
