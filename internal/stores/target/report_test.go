package target

import (
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
)

// A request that removes a stopped member needs the ID that it reported while it ran.
func TestStatusPlaceholdersOfAStoppedMember(t *testing.T) {
	stopped := &prober{member: &members.Member{}}
	stopped.said.Store(&ownWords{Fields: readerOf(t, described.Report{}, `{"id": "a7"}`).fields})
	r := &system{probes: map[history.NodeID]*prober{"n1": stopped}}
	if got, err := r.fromStatus(t.Context(), "n1", "id"); got != "a7" || err != nil {
		t.Errorf("got %q, %v; want a7", got, err)
	}
	stopped.rejoins.Add(1)
	if got, err := r.fromStatus(t.Context(), "n1", "id"); err == nil {
		t.Errorf("got %q, although the member has lost its data since", got)
	}
}
