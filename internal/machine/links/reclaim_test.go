package links_test

import (
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

func TestReclaimOnlyClosesAbandonedConnections(t *testing.T) {
	f := fabric(t)
	abandoned, stalled := joined(t, f, history.Clients, "n1")
	client, server := joined(t, f, history.Clients, "n2")
	send(t, abandoned, "x")
	expect(t, stalled, "x")
	must(t, abandoned.Close())
	if !f.Leads(abandoned, "n1") {
		t.Fatal("the link closed the connection before the member did")
	}
	waitFor(t, "the end of the abandoned connection", func() bool {
		f.Reclaim()
		return !f.Leads(abandoned, "n1")
	})
	send(t, client, "y")
	expect(t, server, "y")
}
