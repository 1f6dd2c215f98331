package etcd

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/budget"
)

// startAll starts the members one by one. A new member asks all others whether it already belongs to the cluster, and
// waits a second for each that listens but doesn't answer yet. Started together, they would wait for each other.
func (s *system) startAll(ctx context.Context) error {
	transport := &http.Transport{DisableKeepAlives: true}
	if s.certs != nil {
		transport.TLSClientConfig = s.certs.client
	}
	defer transport.CloseIdleConnections()
	for _, id := range s.order {
		n := s.nodes[id]
		if err := n.Start(); err != nil {
			return err
		}
		if s.source != nil { // members with data don't ask, and each may take long to read it
			continue
		}
		transport.DialContext = func(ctx context.Context, _, _ string) (net.Conn, error) {
			return budget.Dial(ctx, n.toPeer.network, n.toPeer.addr)
		}
		peers := &http.Client{Transport: transport, Timeout: time.Second}
		err := s.await(ctx, func() string { return s.serves(ctx, id, peers) })
		if err != nil {
			return err
		}
	}
	return nil
}

// serves asks a member's peer listener for its version. It returns "" if the member answers.
func (s *system) serves(ctx context.Context, id history.NodeID, peers *http.Client) string {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, s.scheme()+"://localhost/version", nil)
	if err != nil {
		return err.Error()
	}
	response, err := peers.Do(request)
	if err != nil {
		return fmt.Sprintf("%s does not serve its peers: %v", id, err)
	}
	response.Body.Close()
	return ""
}

// await waits until missing returns "", or until a member dies.
func (s *system) await(ctx context.Context, missing func() string) error {
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for {
		what := missing()
		if what == "" {
			return nil
		}
		for _, id := range s.order {
			if err := died(&s.nodes[id].Member); err != nil {
				return err
			}
			if f := s.fronts[id]; f == nil {
				continue
			} else if err := died(&f.Member); err != nil {
				return err
			}
		}
		select {
		case <-ctx.Done():
			return &cluster.EnvironmentError{Doing: "launch", Err: fmt.Errorf("%s: %w", what, ctx.Err()),
				Hint: "is the machine overloaded?", Tail: s.tails()}
		case <-tick.C:
		}
	}
}

// disagreement returns why the cluster isn't ready, or "". All members must answer with the right IDs and agree on the
// leader.
func (s *system) disagreement(ctx context.Context) string {
	var leader history.NodeID
	for _, id := range s.order {
		status := s.status(ctx, id)
		switch {
		case !status.Up:
			return string(id) + " does not answer"
		case status.Leader == "":
			return string(id) + " has no leader"
		case leader != "" && leader != status.Leader:
			return fmt.Sprintf("%s follows %s, others %s", id, status.Leader, leader)
		}
		leader = status.Leader
	}
	return ""
}

func (s *system) tails() []string {
	var lines []string
	for _, id := range s.order {
		for _, line := range s.nodes[id].Tail(3) {
			if s.private() {
				line = censor(line)
			}
			lines = append(lines, string(id)+": "+line)
		}
	}
	return lines
}
