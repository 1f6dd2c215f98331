package main

import (
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestOnlyOurEtcdClientAsksForPreviousValues(t *testing.T) {
	for name, c := range map[string]struct {
		store  *target.Store
		client string
		want   bool
	}{
		"etcd":             {want: true},
		"etcd's API":       {store: &target.Store{API: "etcd"}, want: true},
		"another store":    {store: &target.Store{}},
		"a client program": {client: "./client"},
	} {
		put, s := &benchmarkCommands[0], scenarios.Default()
		s.Load.Keys, s.Target.Client = put.load.Keys, c.client
		if notes := strings.Join(put.notes(nil, s, c.store, 0), "; "); strings.Contains(notes, "previous value") != c.want {
			t.Errorf("%s: %s", name, notes)
		}
	}
}
