package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/clients/program"
)

// bucket returns the stream's configuration. Unlike a usual bucket, it keeps all values of a key, so that a watch can begin anywhere.
func bucket(t program.Target) map[string]any {
	return map[string]any{
		"name": stream, "subjects": []string{subjects + ">"}, "num_replicas": len(t.Members),
		"discard": "new", "allow_direct": true, "allow_rollup_hdrs": true, "deny_delete": true,
		"compression": cmp.Or(t.Settings["compression"], "none"),
	}
}

// create also succeeds if the stream already exists.
func create(ctx context.Context, t program.Target) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second) // NATS doesn't answer while it has no leader
	defer cancel()
	err := api(ctx, t, "STREAM.CREATE."+stream, bucket(t), new(any))
	if hasCode(err, nameInUse) { // update has changed it
		return nil
	}
	return err
}

// update changes the stream's description. That goes through the Raft group of the cluster's metadata, and reconfigures every replica.
func update(ctx context.Context, t program.Target) (string, error) {
	config := bucket(t)
	config["description"] = "updated at " + time.Now().Format(time.RFC3339Nano)
	return "changed the description of the stream", api(ctx, t, "STREAM.UPDATE."+stream, config, new(any))
}

// group is a Raft group, as the monitoring port describes it.
type group struct {
	ID, State, Leader string
	Term, Applied     uint64
	Peers             map[string]struct{ Name string }
}

// status describes the stream's Raft group. A member that doesn't have the group knows no leader.
func status(ctx context.Context, t program.Target) (s program.Status, err error) {
	code, text, err := program.HTTP(ctx, http.MethodGet, "http://"+t.Ports["http"]+"/raftz?acc=$G", "")
	switch {
	case err != nil:
		return s, err
	case len(t.Members) == 1: // a single server uses no Raft
		return program.Status{Leader: t.Node}, nil
	case code == http.StatusNotFound:
		return s, nil
	}
	var accounts map[string]map[string]group
	if err := json.Unmarshal([]byte(text), &accounts); err != nil {
		return s, fmt.Errorf("status %d: %w", code, err)
	}
	for name, g := range accounts["$G"] {
		if !strings.HasPrefix(name, "S-") { // of a consumer
			continue
		}
		s = program.Status{Leader: g.Peers[g.Leader].Name, Term: g.Term, Applied: g.Applied}
		if g.State == "LEADER" {
			s.Leader = t.Node
		}
	}
	return s, nil
}

// transfer asks the stream's leader to step down in favor of a member. Before 2.11, it can't be given one, so leaders step down until that
// member is elected.
func transfer(ctx context.Context, t program.Target, to program.Member) error {
	const stepDown = "STREAM.LEADER.STEPDOWN." + stream
	err := api(ctx, t, stepDown, map[string]any{"placement": map[string]any{"preferred": to.Name}}, new(any))
	if !hasCode(err, badRequest) {
		return err
	}
	for {
		if err := api(ctx, t, stepDown, nil, new(any)); err != nil {
			return err
		}
		select {
		case <-time.After(500 * time.Millisecond):
		case <-ctx.Done():
			return ctx.Err()
		}
		if s, err := status(ctx, t); err != nil || s.Leader == to.Name {
			return err
		}
	}
}
