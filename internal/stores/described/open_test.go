package described

import (
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/stores/dialer"
)

func TestCallsShareOneTransport(t *testing.T) {
	opened := 0
	all := &Clients{API: &API{Protocol: GRPC, Calls: map[string]*Call{Read: {Send: "kv.Store/Get"}, Write: {Send: "kv.Store/Put"}}}}
	all.GRPC = func(dialer.Dialer) (Transport, error) {
		opened++
		return brokenTransport(nil), nil
	}
	if _, err := all.Open("n1", cluster.Way{}, ""); err != nil || opened != 1 {
		t.Errorf("opened %d transports, want 1; error: %v", opened, err)
	}
}
