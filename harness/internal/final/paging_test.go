package final

import (
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
)

func TestFinalRangesReadEveryPage(t *testing.T) {
	keys := []string{"a", "b", "c"}
	var read []string
	oneKeyPerPage := answering(func(r history.Request) history.Result {
		i, _ := slices.BinarySearch(keys, r.Key)
		read = append(read, keys[i])
		return history.Result{Outcome: history.OK, KVs: []history.KV{{Key: keys[i]}}, More: i+1 < len(keys), Header: history.Header{Revision: 7}}
	})
	f := &reading{Run: &live.Run{Rec: history.NewRecorder(history.Meta{}), Cluster: &cluster.Cluster{}}}
	if revision := f.finalRanges(t.Context(), "n1", oneKeyPerPage); revision != 7 || !slices.Equal(read, keys) {
		t.Errorf("read %q at revision %d, want %q at revision 7", read, revision, keys)
	}
}
