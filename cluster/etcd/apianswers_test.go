package etcd

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
)

// answerFields say what checks the fields of etcd's answers, or why nothing does. A message's name stands for those of its fields that
// have no line of their own.
var answerFields = []struct{ fields, checked string }{
	{"ResponseHeader.cluster_id ResponseHeader.member_id", "Whitewater's client: if the wrong member answers, the operation's outcome is unknown"},
	{"ResponseHeader.revision", "`revisions`, `linearizable`, `serializable`, `watch`"},
	{"ResponseHeader.raft_term", "none: `lease` only uses it to learn which leader acknowledged a keep-alive. `leader-terms` uses statuses, logs, and Raft messages instead"},
	{"KeyValue RangeResponse RangeStreamResponse PutResponse DeleteRangeResponse TxnResponse ResponseOp", "`linearizable`, `revisions`"},
	{"LeaseGrantResponse LeaseKeepAliveResponse.TTL LeaseTimeToLiveResponse.grantedTTL", "`lease`"},
	{"LeaseKeepAliveResponse.ID LeaseTimeToLiveResponse.ID", "none: each call is about one lease"},
	{"LeaseTimeToLiveResponse.TTL", "`lease`"},
	{"LeaseTimeToLiveResponse.keys", "`auth`. The keys aren't compared with the store's contents, because etcd doesn't read them at one revision"},
	{"LeaseLeasesResponse LeaseStatus", "`lease`, as one member's view"},
	{"WatchResponse Event", "`watch`"},
	{"WatchResponse.watch_id", "Whitewater's client, which uses it to match responses to watches"},
	{"WatchResponse.cancel_reason", "none: it is a free-form message"},
	{"LockResponse", "`lock`"},
	{"CampaignResponse LeaderKey.key LeaderKey.rev LeaderResponse", "`election`"},
	{"LeaderKey.name LeaderKey.lease", "none: they repeat the request, and are sent back with the next one"},
	{"AuthenticateResponse", "`auth`, by what the token permits"},
	{"AuthStatusResponse.enabled AuthUserGetResponse AuthUserListResponse AuthRoleGetResponse AuthRoleListResponse Permission", "`auth`"},
	{"AuthStatusResponse.authRevision", "none: even requests that change nothing may increase it"},
	{"HashResponse", "none: this hash includes data that may differ between members. `HashKV` is compared instead"},
	{"MemberAddResponse MemberRemoveResponse MemberUpdateResponse MemberPromoteResponse",
		"none: faults only read the new member's ID from them. `recovery` checks that the member has joined"},
	{"MemberListResponse Member", "`lists` compares the IDs"},
	{"AlarmResponse AlarmMember", "`lists`"},
	{"StatusResponse.errors", "none: the fault `quota` only uses them as evidence that the store is full"},
	{"StatusResponse.leader StatusResponse.raftTerm", "`leader-terms`, `recovery`"},
	{"StatusResponse.raftAppliedIndex", "`recovery`"},
	{"StatusResponse DowngradeInfo DowngradeResponse", "none: they describe the member, and promise nothing to clients"},
	{"HashKVResponse.hash HashKVResponse.compact_revision", "`hashes`"},
	{"HashKVResponse.hash_revision", "none: it repeats the request, and older releases don't have it"},
	{"SnapshotResponse.blob", "`lists`; and all checks, after the fault `restore`"},
	{"SnapshotResponse", "none: they only describe the download"},
}

// answersTable returns the part of docs/maintainers/API.md about answers. It reports fields that are missing, and names that aren't needed.
func answersTable(t *testing.T) string {
	var b strings.Builder
	b.WriteString("\n## Answers\n\n| field | checked by |\n|---|---|\n")
	used := map[string]bool{}
	for _, row := range answerFields {
		names := strings.Fields(row.fields)
		for _, name := range names {
			used[name] = false
		}
		fmt.Fprintf(&b, "| `%s` | %s |\n", strings.Join(names, "`, `"), row.checked)
	}
	var seen []protoreflect.FullName
	var walk func(protoreflect.MessageDescriptor)
	walk = func(message protoreflect.MessageDescriptor) {
		if message == nil || slices.Contains(seen, message.FullName()) {
			return
		}
		seen = append(seen, message.FullName())
		for i := range message.Fields().Len() {
			field := message.Fields().Get(i)
			if walk(field.Message()); field.Name() == "header" {
				continue
			}
			name := fmt.Sprint(message.Name(), ".", field.Name())
			if _, own := used[name]; !own {
				name = string(message.Name())
			}
			if _, listed := used[name]; !listed {
				t.Errorf("%s is in no line of answerFields: check it, or give a reason", field.FullName())
			}
			used[name] = true
		}
	}
	for _, service := range services {
		found, err := protoregistry.GlobalFiles.FindDescriptorByName(service)
		if err != nil {
			t.Fatal(err)
		}
		methods := found.(protoreflect.ServiceDescriptor).Methods()
		for i := range methods.Len() {
			walk(methods.Get(i).Output())
		}
	}
	for name, needed := range used {
		if !needed {
			t.Errorf("answerFields has %s, which stands for no field", name)
		}
	}
	return b.String()
}
