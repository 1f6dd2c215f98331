package links_test

import (
	"context"
	"net"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/budget"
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

func TestReclaimCancelsAnAbandonedDial(t *testing.T) {
	lease, err := budget.Process.Reserve(t.Context(), budget.Amount{})
	must(t, err)
	defer lease.Release()
	f, ended := fabric(t), make(chan error, 1)
	f.Dial = func(ctx context.Context, _, _ history.NodeID, _, _ string) (net.Conn, error) {
		<-ctx.Done()
		ended <- ctx.Err()
		return nil, ctx.Err()
	}
	addr, err := f.Listen(history.Clients, "n1", "tcp", "unused")
	must(t, err)
	client := dial(t, addr)
	send(t, client, "x")
	must(t, client.Close())
	waitFor(t, "the end of the dial", func() bool {
		f.Reclaim()
		return len(ended) > 0
	})
	if err := <-ended; err != context.Canceled {
		t.Errorf("the dial ended with %v", err)
	}
}
