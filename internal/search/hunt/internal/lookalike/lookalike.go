// Package lookalike says which bug of docs/FOUND.md a finding resembles, among those that no accepted entry covers.
//
// Other bugs have the same symptoms as these, so a match never changes a verdict. It takes the symptom and a message from the faulty code.
package lookalike

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/whitewater-kv/whitewater/internal/findings/accepted"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/store"
)

// Match is a bug that a finding resembles.
type Match struct {
	Title    string `json:"title"`
	Link     string `json:"link"`
	Evidence string `json:"evidence"`
}

func (m *Match) String() string {
	return fmt.Sprintf("%s, because %s; see %s", m.Title, m.Evidence, m.Link)
}

// bug says how to recognize one.
type bug struct {
	title, section string
	symptoms       []string // as in accepted entries
	// logged is a part of a message that one member's log must have. If healthy members log it, too, it must come more often than usual
	// during the outage.
	logged string
	usual  int
	// pauseOnly is for a symptom that many bugs have. Its run must have had a pause, and no other fault than slow links.
	pauseOnly bool
}

const (
	// hashicorpRaft is in the first message that hashicorp/raft logs in any server.
	hashicorpRaft = `entering follower state: follower="Node at`
	threeBugs     = "three-bugs-of-hashicorpraft"
)

var all = []bug{
	{title: "issue 695 of hashicorp/raft (a member's term decreases)", section: threeBugs,
		symptoms: []string{"data: leader-terms: term went back"}, logged: hashicorpRaft},
	{title: "issue 696 of hashicorp/raft (a leader rejects all requests)", section: threeBugs,
		symptoms: []string{"service: *leadership transfer in progress*"}, logged: hashicorpRaft},
	{title: "issue 697 of hashicorp/raft (a follower gets the same snapshot forever)", section: threeBugs,
		symptoms: []string{"service: *"}, logged: "Installed remote snapshot", usual: 10},
	{title: "issue 695 of hashicorp/raft (replicas diverge after a pause)", section: "replicas-that-diverge-after-a-pause",
		symptoms: []string{"data: durable: members differ", "data: linearizable: lost"}, logged: hashicorpRaft, pauseOnly: true},
	{title: "a stale read after VerifyLeader in hashicorp/raft", section: "a-stale-read-after-verifyleader",
		symptoms: []string{"data: linearizable: stale"}, logged: hashicorpRaft, pauseOnly: true},
	{title: "a candidate of hashicorp/raft that keeps its leader", section: "a-candidate-that-keeps-its-leader",
		symptoms: []string{"service: *"}, logged: "rejecting pre-vote request since we have a leader", usual: 40},
	{title: "a log of raft-wal that stays sealed", section: "a-log-that-stays-sealed-after-a-crash",
		symptoms: []string{"service: *"}, logged: "segment is sealed"},
	{title: "unfinished snapshots that hashicorp/raft keeps", section: "consul-keeps-unfinished-snapshots",
		symptoms: []string{"leaks: *"}, logged: "found temporary snapshot"},
	{title: "a NATS server that is never healthy again", section: "a-nats-server-that-is-never-healthy-again",
		symptoms: []string{"service: *"}, logged: "JetStream account '_test_"},
	{title: "a NATS stream that is gone after an interrupted update", section: "a-nats-stream-that-is-gone-after-an-interrupted-update",
		symptoms: []string{"service: *stream not found*"}, logged: "checksums do not match"},
	{title: "a NATS stream without a leader during a catch-up", section: "a-nats-stream-without-a-leader-during-a-catch-up",
		symptoms: []string{"service: stall"}, logged: "catchup aborted, no leader", usual: 20},
	{title: "a compressed NATS stream that is corrupt after a kill", section: "a-compressed-nats-stream-is-corrupt-after-a-kill",
		symptoms: []string{"service: *", "*Filestore msg block encountered write error*"}, logged: "s2: corrupt input"},
	{title: "Redis not starting after a failed sync", section: "redis-doesnt-start-after-a-failed-sync",
		symptoms: []string{"crash: *", "service: *"}, logged: "Bad file format reading the append only file"},
}

// Find returns the first bug that fits a symptom and the members' logs, or nil. run is the symptom's.
func Find(seen *symptom.Symptom, run *store.Run) *Match {
	logs := &logs{run: run, seen: seen}
	for _, b := range all {
		entry := accepted.Entry{Symptoms: b.symptoms}
		if !entry.Names(accepted.NameOf(seen)) || b.pauseOnly && !onlyPaused(seen) || !logs.have(&b) {
			continue
		}
		evidence := "it has that symptom, and a member logged " + strconv.Quote(b.logged)
		if b.logged == hashicorpRaft {
			evidence = "it has that symptom, and the members' logs have messages of that library"
		} else if b.usual > 0 {
			evidence += fmt.Sprintf(" more than %d times during the outage", b.usual)
		}
		return &Match{b.title, accepted.FoundPage + "#" + b.section, evidence}
	}
	return nil
}

func onlyPaused(seen *symptom.Symptom) bool {
	return seen.Met("pause") && !slices.ContainsFunc(seen.Had, func(had string) bool { return had != "pause" && had != "slowness" })
}
