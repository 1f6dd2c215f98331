package speaker

import (
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/program/rpc"
)

// newRules returns all that isn't compared as it is. Each exception is a blind spot, so each has its reason.
func (s *Speaker) newRules() rpc.Rules {
	present := rpc.Rule{Show: func(protoreflect.Value) string { return "present" }}
	member := rpc.Rule{Show: func(v protoreflect.Value) string { return s.nameOf(v.Uint()) }}
	local := rpc.Rule{Show: member.Show, Loose: true}
	hidden := rpc.Rule{Show: func(protoreflect.Value) string { return "" }}
	unsorted := rpc.Rule{Unsorted: true}
	return rpc.Rules{
		// They only say who has answered, and after how many elections. Other checks judge that.
		"ResponseHeader.cluster_id": hidden, "ResponseHeader.member_id": hidden, "ResponseHeader.raft_term": hidden,
		// These are drawn anew for each cluster or login.
		"Member.ID": member, "AlarmMember.memberID": member, "StatusResponse.leader": local,
		"Member.clientURLs": present, "AuthenticateResponse.token": present,
		// Elections add entries to the log, and the size of a database depends on when it was committed.
		"StatusResponse.raftIndex": present, "StatusResponse.raftTerm": present, "StatusResponse.raftAppliedIndex": present,
		"StatusResponse.dbSize": present, "StatusResponse.dbSizeInUse": present, "HashResponse.hash": present,
		// Any two releases differ in their versions, and a timer sets that of the storage.
		"StatusResponse.version": present, "StatusResponse.storageVersion": hidden, "DowngradeResponse.version": present,
		// These come from Go's maps, or are sorted by IDs.
		"LeaseLeasesResponse.leases": unsorted, "LeaseTimeToLiveResponse.keys": unsorted, "AlarmResponse.alarms": unsorted,
		"MemberListResponse.members": unsorted, "MemberAddResponse.members": unsorted,
		"MemberRemoveResponse.members": unsorted, "MemberUpdateResponse.members": unsorted, "MemberPromoteResponse.members": unsorted,
		"StatusResponse.errors":       {Unsorted: true, Show: func(v protoreflect.Value) string { return program.Remark(v.String()) }},
		"LeaseTimeToLiveResponse.TTL": hidden, // see timeLeft
		"Member.peerURLs": {Show: func(v protoreflect.Value) string { // they may have a port that was free
			for _, node := range s.Nodes {
				if _, url := s.Member(node); url == v.String() {
					return "that of " + string(node)
				}
			}
			return program.Quote(v.String())
		}},
	}
}

func (s *Speaker) nameOf(id uint64) string {
	for _, node := range s.Nodes {
		if own, _ := s.Member(node); own == id {
			return string(node)
		}
	}
	switch {
	case s.added[id]:
		return "added"
	case id < 1<<32: // a request has made it up
		return strconv.FormatUint(id, 10)
	}
	return "former"
}

// withoutIDs puts the names of members in place of their IDs, which some errors have.
func (s *Speaker) withoutIDs(text string) string {
	const shortestID = 12
	if len(text) < shortestID {
		return text
	}
	ids := slices.Collect(maps.Keys(s.added))
	for _, node := range s.Nodes {
		id, _ := s.Member(node)
		ids = append(ids, id)
	}
	for _, id := range ids {
		for _, base := range []int{10, 16} {
			text = strings.ReplaceAll(text, strconv.FormatUint(id, base), s.nameOf(id))
		}
	}
	return text
}

// render implements rpc.Caller.Render. It also notes what the speaker has to know about a request that has succeeded.
func (s *Speaker) render(call rpc.Call, messages []proto.Message, since time.Duration) (answer program.Answer) {
	switch call.Request.(type) {
	case *pb.WatchRequest:
		return s.watches(messages, since)
	case *pb.SnapshotRequest: // the bytes depend on when the database was committed
		return program.Answer{{Path: "backup", Value: strconv.FormatBool(len(messages) > 0)}}
	}
	if !call.Method.IsStreamingServer() && len(messages) == 1 {
		s.logins.note(call)
		return s.single(call, messages[0])
	}
	for i, message := range messages {
		answer = append(answer, s.rules.Flatten(message.ProtoReflect()).Below(fmt.Sprint("messages.", i))...)
	}
	return answer
}

func (s *Speaker) single(call rpc.Call, message proto.Message) program.Answer {
	var more program.Answer
	loose := false
	switch r := message.(type) {
	case *pb.LeaseGrantResponse:
		if call.Request.(*pb.LeaseGrantRequest).ID == 0 {
			s.unnamed, r.ID = r.ID, min(1, max(-1, r.ID))
		} else if r.TTL < longTTL {
			s.brief[r.ID] = true
		}
	case *pb.LeaseTimeToLiveResponse:
		more = timeLeft(r)
	case *pb.MemberAddResponse:
		s.added[r.GetMember().GetID()] = true
		s.caller.Memory["added"] = new(big.Int).SetUint64(r.GetMember().GetID())
	case *pb.HashKVResponse: // a member remembers the hashes of its compactions until it is restarted
		loose = call.Request.(*pb.HashKVRequest).Revision != 0 || s.stuckHash
	case *pb.CompactionResponse: // it then takes that hash for the current one, as docs/FOUND.md describes
		s.stuckHash = s.stuckHash || call.Request.(*pb.CompactionRequest).Revision == 0
	case *pb.DowngradeResponse: // timers take it from there
		s.timed = s.timed || call.Request.(*pb.DowngradeRequest).Action == pb.DowngradeRequest_ENABLE
	}
	answer := append(s.rules.Flatten(message.ProtoReflect()), more...)
	if loose {
		return answer.Loosened()
	}
	return answer
}

// timeLeft only says whether a lease has used up a longWait, since no other step takes as long. A new leader may give it
// its whole time again.
func timeLeft(r *pb.LeaseTimeToLiveResponse) program.Answer {
	switch used := r.GrantedTTL - r.TTL; {
	case r.TTL < 0 || used < 0:
		return program.Answer{{Path: "TTL", Value: strconv.FormatInt(r.TTL, 10)}}
	case used > int64(longWait.Seconds())/2:
		return program.Answer{{Path: "TTL", Value: "minutes less than granted", Loose: true}}
	}
	return program.Answer{{Path: "TTL", Value: "about as granted", Loose: true}}
}

// watches joins the events of each watch, because the timing decides how they are divided among responses.
func (s *Speaker) watches(messages []proto.Message, since time.Duration) (answer program.Answer) {
	type watch struct {
		joined               pb.WatchResponse
		notices              []program.Answer
		fragmented, notified bool
	}
	all := map[int64]*watch{}
	for _, message := range messages {
		r := message.(*pb.WatchResponse)
		if all[r.WatchId] == nil {
			all[r.WatchId] = &watch{}
		}
		switch w := all[r.WatchId]; {
		case len(r.Events) > 0:
			w.joined.Events, w.fragmented = append(w.joined.Events, r.Events...), w.fragmented || r.Fragment
		case r.Created || r.Canceled || r.WatchId < 0:
			w.notices = append(w.notices, s.rules.Flatten(r.ProtoReflect()))
		default:
			w.notified = true
		}
	}
	period := s.period("progress")
	for _, id := range slices.Sorted(maps.Keys(all)) {
		w := all[id]
		fields := s.rules.Flatten(w.joined.ProtoReflect())
		for i, notice := range w.notices {
			fields = append(fields, notice.Below(fmt.Sprint("notices.", i))...)
		}
		if w.fragmented {
			fields = append(fields, program.Field{Path: "fragment", Value: "true", Loose: true})
		}
		if w.notified && period > 0 && since > 3*period { // otherwise, it is a matter of luck
			fields = append(fields, program.Field{Path: "progress", Value: "true", Loose: true})
		}
		answer = append(answer, fields.Below(fmt.Sprint("watch.", id))...)
	}
	return answer
}
