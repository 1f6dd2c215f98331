package trial_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/dialer"
	"github.com/whitewater-kv/whitewater/internal/stores/trial"
)

// denying is the transport to a store that refuses every request.
type denying struct{ requests int }

func (*denying) Close() error { return nil }

func (d *denying) Exchange(context.Context, described.Request) (described.Answer, error) {
	d.requests++
	return described.Answer{Status: "Unauthenticated"}, nil
}

func TestAWrongPasswordIsOnlyTriedTwice(t *testing.T) {
	api := &described.API{Protocol: described.GRPC, Lines: map[string]int{"login": 3}, Calls: map[string]*described.Call{
		described.Login: {Send: "kv/Login"},
		described.Write: {Send: `kv/Put {"token": "{login.token}"}`},
	}}
	synctest.Test(t, func(t *testing.T) {
		store := &denying{}
		clients := &described.Clients{API: api, GRPC: func(dialer.Dialer) (described.Transport, error) { return store, nil }}
		_, err := trial.Run(t.Context(), trial.Store{
			Nodes: []history.NodeID{"n1", "n2", "n3"}, BuiltIn: clients, Waiting: func(string) {},
			Dial: func(_ context.Context, node history.NodeID) (cluster.Client, error) {
				return clients.Open(node, cluster.Way{}, "")
			},
		})
		if store.requests != 2 || !strings.Contains(fmt.Sprint(err), "check login in line 3") {
			t.Errorf("after %d requests: %v", store.requests, err)
		}
	})
}
