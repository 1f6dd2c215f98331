package verdict

import (
	"fmt"

	"github.com/whitewater-kv/whitewater/history"
)

// OfMembers reports whether a check compares members with each other and with Raft's rules, and not answers with the store's claims.
func OfMembers(check string) bool { return byMembers[check] }

// byMembers are the checks that compare members with each other and with Raft's rules. These must hold for all writes.
var byMembers = map[string]bool{"raft": true, "hashes": true, "leader-terms": true, "crashes": true, "activity": true, "availability": true, "client": true, "power-cuts": true}

// OtherClients finds what other clients wrote to the load's own keys: entries of the members' logs that no operation of the history
// asked for. Some may never have been committed, but members often haven't written down that the last ones were. It takes the logs first
// and then the operations, so that it keeps no more than the logs.
type OtherClients struct {
	entries []history.Entry    // those that write, each once
	seen    map[[3]uint64]bool // by index, term, and digest: after a restore, the first two repeat
	puts    map[Pair]bool      // true = an operation asked for the same value
	deletes map[Pair]bool      // from a key to an end; true = an operation asked for the same deletion
	keys    map[string]bool    // true = an operation writes the key by name
	ranges  map[Pair]bool      // deletes of more than one key; true = an operation writes a key in the range by name
}

// NewOtherClients is for a history that comes record by record: first the members' logs, then the operations.
func NewOtherClients() *OtherClients {
	return &OtherClients{seen: map[[3]uint64]bool{}, puts: map[Pair]bool{}, deletes: map[Pair]bool{}, keys: map[string]bool{}, ranges: map[Pair]bool{}}
}

// Log takes a member's log.
func (s *OtherClients) Log(wal *history.WAL) {
	if wal == nil {
		return
	}
	for _, e := range wal.Entries {
		at := [3]uint64{e.Index, e.Term, e.Digest}
		if e.Request == nil || s.seen[at] {
			continue
		}
		writes := false
		EachPut(e.Request, func(p Pair) { writes, s.puts[p], s.keys[p.Key] = true, false, false })
		EachDelete(e.Request, func(key, end string) {
			if writes, s.deletes[Pair{key, end}] = true, false; end == "" {
				s.keys[key] = false
			} else {
				s.ranges[Pair{key, end}] = false
			}
		})
		if writes {
			s.seen[at] = true
			s.entries = append(s.entries, e)
		}
	}
}

// Asked takes a request of the load.
func (s *OtherClients) Asked(r *history.Request) {
	if len(s.entries) == 0 {
		return
	}
	mark := func(in map[Pair]bool, p Pair) {
		if _, logged := in[p]; logged {
			in[p] = true
		}
	}
	EachPut(r, func(p Pair) {
		mark(s.puts, p)
		if _, logged := s.keys[p.Key]; logged {
			s.keys[p.Key] = true
		}
		for at, touched := range s.ranges {
			if !touched && history.InRange(p.Key, at.Key, at.Value) {
				s.ranges[at] = true
			}
		}
	})
	EachDelete(r, func(key, end string) { mark(s.deletes, Pair{key, end}) })
}

// writes are the entries that no operation asked for, on keys that operations write by name.
func (s *OtherClients) writes() (found []history.Entry) {
	for _, e := range s.entries {
		strange := false
		EachPut(e.Request, func(p Pair) { strange = strange || s.keys[p.Key] && !s.puts[p] })
		EachDelete(e.Request, func(key, end string) {
			at := Pair{key, end}
			strange = strange || !s.deletes[at] && (s.keys[key] && end == "" || s.ranges[at])
		})
		if strange {
			found = append(found, e)
		}
	}
	return found
}

// Failed reports whether another client's writes could be the reason for a violation.
func Failed(results []Result) bool {
	for _, r := range results {
		if r.Verdict == Fail && !byMembers[r.Checker] {
			return true
		}
	}
	return false
}

// Excuse takes back violations that may be another client's doing. What was found stays in the details.
func (s *OtherClients) Excuse(results []Result) {
	writes := s.writes()
	if len(writes) == 0 {
		return
	}
	for i := range results {
		r := &results[i]
		if r.Verdict != Fail || byMembers[r.Checker] {
			continue
		}
		r.Excuse(fmt.Sprintf("another client wrote to the load's keys (%s, first entry %d of the log: %s), so it may have caused what was found",
			Count(len(writes), "write"), writes[0].Index, ClipText(writes[0].Request.String(), 80)))
	}
}
