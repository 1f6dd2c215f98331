package speaker

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/etcd/internal/edges"
	"github.com/whitewater-kv/whitewater/internal/program"
)

// episode is a few steps that only reach something together.
type episode struct {
	about  string // words that its code is likely to have in its names
	weight float64
	draw   func(*source)
}

// The first two are in every program.
var episodes = []episode{
	{"", 50, (*source).anything},
	{"limit max quota size", 4, (*source).passLimit},
	{"watch watcher event progress", 3, func(d *source) { d.watch() }},
	{"stream", 3, (*source).readStream},
	{"compact compaction revision index hash tombstone", 2, (*source).compact},
	{"expire lease lessor revoke renew", .5, (*source).expire},
	{"auth permission user role token", 1, (*source).permit},
	{"auth permission revoke delete password", 2, (*source).forbid},
	{"member learner promote peer cluster", .4, (*source).changeMembers},
	{"alarm space corrupt capped", .6, (*source).alarm},
	{"health ready live http metrics version", 1, (*source).lookAtPage},
	{"lock election campaign mutex", 1, (*source).contend},
	{"period checkpoint remaining compactor", .15, (*source).waitLong},
	{"downgrade version schema migrate", .05, (*source).downgrade},
}

// begin gives the store something to work on.
func (d *source) begin() {
	d.grant()
	if d.burst(4); d.Logins {
		d.permit()
	}
	if d.IntN(3) > 0 {
		d.watch()
	}
}

func (d *source) grant() {
	d.say("Lease.LeaseGrant TTL:%d ID:7", longTTL)
	d.say("Lease.LeaseGrant TTL:%d ID:8", longTTL)
}

func (d *source) anything() {
	if d.Logins {
		d.user = program.OneOf(d.Rand, "", "", "", "", "u1", "u1", "u1", "u2", nobody)
	}
	d.anyOf("")
}

func (d *source) wait(length time.Duration) {
	d.steps = append(d.steps, program.Step{Verb: program.Wait, Wait: length.Round(10 * time.Millisecond)})
}

// burst writes n times.
func (d *source) burst(n int) {
	for range n {
		if d.IntN(5) == 0 {
			d.say("KV.DeleteRange key:%s", program.OneOf(d.Rand, someKeys...))
		} else {
			d.ask("KV.Put", "ignore_value", "", "ignore_lease", "", "prev_kv", "")
		}
	}
}

func (d *source) watch(given ...string) {
	create := edges.Methods().Find("Watch.Watch").Input().Fields().ByName("create_request").Message()
	if d.IntN(2) == 0 {
		given = append(given, "key", `"a"`, "range_end", `"z"`, "filters", "")
	}
	d.ask("Watch.Watch", "create_request", "{"+d.Fields(create, 1, given...)+"}", "cancel_request", "", "progress_request", "")
}

func (d *source) readStream() {
	for _, read := range d.streams {
		if read.Node == d.to || d.to == program.All {
			d.steps = append(d.steps, read)
		}
	}
}

// compact looks at the revisions around that of a compaction.
func (d *source) compact() {
	back := d.IntN(4)
	d.burst(d.IntN(3))
	d.ask("KV.Compact", "revision", fmt.Sprint("@revision-", back))
	near := func() string { return fmt.Sprint("@revision-", max(0, back-1+d.IntN(3))) }
	d.ask("KV.Range", "revision", near())
	switch d.IntN(4) {
	case 0:
		d.watch("start_revision", near())
	case 1:
		d.ask("Maintenance.HashKV", "revision", near())
	}
}

// expire lets a lease run out. There is only one at a time, because the order of two would be a matter of timing.
func (d *source) expire() {
	const ttl = 2 * time.Second
	d.say("Lease.LeaseGrant TTL:%d ID:9", program.OneOf(d.Rand, 2, 2, 1, 0, -1))
	for range 1 + d.IntN(3) {
		d.ask("KV.Put", "lease", program.OneOf(d.Rand, "9", "9", "7", ""), "ignore_lease", "")
	}
	if d.IntN(2) == 0 {
		d.ask("Lease.LeaseKeepAlive", "ID", "9")
	}
	d.wait(max(ttl, 2*d.Election) + 1500*time.Millisecond)
	d.ask(program.OneOf(d.Rand, "Lease.LeaseKeepAlive", "Lease.LeaseTimeToLive", "Lease.LeaseRevoke"), "ID", "9")
	d.say(everyKey)
}

// permit gives a user a role with some permissions.
func (d *source) permit() {
	user, role := program.OneOf(d.Rand, someUsers...), program.OneOf(d.Rand, someRoles...)
	d.say("Auth.RoleAdd name:%s", role)
	for range 1 + d.IntN(3) {
		d.ask("Auth.RoleGrantPermission", "name", role)
	}
	d.ask("Auth.UserAdd", "name", user)
	d.say("Auth.UserGrantRole user:%s role:%s", user, role)
}

// forbid takes something away from a user, who tries a few requests before and afterwards.
func (d *source) forbid() {
	if !d.Logins {
		return
	}
	try := func() {
		d.user = "u1"
		for range 3 {
			d.anyOf("KV.", "Lease.", "Watch.", "Maintenance.")
		}
		d.user = ""
	}
	try()
	d.anyOf("Auth.UserDelete", "Auth.RoleDelete", "Auth.UserRevokeRole", "Auth.RoleRevokePermission", "Auth.UserChangePassword")
	try()
	d.permit()
}

// changeMembers adds a member that never starts. A voter is removed again at once.
func (d *source) changeMembers() {
	voter := len(d.Nodes) > 2 && d.IntN(3) == 0
	d.ask("Cluster.MemberAdd", "isLearner", strconv.FormatBool(!voter))
	for range d.IntN(4) {
		d.anyOf("Cluster.MemberUpdate", "Cluster.MemberPromote", "Cluster.MemberList", "Maintenance.MoveLeader")
	}
	if d.say("Cluster.MemberList"); voter || d.IntN(2) == 0 {
		d.say("Cluster.MemberRemove ID:@added")
	}
}

func (d *source) alarm() {
	kind, of := program.OneOf(d.Rand, "NOSPACE", "NOSPACE", "CORRUPT"), program.OneOf(d.Rand, 0, 5)
	d.say("Maintenance.Alarm action:ACTIVATE memberID:%d alarm:%s", of, kind)
	for range 2 + d.IntN(6) {
		d.anyOf("KV.", "Lease.Lease", "Maintenance.Status")
	}
	d.lookAtPage()
	d.say("Maintenance.Alarm action:DEACTIVATE memberID:%d alarm:%s", of, kind)
}

func (d *source) lookAtPage() {
	d.say(pageWord+"%s", program.OneOf(d.Rand, "/health", "/health?serializable=true", "/health?exclude=NOSPACE", "/livez?verbose",
		"/readyz?verbose", "/readyz?exclude=data_corruption", "/readyz/linearizable_read", "/version", "/metrics"))
}

func (d *source) contend() {
	service := program.OneOf(d.Rand, "Lock.", "Election.")
	for range 2 + d.IntN(3) {
		d.anyOf(service)
	}
}

// passLimit drives one of the members' limits or periods past its value. They take turns, those that the wish is about first.
func (d *source) passLimit() {
	all := slices.DeleteFunc(settingsOf(d.Args), func(s setting) bool { return s.has("snapshot-c") || !strings.ContainsAny(s.value, "123456789") })
	if len(all) == 0 && d.IntN(5) > 0 {
		return
	}
	if len(all) == 0 {
		all = []setting{{"max-txn-ops", "128"}} // the default
	}
	slices.SortStableFunc(all, func(a, b setting) int { return d.wish.Fits(b.name) - d.wish.Fits(a.name) })
	s := all[d.passed%len(all)]
	d.passed++
	n, _ := strconv.Atoi(s.value)
	period, _ := time.ParseDuration(s.value)
	if s.has("-ttl") {
		period, n = time.Duration(n+1)*time.Second, 0
	}
	switch {
	case period > 0 && period <= 15*time.Second && (len(d.Nodes) == 1 || d.IntN(3) == 0):
		d.watch("progress_notify", "true")
		d.burst(3)
		d.wait(period + max(period/5, min(2*period+time.Second, 3*time.Second)))
		d.readStream()
		d.ask("KV.Range", "revision", "@revision-2")
	case n > 0 && n <= 2<<20 && s.has("-bytes"):
		d.fill(n)
	case n > 0 && n <= 200:
		d.repeat(s, n+d.IntN(2))
	}
}

// fill writes values that pass a limit of some bytes, alone or together, and then cleans up as an operator would.
func (d *source) fill(limit int) {
	if d.IntN(2) == 0 {
		d.watch("fragment", "true", "prev_kv", "true")
	}
	d.value = fmt.Sprintf(`"x*%d"`, max(1, program.OneOf(d.Rand, limit/4, limit/2, limit-100, limit+1)))
	writer := program.OneOf(d.Rand, "KV.Put", "KV.Txn")
	for range 6 {
		d.anyOf(writer)
	}
	d.value = ""
	d.say("Maintenance.Alarm")
	d.readStream()
	d.say(`KV.DeleteRange key:"a" range_end:"z"`)
	d.say("KV.Compact revision:@revision physical:true")
	d.say("Maintenance.Defragment")
	for _, node := range d.Nodes {
		d.say("Maintenance.Alarm action:DEACTIVATE memberID:@%s alarm:NOSPACE", node)
	}
}

// repeat makes n of whatever a setting seems to count: requests, the items of a list, streams, or keys.
func (d *source) repeat(s setting, n int) {
	switch {
	case s.has("learner"):
		for i := range min(n, 4) {
			d.say(`Cluster.MemberAdd peerURLs:"http://127.0.0.%d:0" isLearner:true`, i+1)
		}
	case s.has("stream"):
		for i := range min(n, 9) {
			d.say(`s%d Watch.Watch create_request:{key:"a"}`, 9-i)
		}
	case s.has("txn"):
		d.Length = n
		d.ask("KV.Txn")
		d.Length = 0
	default:
		d.burst(min(n, 30))
		d.compact()
	}
}

// longWait is longer than etcd's periods that have no flag, such as that between the checkpoints of a lease.
const longWait = 310 * time.Second

// waitLong only waits on a single member, and once, because even idle members cost time.
func (d *source) waitLong() {
	if len(d.Nodes) == 1 && !d.waited {
		d.waited = true
		d.wait(longWait)
		d.say("Lease.LeaseTimeToLive ID:7")
	}
}

func (d *source) downgrade() {
	d.wait(5 * time.Second) // until the cluster has a version
	d.ask("Maintenance.Downgrade", "action", "ENABLE")
	d.wait(5 * time.Second)
	d.anyOf("Maintenance.Status", "Maintenance.Downgrade")
	d.say("Maintenance.Downgrade action:CANCEL")
}

const everyKey = `KV.Range key:"\000" range_end:"\000"`

// lists asks each member for all that it holds, or for the keys and some of the rest.
func (d *source) lists(everything bool) {
	d.readStream()
	d.say(everyKey)
	for _, request := range []string{
		everyKey + " revision:@revision-3", "Maintenance.HashKV", "Maintenance.Status", "Maintenance.Alarm", "Cluster.MemberList",
		"Lease.LeaseLeases", "Lease.LeaseTimeToLive ID:7 keys:true", "Lease.LeaseTimeToLive ID:8 keys:true",
		"Auth.AuthStatus", "Auth.UserList", "Auth.RoleList", `Auth.UserGet name:"u1"`, `Auth.RoleGet role:"r1"`, pageWord + "/health",
	} {
		if everything || d.IntN(4) == 0 || d.wish.Fits(request) > 0 {
			d.say("%s", request)
		}
	}
	if d.Logins { // members keep the permissions in a cache
		d.user = "u1"
		d.say(`KV.Range key:%s`, program.OneOf(d.Rand, someKeys...))
	}
	if d.user = ""; everything {
		d.to = d.Nodes[d.IntN(len(d.Nodes))]
		d.say(`Watch.Watch create_request:{key:"\000" range_end:"\000" start_revision:@revision-8 prev_kv:true}`)
	}
}
