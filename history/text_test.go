package history

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// Every line here is the canonical form of what it says: parsed and written again, it is the same.
const golden = `meta run=r1 scenario=calm workload=register target=etcd version=3.7.3 nodes=(n1 n2 n3) seed=7 epoch=2026-11-22T06:15:00Z consistency=l level=strong judge=linearizable rate=2000 open clients=30 total=900 interrupted workloads=((reads 0 false 20 20 0 0 0 () () ()) (register 2000 true 10 70 5 4 3 (0 3) (0 1) (0 2))) client=etcdctl client-faults=("it ended") client-fault-kinds=(gone) client-notes=(slow) client-cpu=2s client-gone-at=4s denied-since=5s generators=2 lost-generators=(1) clock-error=1ms front=gateway detour=ssh unusual=(txn-past) settings=(a) traits=(etcd-api) promises=(posix) lossy existing-keys=app/ data="3 keys" key-prefix=/run/ revision-offset=40 rehearsal features=2 differences=("put: refused") etcd=3.7.3 not-etcd="n1 has no hash" simulated origin=existing endpoints=(a:2379) setup=(TLS) overrides=("--max-wals=0") sites=(east west) untimed incomplete="a gap" load-start=1s load-end=9s healed=10s converged=11s final-start=12s final-end=13s unsent=(0 3) unsent-reads=(0 1) unsent-writes=(0 2) most-clients=90 added-clients=5 clients-limited-by=pids.max connection-limit=150 clients-capped unmeasured-retries=2 notes=("it is sharded") shortage=ports shortage-at=3s waited=4 congested=3 rate-limit=14 rate-lowered flooded-until=7s startup=1s serial-client failover planned=2 election-timeout=1s recovery-timeout=1m30s rest-start=2s rest-end=8s files=(*.wal) inventoried=3 growth=((n1 goroutines main.serve 2 (0 3 9) (main.wait:7))) reigns=((2s n1)) unread=(n3) coverage=((activity storm storm-writes n1 2s 5 1 true "too few"))
p1 n1 [1ms 2ms] get x -> 3 mod=5 rev=7
p1 n1 [3ms 4ms] get x -> absent rev=7
p1 n1 [5ms 6ms due=2ms] get x serializable -> 3 create=2 mod=5 version=3 lease=9 rev=7 member=81 cluster=9 term=2
p1 n1 [7ms 8ms final] get x rev=4 -> "absent" mod=4
p1 n1 [9ms 10ms] get x -> ok (y 3 mod=5)
p1 n1 [11ms 12ms] get x count-only -> absent count=1 rev=7
p2 n1 [13ms 14ms] put x 2 -> ok rev=8
p2 n1 [15ms 16ms warmup] put x "two words" lease=7 -> ok prev=(x 1 mod=2) rev=9
p2 n2 [17ms 2s] put x 2 -> unknown deadline exceeded
p3 n2 [18ms 19ms] put x 2 -> fail "connection refused: \"n2\""
p4 n1 [20ms 21ms] cas x 3 4 -> ok rev=8
p4 n1 [22ms 23ms] cas x 3 4 -> lost 5 mod=6 rev=8
p4 n1 [24ms 25ms] cas x 3 "" -> lost absent rev=8
p4 n1 [25ms 26ms] cas x 3 "" -> lost
p4 n1 [26ms 27ms] delete a end=b -> ok deleted=2 prev=(a 1) prev=(aa 2) rev=10
p4 n1 [28ms 29ms] range a "\x00" limit=2 keys-only -> ok (a "" mod=4) (b "" mod=5) count=3 rev=11 more
p4 n1 [30ms 31ms] txn if {value x = 3; version y > 0} then {put x 4; get y} else {get x} -> ok rev=12 {ok; (y 5 mod=9)}
p4 n1 [32ms 33ms] txn if {mod x != 3} then {put x 4} else {get x; txn then {get y}} -> lost rev=12 {(x 3 mod=3); won {}}
p4 n1 [32ms 33ms] txn if {version a end=b > 0} then {append x "" keep-lease} else {put x 4 lease=7} -> ok rev=12 {ok}
p4 n1 [32ms 33ms] range a b limit=2 sort=-mod min-mod=3 max-create=9 stream -> ok (b 1) (a 1) count=2 rev=12
p4 n1 [34ms 35ms] compact 9 -> ok rev=12
p4 n1 [34ms 35ms] compact 9 physical -> ok rev=12
p4 n1 [36ms 37ms] grant 10 lease=77 -> ok lease=77 ttl=10 rev=12
p4 n1 [38ms 39ms] revoke 77 -> fail lease not found
p4 n1 [40ms 41ms] keepalive 77 -> ok lease=77 ttl=9
p4 n1 [42ms 43ms] timetolive 77 -> ok lease=77 ttl=9 granted=10 keys=(a "b c")
p4 n1 [44ms 45ms] lock door lease=77 -> ok key=door/4d rev=13
p4 n1 [46ms 47ms] unlock door/4d -> ok rev=14
p4 n1 [48ms 49ms] campaign chair me lease=77 -> ok leader=(chair chair/4d 15 77) rev=15
p4 n1 [50ms 51ms] proclaim (chair chair/4d 15 77) again -> ok rev=16
p4 n1 [52ms 53ms] resign (chair chair/4d 15 77) -> ok rev=17
p4 n1 [54ms 55ms] leader chair -> ok (chair/4d again create=15 mod=16 version=2 lease=77) rev=16
p4 n1 [55ms 56ms] append x "7 " lease=9 -> ok prev=(x "6 " mod=2) rev=17
p5 n1 [55ms 2s] txn then {append x ""; get x} -> unknown deadline exceeded
p9 n3 [56ms 57ms probe] get x -> 4 mod=12 rev=12
p6 n1 [58ms 59ms] range a b user=u1:secret sort=value no-order max-mod=9 min-create=2 -> ok unasked by=n2 answer="200 ok" rule="read.ok in line 5" earlier=((n1 "503 not leader" "not-leader in line 7" false 0s) (n3 "deadline exceeded" "" true 2s)) ambiguous=(ok 7 "read: { ok: 200 }" "doubtful: ok")
p6 n1 [60ms 61ms] delete a no-prev -> ok
p6 n1 [62ms 63ms] step pause 5ms -> ok
p6 n1 [64ms 65ms] cas x 4 5 -> lost cas_aborted
p6 n1 [67ms 68ms due=66ms workload=2 warmup] get x -> 3
watch 0 n1 [1ms 10s] observer end="\x00" start=1 prev-kv progress compacted=4
response 0 [2ms] rev=1 created
response 0 [5ms] rev=7 member=81 put (x 1 create=7 mod=7 version=1) delete (y "" mod=7) prev (y 3 mod=2)
response 0 [6ms] rev=7 progress
watch 1 n1 [1ms 10s] load key=a fragment no-put no-delete needs-leader stream=2 resumes=0 user=u1:secret error="watcher was cancelled"
response 1 [7ms] rev=8 cluster=9 term=2 fragment
fault 0 [8s 8.1s 10s 10.3s] kill leader nodes=(n2) took-effect evidence=("pid 41 is gone") leader-before=n2 term-before=3 step="at 8s for 2s kill leader"
fault 1 [9s 9s 9s 9s] compact one nodes=(n1) shape=plain effects=(compacts) error="no leader" output=("it failed") beside unprompted unaimed repeated missed-syncs revived held-back killed=(n1) restarted=(n1) abandoned=(n1) wiped=(n1) failures=(strike) storm link=(n1 n2) purpose=forced-election downtimes=((n1 9s 10s)) release=3.6.5 switches=((n1 10s 3.7.0 3.6.5 true))
status n1 [3s] up running member=81 leader=n2 term=3 index=40 applied=39 rev=8 hash=9f2c db=20480 errors=(NOSPACE) usage=(2s 3s 4096 1024 20ms 512 (3 1) 4ms (1) 1ms true)
status n2 [4s] down killed members=(n1 n2) inferred late=300ms unserved=refused refusal=refused stacks=("2 × sync.Mutex.Lock in main.serve") unreadable=(hash) problem=absent
evidence n1 member=81 restarts=1 received=2 hash=(9 4 123) survival=(1 2 3 4 5 6 7 8 9 10 11) hung=(3s 1m4s (closing)) notes=("no snapshot") outside=wal data-outside question=settings received-at=(2s 5s) installed-at=(3s) log-incomplete unwatched=hidden misses-syncs
lead n1 [1s] term=5
sent n1 messages=3
wal n1 first=1 commit=2 term=5
restored n1 [2s] member=80
lead n1 [3s] term=2
crash n1 [4s] panic "panic: boom" no=12 undated stack="main.f()\n\tmain.go:3"
exit n1 [5s] "exit status 2" tail=("panic: boom" "goroutine 1") disk-full refused=fallocate restartable never-ran
assertion n1 [4s] unreachable "lost commits" from=3s failed file=raft.go line=12 function=truncate details=none
assertion n1 [2s] always "the log is sorted" held must-run
snapshot n1 index=100 term=2
sent n1 messages=412 commits=80
sent-lead n1 [3s] term=2
vote n1 [2.5s] term=1 for=n2
away n1 leaves=5s left=6s joins=7s votes=8s
commit n1 [4s] term=2 index=9 members=2
wal n1 first=1 commit=9 term=2
state n1 term=2 vote=81 commit=9
entry n1 index=5 term=2 digest=77 put x 1
entry n1 index=6 term=2 digest=78 proposer=9
disk n1 moments=900 images=40 ends=9s took=1s opaque unrecorded=pid
saved-log n1 [3s] index=5 term=2
saved-db n1 [3s] index=4 rev=3
damage n1 [3s] "the log can't be read"
started n1 [3s] op=7 kept error=timeout ended tail="panic: boom" torn keys=3 refused=30s lost=5 key=x found value=1
`

func TestTextRoundTrip(t *testing.T) {
	h, err := ParseHistory(golden)
	if err != nil {
		t.Fatal(err)
	}
	diffLines(t, golden, h.String())
	again, err := ParseHistory(h.String())
	if err != nil || !reflect.DeepEqual(h, again) {
		t.Errorf("parsed again, the history differs (%v)", err)
	}
}

func diffLines(t *testing.T, want, got string) {
	t.Helper()
	w, g := strings.Split(want, "\n"), strings.Split(got, "\n")
	for i := range max(len(w), len(g)) {
		a, b := "(nothing)", "(nothing)"
		if i < len(w) {
			a = w[i]
		}
		if i < len(g) {
			b = g[i]
		}
		if a != b {
			t.Errorf("line %d\nwant %s\ngot  %s", i+1, a, b)
		}
	}
}

func TestNames(t *testing.T) {
	for _, line := range []string{"put x 1 lease=7", "txn if {mod x = 3} then {get x}", "delete a end=b", `append x "7 "`, "pause 2s"} {
		r, err := ParseRequest(line)
		if err != nil || r.String() != line {
			t.Errorf("%s reads as %v (%v)", line, r, err)
		}
	}
	for got, want := range map[string]string{
		OK.String(): "ok", Unknown.String(): "unknown", Fail.String(): "fail", Outcome(9).String(): "unknown",
		Final.String(): "final", Stage(9).String(): "stage9", CAS.String(): "cas", Kind(99).String(): "unknown kind",
	} {
		if got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

// An error names the place, what is there, and what is allowed.
func TestParseErrors(t *testing.T) {
	for line, want := range map[string]string{
		`n1 [1ms 2ms] get x -> 3`:                          `column 1: expected a process such as "p1", found "n1 [1ms 2ms] get x -> 3"`,
		`p1 n1 (1ms 2ms) get x -> 3`:                       `column 7: expected "[", found "(1ms 2ms) get x -> 3"`,
		`p1 n1 [1 2ms] get x -> 3`:                         `column 8: expected the time of the call (a duration such as 11ms or 2s), found "1"`,
		`p1 n1 [1ms 2ms last] get x -> 3`:                  `column 16: unknown stage "last"; allowed: load, warmup, final, probe`,
		`p1 n1 [1ms 2ms dew=1ms] get x -> 3`:               `column 20: unknown option "dew"; allowed: due, workload`,
		`p1 n1 [1ms 2ms] got x -> 3`:                       `column 17: expected a request, found "got x -> 3"; allowed: get, put, delete, cas, range, txn, compact, grant, revoke, keepalive, timetolive, lock, unlock, campaign, proclaim, resign, leader, append, pause, apply, auth, inspect, call`,
		`p1 n1 [1ms 2ms] put x -> ok`:                      `column 23: expected a word or a quoted string, found "-> ok"`,
		`p1 n1 [1ms 2ms] get x raet=4 -> 3`:                `column 23: unknown option "raet"; allowed: key, end, expect, value, rev, limit, lease, ttl, leader, wait, user, serializable, keys-only, count-only, sort, no-order, min-mod, max-mod, min-create, max-create, stream, keep-lease, no-prev, physical`,
		`p1 n1 [1ms 2ms] get x rev=old -> 3`:               `column 27: expected a number (a whole number), found "old"`,
		`p1 n1 [1ms 2ms] get x serializable=1 -> 3`:        `column 23: "serializable" is a flag and takes no value`,
		`p1 n1 [1ms 2ms] get x`:                            `column 22: expected "->", found the end of the line`,
		`p1 n1 [1ms 2ms] get x -> `:                        `column 26: expected a result, found the end of the line; allowed: a value, absent, ok, fail, unknown`,
		`p1 n1 [1ms 2ms] put x 1 -> done`:                  `column 28: expected a result, found "done"; allowed: ok, fail, unknown`,
		`p1 n1 [1ms 2ms] cas x 1 2 -> (x 1)`:               `column 30: expected a result, found "(x 1)"; allowed: ok, lost, fail, unknown`,
		`p1 n1 [1ms 2ms] get x -> "3`:                      `column 26: unterminated string, or a bad escape in it: "\"3"`,
		`p1 n1 [1ms 2ms] txn if {age x = 3} -> ok`:         `column 25: expected what to compare, found "age x = 3} -> ok"; allowed: value, version, mod, create, lease`,
		`p1 n1 [1ms 2ms] txn if {mod x ~ 3} -> ok`:         `column 31: expected a comparison, found "~ 3} -> ok"; allowed: != = < >`,
		`p1 n1 [1ms 2ms] txn then {get x -> ok`:            `column 33: expected "}", found "-> ok"`,
		`p1 n1 [1ms 2ms] get naïve -> 3 mod=5 rev=7 ver=1`: `column 44: unknown option "ver"; allowed: cas_aborted, count, deleted, key, lease, ttl, granted, keys, leader, prev, rev, member, cluster, term, more, unasked, by, answer, rule, earlier, ambiguous`,
	} {
		if _, err := ParseOp(line); err == nil || err.Error() != want {
			t.Errorf("%s\ngot  %v\nwant %s", line, err, want)
		}
	}
	for text, want := range map[string]string{
		"# fine\n\np1 n1 [1ms 2ms] get x":                      `line 3, column 22: expected "->", found the end of the line`,
		"response 3 [1ms] rev=2":                               `line 1, column 23: a response to watch 3, which no line above opens`,
		"watch 0 n1 [0s 1s] load\nresponse 0 [1ms] push (x 1)": `line 2, column 18: expected an event (put or delete), found "push (x 1)"`,
		"status n1 [3s] awake running":                         `line 1, column 16: expected up or down, found "awake running"`,
		"lead n1 [3s] term=2":                                  `line 1, column 8: no evidence line above for "n1"`,
		"evidence n1\nentry n1 index=1":                        `line 2, column 9: no wal line above for "n1"`,
		"fault 0 [1s 2s] kill leader":                          `line 1, column 15: expected when healing began, found "] kill leader"`,
		"meta rate=fast":                                       `line 1, column 15: expected a rate (operations per second), found "fast"`,
		"p1 n1 [1ms 2ms] " + strings.Repeat("txn then {", 40):  `line 1, column 345: nested more than 32 deep`,
	} {
		if _, err := ParseHistory(text); err == nil || err.Error() != want {
			t.Errorf("%s\ngot  %v\nwant %s", text, err, want)
		}
	}
}

// Operations that were called at once keep the order of their lines, and a text's first error is the one reported.
func TestTextOrder(t *testing.T) {
	lines := make([]string, 100)
	for i := range lines {
		lines[i] = fmt.Sprintf("p%d n1 [1ms 2ms] put x %d -> ok", i, i)
	}
	lines[7] = "status n1 [3s] up running"
	h, err := ParseHistory(strings.Join(lines, "\n"))
	if err != nil || len(h.Ops) != len(lines)-1 || !slices.IsSortedFunc(h.Ops, func(a, b Op) int { return int(a.Process - b.Process) }) {
		t.Fatalf("%v, or not all operations in their order", err)
	}
	lines[29], lines[60], lines[61] = "p1 n1 [1ms", "p2 n1 [2ms", "status"
	if _, err := ParseHistory(strings.Join(lines, "\n")); err == nil || !strings.HasPrefix(err.Error(), "line 30,") {
		t.Errorf("got %v", err)
	}
}
