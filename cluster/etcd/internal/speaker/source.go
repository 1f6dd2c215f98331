package speaker

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/whitewater-kv/whitewater/cluster/etcd/internal/edges"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/program/rpc"
)

// source makes up the requests of one program. Each program only has some of the methods and episodes, so that those
// meet often (swarm testing).
type source struct {
	rpc.Maker
	*Speaker
	wish     program.Wish
	methods  []float64 // weights
	episodes []float64
	overHTTP float64 // the share of the requests

	to      history.NodeID
	user    string
	value   string // in place of the usual ones; "" = none
	steps   []program.Step
	streams []program.Step // a request to read each that has been opened
	passed  int            // how often a limit has been passed
	waited  bool           // for a longWait
}

// Source implements program.Speaker.
func (s *Speaker) Source(rng *rand.Rand, wish program.Wish) program.Source {
	d := &source{Speaker: s, wish: wish, overHTTP: program.OneOf(rng, 0, 0, 0, .02, .2)}
	d.Maker = rpc.Maker{Rand: rng, Edgy: program.OneOf(rng, 0, 0, .02, .1), Choices: d.choices}
	for _, m := range edges.Methods() {
		d.methods = append(d.methods, d.weight(weightOf(m, s.Logins), rpc.NameOf(m), fieldNames(m.Input())))
	}
	for _, e := range episodes {
		d.episodes = append(d.episodes, d.weight(e.weight, e.about, ""))
	}
	d.episodes[0], d.episodes[1] = episodes[0].weight, max(episodes[1].weight, d.episodes[1])
	begun := false
	return program.Source{
		Requests: func(to history.NodeID) []program.Step {
			if begun {
				return d.collect(to, episodes[program.Weighted(rng, d.episodes)].draw)
			}
			begun = true
			return d.collect(to, (*source).begin)
		},
		Writes: func(to history.NodeID) []program.Step { return d.collect(to, func(d *source) { d.burst(14) }) },
		Lists: func(everything bool) []program.Step {
			return d.collect(program.All, func(d *source) { d.lists(everything) })
		},
	}
}

// weight raises that of something which the wish is about. Of the rest, it leaves out a part.
func (d *source) weight(usual float64, name, details string) float64 {
	if aim := float64(d.wish.Fits(name)) + min(1, float64(d.wish.Fits(details))/3); aim >= 1 {
		return (usual + .5) * (1 + 2*aim)
	}
	return usual * program.OneOf(d.Rand, 0.0, 1, 1, 3)
}

func weightOf(m protoreflect.MethodDescriptor, logins bool) float64 {
	switch service := m.Parent().Name(); {
	case m.Name() == "Put" || m.Name() == "Txn":
		return 10
	case m.Name() == "Range" || service == "Watch":
		return 5
	case service == "KV" || service == "Lease":
		return 1.5
	case service == "Auth" && !logins, service == "Cluster":
		return .1
	}
	return .5
}

func fieldNames(m protoreflect.MessageDescriptor) (names string) {
	for i := range m.Fields().Len() {
		names += " " + string(m.Fields().Get(i).Name())
	}
	return names
}

func (d *source) collect(to history.NodeID, draw func(*source)) []program.Step {
	d.to, d.user, d.value, d.steps = to, "", "", nil
	draw(d)
	return d.steps
}

// say adds a request as it is written.
func (d *source) say(format string, args ...any) {
	d.steps = append(d.steps, program.Step{Node: d.to, User: d.user, Request: fmt.Sprintf(format, args...)})
}

// ask adds a request for a method. The fields that aren't given, as names and texts in turn, are drawn.
func (d *source) ask(name string, given ...string) {
	request := d.request(name, given...)
	method := edges.Methods().Find(name)
	switch lasting := method.IsStreamingClient() || method.Name() == "Observe"; {
	case lasting || (method.Name() == "Lock" || method.Name() == "Campaign") && d.IntN(2) == 0:
		stream := map[protoreflect.Name]string{"Watch": "s1", "Lease": "s2", "Election": "s3", "Lock": "s4"}[method.Parent().Name()]
		d.say("%s %s", stream, request)
		read := program.Step{Node: d.to, Request: stream + " read"}
		if !slices.ContainsFunc(d.streams, func(other program.Step) bool { return other.String() == read.String() }) {
			d.streams = append(d.streams, read)
		}
	case d.Float64() < d.overHTTP && gatewayPath(method) != "":
		d.say("%s%s", gatewayWord, request)
	default:
		d.say("%s", request)
	}
}

// request leaves out those that are known to crash etcd.
func (d *source) request(name string, given ...string) string {
	for {
		request := d.Request(edges.Methods().Find(name), given...)
		if call, err := edges.Parse(rpc.Memory{}.Fill(request)); err != nil || !edges.IsFatal(call.Request) {
			return request
		}
	}
}

// anyOf adds a request for one of the program's methods whose names have one of some prefixes.
func (d *source) anyOf(prefixes ...string) {
	weights := slices.Clone(d.methods)
	for i, m := range edges.Methods() {
		if weights[i] += .05; !slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(rpc.NameOf(m), prefix) }) {
			weights[i] = 0
		}
	}
	name := rpc.NameOf(edges.Methods()[program.Weighted(d.Rand, weights)])
	switch d.ask(name); { // most of the program would fail without what these take away
	case name == "Auth.AuthDisable" && d.Logins && d.IntN(3) > 0:
		d.anyOf("KV.", "Auth.Role", "Auth.User")
		d.say("Auth.AuthEnable")
	case name == "Lease.LeaseRevoke" && d.IntN(4) > 0:
		d.anyOf("KV.", "Lease.LeaseTimeToLive", "Lease.LeaseKeepAlive")
		d.grant()
	}
}

// longTTL is that of leases which don't expire during a program.
const longTTL = 100_000

// Requests only meet if they have the same few values. A field has those for its message and name, or else for its name.
// A text that is there several times is likelier, and "" leaves the field out.
var (
	someKeys      = []string{`"a"`, `"a"`, `"b"`, `"c"`, `"a/1"`, `"d"`}
	someUsers     = []string{`"u1"`, `"u1"`, `"u2"`}
	someRoles     = []string{`"r1"`, `"r1"`, `"r2"`}
	someLeases    = []string{"7", "7", "8"}
	someRevisions = []string{"@revision", "@revision-1", "@revision-2", "@revision-6", "@revision+1", "1", "2"}
	someMembers   = []string{"@added", "@added", "@added", "5"}
	rarely        = slices.Repeat([]string{""}, 40)

	usual = map[string][]string{
		"key": someKeys, "range_end": {"", "", "", `"b"`, `"c"`, `"z"`, `"\000"`}, "value": {`"1"`, `"2"`, `"3"`},
		"lease": {"", "", "", "7", "8"}, "ID": someLeases, "TTL": {"100000"}, "limit": {"", "", "1", "2"},
		"ignore_value": append(rarely[:9:9], "true"), "ignore_lease": append(rarely[:9:9], "true"),
		"revision": append(rarely[:20:20], someRevisions...), "start_revision": append(rarely[:6:6], someRevisions...),
		"min_mod_revision": append(rarely, someRevisions...), "max_mod_revision": append(rarely, someRevisions...),
		"min_create_revision": append(rarely, someRevisions...), "max_create_revision": append(rarely, someRevisions...),
		"mod_revision": append(someRevisions, "0"), "create_revision": append(someRevisions, "0"), "Compare.version": {"0", "1", "2"},
		"CompactionRequest.revision": someRevisions, "watch_id": {"", "", "1", "2"},

		"name": someUsers, "user": someUsers, "role": someRoles, "AuthRoleAddRequest.name": someRoles,
		"AuthRoleGrantPermissionRequest.name": someRoles, "password": {`"p1"`, `"p1"`, `"p2"`}, "hashedPassword": {""},
		"AuthUserGrantRoleRequest.role": append(someRoles, `"r2"`, `"root"`),

		// Without a lease, a member would grant one with an ID of its own choice.
		"LockRequest.name": {`"lock"`}, "LockRequest.lease": someLeases, "UnlockRequest.key": {`"lock/7"`, `"lock/8"`},
		"CampaignRequest.name": {`"vote"`}, "CampaignRequest.lease": someLeases, "LeaderRequest.name": {`"vote"`},
		"leader": {`{name:"vote" key:"vote/7" rev:@rev lease:7}`, `{name:"vote" key:"vote/8" rev:@rev lease:8}`},

		// The real members are only changed by steps of the cluster's life. Nothing can listen on port 0.
		"MemberRemoveRequest.ID": someMembers, "MemberUpdateRequest.ID": someMembers, "MemberPromoteRequest.ID": someMembers,
		"targetID": someMembers, "isLearner": {"true"}, "memberID": {"", "5"}, "AlarmRequest.action": {"", "DEACTIVATE"},
		"peerURLs":                {`"http://127.0.0.1:0"`, `"http://127.0.0.2:0"`, `"http://127.0.0.3:0"`, `"http://127.0.0.4:0"`},
		"DowngradeRequest.action": {"", "", "CANCEL"}, "DowngradeRequest.version": {`"3.5"`, `"3.6"`, `"3.7"`, `"x"`},
	}
	atEdge = map[string][]string{
		"key": {"", `"\000"`, `"a\000"`, `"\377\377"`, `"k*300"`}, "range_end": {`"a"`, `"\377"`, `"a\000"`},
		"value": {"", `"\000"`, `"x*1000"`}, "LeaseGrantRequest.ID": {"", "-1", "9223372036854775807"},
		"TTL": {"9000000000", "9000000001", "9223372036854775807"}, "lease": {"-1", "9", "9223372036854775807"},
		"revision": {"-1", "9223372036854775807"}, "start_revision": {"-1", "9223372036854775807"}, "limit": {"-1", "9223372036854775807"},
		"watch_id": {"-1", "9223372036854775807"}, "name": {"", `"U1"`}, "role": {"", `"R1"`}, "password": {"", `"p*100"`},
	}
)

// choices implements rpc.Maker.Choices.
func (d *source) choices(f protoreflect.FieldDescriptor, edge bool) []string {
	own, full := string(f.Name()), fmt.Sprint(f.Parent().Name(), ".", f.Name())
	switch {
	case full == "PutRequest.value" && d.value != "":
		return []string{d.value}
	case edge && atEdge[full] != nil:
		return atEdge[full]
	case usual[full] != nil:
		return usual[full]
	case edge && atEdge[own] != nil:
		return atEdge[own]
	}
	return usual[own]
}
