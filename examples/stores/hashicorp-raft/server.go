package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"
	"github.com/hashicorp/raft"
)

// queueTimeout limits how long a request waits to be taken up by the leader's loop.
const queueTimeout = time.Second

// server is the HTTP API. Answers are JSON. Status 421 says that a request had no effect, and names the leader if the member
// knows one. After any other error, a request may still take effect.
type server struct {
	id    raft.ServerID
	raft  *raft.Raft
	store *store
	peers peers
}

func (s *server) handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /watch", s.watch)
	for pattern, answer := range map[string]func(*http.Request) (any, error){
		"POST /command": s.command, "GET /local": s.local, "GET /status": s.status, "POST /bootstrap": s.bootstrap, "POST /snapshot": s.snapshot,
		"POST /{change}/{member}": s.changeMember,
	} {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			switch value, err := answer(r); {
			case err == nil:
				_ = json.NewEncoder(w).Encode(value) // the client may be gone
			case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrEnqueueTimeout), errors.Is(err, raft.ErrLeadershipTransferInProgress):
				_, leader := s.raft.LeaderWithID()
				w.WriteHeader(http.StatusMisdirectedRequest)
				_ = json.NewEncoder(w).Encode(struct{ Reason, Leader string }{err.Error(), string(leader)})
			default:
				http.Error(w, err.Error(), http.StatusInternalServerError)
			}
		})
	}
	return mux
}

func (s *server) command(r *http.Request) (any, error) {
	var c command
	if err := json.NewDecoder(r.Body).Decode(&c); err != nil {
		return nil, err
	}
	entry, err := json.Marshal(c)
	if err != nil {
		return nil, err
	}
	applied := s.raft.Apply(entry, queueTimeout)
	err = applied.Error()
	assert.Sometimes(errors.Is(err, raft.ErrLeadershipLost), "A leader steps down with entries that aren't committed", nil)
	if err != nil {
		return nil, err
	}
	return applied.Response(), nil
}

// local reads the member's own state, which may be stale.
func (s *server) local(r *http.Request) (any, error) {
	s.store.mu.Lock()
	defer s.store.mu.Unlock()
	return s.store.read(r.FormValue("key")), nil
}

// watch writes a line for each change of the keys with a prefix, from a revision on.
func (s *server) watch(w http.ResponseWriter, r *http.Request) {
	next, err := strconv.ParseInt(r.FormValue("from"), 10, 64)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	for lines := json.NewEncoder(w); ; {
		changes, more := s.store.since(next)
		for _, c := range changes {
			if strings.HasPrefix(c.Key, r.FormValue("prefix")) && lines.Encode(c) != nil {
				return
			}
			next = c.Revision + 1
		}
		if http.NewResponseController(w).Flush() != nil {
			return
		}
		select {
		case <-more:
		case <-r.Context().Done():
			return
		}
	}
}

// status is what a member knows about itself.
type status struct {
	Leader, Hash  string
	Term, Applied uint64
	Revision      int64
	Members       []raft.ServerID
}

func (s *server) status(*http.Request) (any, error) {
	// The library has no call that returns both. A member is only the leader in a term if it had that term before and after it was asked.
	now := status{Term: s.raft.CurrentTerm()}
	if s.raft.State() == raft.Leader && s.raft.CurrentTerm() == now.Term {
		now.Leader = string(s.id)
	}
	configuration := s.raft.GetConfiguration()
	if err := configuration.Error(); err != nil {
		return nil, err
	}
	for _, member := range configuration.Configuration().Servers {
		now.Members = append(now.Members, member.ID)
	}
	s.store.mu.Lock()
	defer s.store.mu.Unlock()
	now.Applied, now.Revision, now.Hash = s.store.Applied, s.store.revision(), fmt.Sprintf("%x", s.store.hash)
	return now, nil
}

// bootstrap forms a cluster of all peers, unless this member already belongs to one.
func (s *server) bootstrap(*http.Request) (any, error) {
	var all raft.Configuration
	for _, id := range slices.Sorted(maps.Keys(s.peers)) {
		all.Servers = append(all.Servers, raft.Server{ID: id, Address: raft.ServerAddress(id)})
	}
	if err := s.raft.BootstrapCluster(all).Error(); !errors.Is(err, raft.ErrCantBootstrap) {
		return nil, err
	}
	return nil, nil
}

// snapshot takes a snapshot, and answers with what it did.
func (s *server) snapshot(*http.Request) (any, error) {
	err := s.raft.Snapshot().Error()
	if errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return "had nothing new for a snapshot", nil
	}
	return "took a snapshot", err
}

func (s *server) changeMember(r *http.Request) (any, error) {
	id := raft.ServerID(r.PathValue("member"))
	if _, err := s.peers.ServerAddr(id); err != nil {
		return nil, err
	}
	switch address := raft.ServerAddress(id); r.PathValue("change") {
	case "add-learner":
		return nil, s.raft.AddNonvoter(id, address, 0, queueTimeout).Error()
	case "add":
		return nil, s.raft.AddVoter(id, address, 0, queueTimeout).Error()
	case "remove":
		return nil, s.raft.RemoveServer(id, 0, queueTimeout).Error()
	case "lead":
		return nil, s.raft.LeadershipTransferToServer(id, address).Error()
	}
	return nil, fmt.Errorf("unknown change %q; allowed: add, add-learner, remove, lead", r.PathValue("change"))
}
