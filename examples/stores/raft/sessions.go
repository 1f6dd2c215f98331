package main

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strconv"

	"go.etcd.io/raft/v3/raftpb"
)

// session identifies a write, so that it takes effect once, however often it is sent (Ongaro's dissertation, section 6.3). A client sends
// one write at a time, and counts them. The zero value is a write without a session.
type session struct{ Client, Sequence int64 }

// sessionOf reads the parameters of PUT /KEY?client=N&sequence=N, or of another write.
func sessionOf(r *http.Request) session {
	query := r.URL.Query()
	client, _ := strconv.ParseInt(query.Get("client"), 10, 64)
	sequence, _ := strconv.ParseInt(query.Get("sequence"), 10, 64)
	return session{client, sequence}
}

// sessions is part of the replicated state, and has the last write of each client. A real store would also let sessions expire.
type sessions struct {
	Term uint64 // of the last write
	Last map[int64]lastWrite
}

type lastWrite struct {
	Sequence int64
	Result   result
}

// doOnce carries out the command of an entry, unless it is a retry. That gets the first result again. A copy that arrives after its client's
// next write gets a wrong one, but nobody waits for it any more.
func (s *store) doOnce(c command, term uint64, careless bool) result {
	if c.Session == (session{}) {
		return s.data.do(c, careless)
	}
	if s.sessions.Last == nil || s.bug == "failover-forgets-sessions" && term != s.sessions.Term {
		s.sessions.Last = map[int64]lastWrite{}
	}
	s.sessions.Term = term
	last := s.sessions.Last[c.Session.Client]
	if c.Session.Sequence > last.Sequence {
		last = lastWrite{c.Session.Sequence, s.data.do(c, careless)}
		s.sessions.Last[c.Session.Client] = last
	}
	return last.Result
}

// sessionsMark separates the data of a snapshot from its sessions, if it has any.
var sessionsMark = []byte("\nsessions ")

// appendSessions adds the sessions to the data of a snapshot.
func (s *store) appendSessions(data []byte) ([]byte, error) {
	if len(s.sessions.Last) == 0 || s.bug == "snapshot-forgets-sessions" {
		return data, nil
	}
	table, err := json.Marshal(s.sessions)
	return bytes.Join([][]byte{data, table}, sessionsMark), err
}

// restoreWithSessions replaces the data and the sessions by those of a snapshot.
func (s *store) restoreWithSessions(snapshot *raftpb.Snapshot) error {
	data, table, found := bytes.Cut(snapshot.GetData(), sessionsMark)
	s.sessions = sessions{}
	if found {
		if err := json.Unmarshal(table, &s.sessions); err != nil {
			return err
		}
	}
	return s.restore(&raftpb.Snapshot{Data: data, Metadata: snapshot.GetMetadata()})
}
