package nemesis_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
)

// fake is a cluster whose levers only record their state. Its leader is the running node with the lowest name.
type fake struct {
	mu       sync.Mutex
	states   map[history.NodeID]string
	cuts     map[[2]history.NodeID]bool
	slow     map[[2]history.NodeID]time.Duration
	disks    map[history.NodeID]cluster.DiskFault
	clocks   map[fakeClockID]fakeTime
	releases map[history.NodeID]int // above the one that members start with
	limited  map[history.NodeID]bool
	damaged  map[history.NodeID]bool     // ends when it is started
	replaced uint64                      // number of members
	rough    map[[2]history.NodeID]int64 // number of disturbed packets
	roomy    bool                        // the store has enough space, and doesn't become full by itself
	log      []string                    // every lever moved, in order
	broken   map[string]error
	idle     bool // nothing runs into cuts
	dead     bool // levers say that they moved, and do not
	leads    history.NodeID
	term     uint64
	headless bool
	compact  int64
	revision int64  // of the store
	restored uint64 // number of snapshots, each with a shorter log
}

func nodes(n int) (ids []history.NodeID) {
	for i := range n {
		ids = append(ids, history.NodeID(fmt.Sprintf("n%d", i+1)))
	}
	return ids
}

func newFake(n int) (*fake, *cluster.Cluster) {
	f := &fake{
		states: map[history.NodeID]string{}, cuts: map[[2]history.NodeID]bool{},
		slow: map[[2]history.NodeID]time.Duration{}, broken: map[string]error{}, releases: map[history.NodeID]int{}, leads: "n1", term: 2, revision: 500,
		disks: map[history.NodeID]cluster.DiskFault{}, clocks: map[fakeClockID]fakeTime{}, damaged: map[history.NodeID]bool{}, limited: map[history.NodeID]bool{}, rough: map[[2]history.NodeID]int64{},
	}
	ids := nodes(n)
	for _, id := range ids {
		f.states[id] = "running"
	}
	return f, &cluster.Cluster{
		Nodes: ids, Process: fakeProcess{f}, Network: fakeNetwork{f}, Admin: fakeAdmin{f}, Messages: fakeConnections{f}, Connections: fakeConnections{f}, Releases: fakeReleases{f}, Disks: fakeDisks{f}, Clock: fakeClock{f},
		Files: fakeFiles{f}, Limits: fakeLimits{f}, Upkeep: fakeUpkeep{f}, Packets: fakePackets{f}, Snapshots: fakeSnapshots{f},
		Status: f.status, HoldNext: f.holdNext,
		Dial: func(_ context.Context, n history.NodeID) (cluster.Client, error) { return fakeClient{f, n}, nil },
	}
}

// move records a change, unless the test has broken the lever.
func (f *fake) move(what string, do func()) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err := f.broken[what]; err != nil {
		return err
	}
	f.log = append(f.log, what)
	if f.dead {
		return nil
	}
	do()
	if f.states[f.leads] != "running" {
		for _, id := range slices.Sorted(maps.Keys(f.states)) {
			if f.states[id] == "running" {
				f.leads, f.term = id, f.term+1
				break
			}
		}
	}
	return nil
}

func (f *fake) moved() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.log)
}

// rest lists the levers that aren't in their normal state.
func (f *fake) rest() (askew []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for id, s := range f.states {
		if s != "running" {
			askew = append(askew, fmt.Sprintf("%s %s", id, s))
		}
	}
	for l, cut := range f.cuts {
		if cut {
			askew = append(askew, fmt.Sprintf("%s-%s cut", l[0], l[1]))
		}
	}
	for l, d := range f.slow {
		if d > 0 {
			askew = append(askew, fmt.Sprintf("%s-%s slow", l[0], l[1]))
		}
	}
	for id, fault := range f.disks {
		if fault != (cluster.DiskFault{}) {
			askew = append(askew, fmt.Sprintf("disk of %s: %+v", id, fault))
		}
	}
	for id, c := range f.clocks {
		if c.rate != 1 || id.kind == cluster.Date && c.to != c.from {
			askew = append(askew, fmt.Sprintf("%s %s clock", id.node, id.kind))
		}
	}
	for l := range f.rough {
		askew = append(askew, fmt.Sprintf("%s-%s rough", l[0], l[1]))
	}
	for id := range f.limited {
		askew = append(askew, fmt.Sprintf("%s limited", id))
	}
	slices.Sort(askew)
	return askew
}

func (f *fake) status(_ context.Context, n history.NodeID) history.Status {
	f.mu.Lock()
	defer f.mu.Unlock()
	s := history.Status{Node: n, Up: f.states[n] == "running", Term: f.term, Revision: f.revision, Member: 7 + f.replaced}
	if !f.headless {
		s.Leader = f.leads
	}
	s.Index = 500 - f.restored
	return s
}

// holdNext treats a held connection like a slow link.
func (f *fake) holdNext(from, to history.NodeID) (levers.Straggler, error) {
	network := fakeNetwork{f}
	return levers.Straggler{
		Held:    func() int64 { return network.Traffic(from, to).Held },
		Release: func() { _ = network.Delay(from, to, 0, 0) }, // no test breaks that
	}, network.Delay(from, to, time.Hour, 0)
}

type fakeProcess struct{ *fake }

func (f fakeProcess) set(what string, n history.NodeID, state string) error {
	return f.move(what+" "+string(n), func() { f.states[n] = state })
}

func (f fakeProcess) Kill(_ context.Context, n history.NodeID) error {
	return f.set("kill", n, "killed")
}
func (f fakeProcess) Stop(_ context.Context, n history.NodeID) error {
	return f.set("stop", n, "stopped")
}
func (f fakeProcess) Pause(_ context.Context, n history.NodeID) error {
	return f.set("pause", n, "paused")
}
func (f fakeProcess) Start(ctx context.Context, n history.NodeID) error {
	state := "running"
	f.mu.Lock()
	if f.damaged[n] {
		state = "exited"
	}
	f.mu.Unlock()
	return errors.Join(ctx.Err(), f.set("start", n, state))
}
func (f fakeProcess) Resume(ctx context.Context, n history.NodeID) error {
	return errors.Join(ctx.Err(), f.set("resume", n, "running"))
}
func (f fakeProcess) State(n history.NodeID) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.states[n]
}

type fakeNetwork struct{ *fake }

func (f fakeNetwork) Cut(a, b history.NodeID) error {
	return f.move(fmt.Sprintf("cut %s-%s", a, b), func() { f.cuts[[2]history.NodeID{a, b}] = true })
}
func (f fakeNetwork) Mend(a, b history.NodeID) error {
	return f.move(fmt.Sprintf("mend %s-%s", a, b), func() { f.cuts[[2]history.NodeID{a, b}] = false })
}
func (f fakeNetwork) Delay(a, b history.NodeID, d, j time.Duration) error {
	return f.move(fmt.Sprintf("delay %s-%s %v±%v", a, b, d, j), func() { f.slow[[2]history.NodeID{a, b}] = d })
}
func (f fakeNetwork) MendAll() error {
	return f.move("mend all", func() { clear(f.cuts); clear(f.slow) })
}
func (f fakeNetwork) Traffic(a, b history.NodeID) cluster.Traffic {
	f.mu.Lock()
	defer f.mu.Unlock()
	t := cluster.Traffic{Cut: f.cuts[[2]history.NodeID{a, b}]}
	if (t.Cut || f.slow[[2]history.NodeID{a, b}] > 0) && !f.idle {
		t.Held = 100
	}
	return t
}

type fakeClockID struct {
	node history.NodeID
	kind cluster.ClockKind
}

// fakeTime is a clock that showed one time at another, and runs at a rate from then on.
type fakeTime struct {
	from, to time.Duration
	rate     float64
}

type fakeClock struct{ *fake }

func (f fakeClock) Shift(_ context.Context, n history.NodeID, kind cluster.ClockKind, jump time.Duration, rate float64) error {
	shown, right, _ := f.Read(n, kind)
	return f.move(fmt.Sprintf("shift %s %s %v %v", n, kind, jump, rate), func() { f.clocks[fakeClockID{n, kind}] = fakeTime{right, shown + jump, rate} })
}
func (f fakeClock) Read(n history.NodeID, kind cluster.ClockKind) (shown, right time.Duration, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	right = time.Duration(time.Now().UnixNano())
	c, ok := f.clocks[fakeClockID{n, kind}]
	if !ok {
		return right, right, nil
	}
	return c.to + time.Duration(float64(right-c.from)*c.rate), right, nil
}
func (f fakeClock) Restore(ctx context.Context, n history.NodeID) error {
	err := f.Shift(ctx, n, cluster.Monotonic, 0, 1)
	return errors.Join(err, f.move("restore date "+string(n), func() { delete(f.clocks, fakeClockID{n, cluster.Date}) }))
}

type fakeAdmin struct{ *fake }

func (f fakeAdmin) Compact(_ context.Context, n history.NodeID, rev int64) error {
	return f.move(fmt.Sprintf("compact %s %d", n, rev), func() { f.compact = rev })
}
func (f fakeAdmin) Defragment(_ context.Context, n history.NodeID) error {
	return f.move("defragment "+string(n), func() {})
}
func (f fakeAdmin) MoveLeader(_ context.Context, from, to history.NodeID) error {
	return f.move(fmt.Sprintf("move leader %s-%s", from, to), func() { f.leads, f.term = to, f.term+1 })
}
func (f fakeAdmin) HashKV(context.Context, history.NodeID, int64) (history.HashKV, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return history.HashKV{Compact: f.compact}, nil
}

// fakeDisks are busy all the time, so that every fault shows at once.
type fakeLimits struct{ *fake }

func (f fakeLimits) Limit(n history.NodeID, r cluster.Resource) error {
	return f.move(fmt.Sprintf("limit %s %s", n, r), func() { f.limited[n] = true })
}
func (f fakeLimits) Use(n history.NodeID, r cluster.Resource) (has, most uint64, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.limited[n] {
		return 40, 40, nil
	}
	return 40, 1024, nil
}
func (f fakeLimits) Lift(n history.NodeID) error {
	return f.move("lift "+string(n), func() { delete(f.limited, n) })
}

type fakeFiles struct{ *fake }

func (f fakeFiles) Save(n history.NodeID) error { return f.move("save "+string(n), func() {}) }
func (f fakeFiles) Damage(n history.NodeID, d cluster.Damage) (string, error) {
	return "broken", f.move(fmt.Sprintf("damage %s %s %s", n, d.File, d.How), func() { f.damaged[n] = true })
}
func (f fakeFiles) Replace(_ context.Context, n history.NodeID) error {
	return f.move("replace "+string(n), func() { f.damaged[n], f.states[n] = false, "running"; f.replaced++ })
}

type fakeSnapshots struct{ *fake }

func (f fakeSnapshots) Restore(_ context.Context, n history.NodeID) error {
	return f.move("restore a snapshot of "+string(n), func() { f.restored++ })
}

type fakePackets struct{ *fake }

func (f fakePackets) Disturb(a, b history.NodeID, d cluster.Disturbance) error {
	return f.move(fmt.Sprintf("disturb %s-%s %v", a, b, d), func() {
		if f.rough[[2]history.NodeID{a, b}] = 1; d == (cluster.Disturbance{}) {
			delete(f.rough, [2]history.NodeID{a, b})
		}
	})
}
func (f fakePackets) Disturbed(a, b history.NodeID) int64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.rough[[2]history.NodeID{a, b}]
}

type fakeUpkeep struct{ *fake }

func (f fakeUpkeep) Remove(_ context.Context, n history.NodeID) error {
	return f.move("remove "+string(n), func() { f.states[n] = "exited" })
}
func (f fakeUpkeep) Add(_ context.Context, n history.NodeID, learner bool) error {
	return f.move(fmt.Sprintf("add %s %v", n, learner), func() { f.states[n] = "running" })
}
func (f fakeUpkeep) Rescue(_ context.Context, n history.NodeID) error {
	return f.move("rescue "+string(n), func() { f.leads = n })
}
func (f fakeUpkeep) Fill(_ context.Context, n history.NodeID) error {
	return f.move("fill "+string(n), func() { f.roomy = false })
}
func (f fakeUpkeep) Full(context.Context, history.NodeID) (bool, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return !f.roomy && !f.dead, nil
}
func (f fakeUpkeep) MakeRoom(_ context.Context, n history.NodeID) error {
	return f.move("make room "+string(n), func() { f.roomy = true })
}

type fakeDisks struct{ *fake }

func (f fakeDisks) Break(n history.NodeID, fault cluster.DiskFault) error {
	return f.move("disk "+string(n), func() { f.disks[n] = fault })
}
func (f fakeDisks) CutPower(_ context.Context, nodes []history.NodeID, _ cluster.PowerCut) error {
	return f.move(fmt.Sprintf("cut the power of %v", nodes), func() {
		for _, n := range nodes {
			f.states[n] = "killed"
		}
	})
}
func (f fakeDisks) Events(n history.NodeID) (e cluster.DiskEvents) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.states[n] == "killed" {
		e.Unsynced, e.Lost, e.Files = 3, 3, 2
	}
	if f.disks[n] != (cluster.DiskFault{}) {
		e.Delayed, e.Held, e.Longest, e.Lied, e.Refused, e.Flipped = 1, 1, time.Second, 1, 1, 1
	}
	return e
}

// fakeReleases are a hundred, and members run the one in the middle.
type fakeReleases struct{ *fake }

func (f fakeReleases) Names() (names []string) {
	for i := range 100 {
		names = append(names, fmt.Sprintf("1.%d.0", i))
	}
	return names
}
func (f fakeReleases) Use(n history.NodeID, release int) error {
	return f.move(fmt.Sprintf("%s uses %s", n, f.Names()[release]), func() { f.releases[n] = release - 50 })
}
func (f fakeReleases) Running(_ context.Context, n history.NodeID) (string, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.Names()[50+f.releases[n]], nil
}
func (f fakeReleases) Current(n history.NodeID) int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return 50 + f.releases[n]
}
func (f fakeReleases) AllowDowngrade(_ context.Context, _ history.NodeID, release int) error {
	return f.move("allow "+f.Names()[release], func() {})
}

// fakeConnections carry messages from the leader to another member every 10 ms, and back.
type fakeConnections struct{ *fake }

func (f fakeConnections) Reset(a, b history.NodeID) int {
	if f.dead || f.move(fmt.Sprintf("reset %s-%s", a, b), func() {}) != nil {
		return 0
	}
	return 1
}
func (f fakeConnections) Limit(a, b history.NodeID, rate int) {
	_ = f.move(fmt.Sprintf("limit %s-%s %d", a, b, rate), func() { f.slow[[2]history.NodeID{a, b}] = time.Duration(rate) })
}
func (f fakeConnections) Watch(each func(*history.Message, int64) bool) func() {
	if f.dead {
		return func() {}
	}
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		for ctx.Err() == nil {
			for _, id := range nodes(9)[1:] {
				each(&history.Message{Type: "App", From: "n1", To: id, Entries: make([]history.Entry, 1)}, 0)
				each(&history.Message{Type: "Heartbeat", From: "n1", To: id}, 0)
				each(&history.Message{Type: "AppResp", From: id, To: "n1"}, 0)
			}
			wait, end := context.WithTimeout(ctx, 10*time.Millisecond)
			<-wait.Done()
			end()
		}
	}()
	return cancel
}
func (f fakeConnections) Hold(history.NodeID, history.NodeID, int64) error    { return nil }
func (f fakeConnections) Arrived(history.NodeID, history.NodeID) (last int64) { return 0 }

// fakeClient answers after the delay of the slowest link of its node, in both directions.
type fakeClient struct {
	*fake
	node history.NodeID
}

func (f fakeClient) Do(context.Context, history.Request) history.Result {
	f.mu.Lock()
	var trip time.Duration
	for l, d := range f.slow {
		if l[0] == f.node {
			trip = max(trip, 2*d)
		}
	}
	f.mu.Unlock()
	time.Sleep(trip)
	return history.Result{Outcome: history.OK}
}
func (f fakeClient) Close() error { return nil }
