package gotest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/internal/reduce/sequential"
)

// etcdTest writes the steps of a test with etcd's client.
type etcdTest struct {
	*test
	store *sequential.Store
	open  []*openWatch
}

// openWatch is a watch of the list. The test takes its events after each request, so no later compaction can cancel it.
type openWatch struct {
	*history.Watch
	number     int
	from, next int64 // revisions
	want       []history.Event
	recorded   *history.Watch
}

func (t *test) writeEtcd(lines []history.Line) error {
	e := &etcdTest{test: t, store: sequential.New()}
	for i, l := range lines {
		t.printf("\n// %s", l.Asks())
		step := e.request
		if l.Watch != nil {
			step = e.watch
		}
		if err := step(i+1, l); err != nil {
			return fmt.Errorf("request %d: %w", i+1, err)
		}
		for _, w := range e.open {
			if events := e.store.Events(w.Watch, w.next); len(events) > 0 {
				e.wantEvents(fmt.Sprintf(`"watch %d", watch%[1]d`, w.number), events)
				w.want, w.next = append(w.want, events...), e.store.Revision()+1
			}
		}
	}
	for _, w := range e.open {
		e.compareEvents(w.recorded, w.from, w.want, w.PrevKV)
	}
	e.contents()
	e.replay()
	return nil
}

func (e *etcdTest) request(number int, l history.Line) error {
	req := &l.Request
	call, err := callOf(l.Node, req)
	if err != nil {
		return err
	}
	op, err := take(&e.run.listed)
	if err != nil {
		return err
	}
	want := e.store.Do(req)
	switch got := describe(req, &op.Result); {
	case want.Outcome == history.Unknown || ambiguous(req, &want):
		return fmt.Errorf("there is more than one correct response to %s", req)
	case got == noAnswer && !e.run.crashed:
		return fmt.Errorf("it ended with %q, which a test can't check", op.Result.Error)
	case req.Local() && got != noAnswer: // the member may have been behind, which the test rules out
	case got != describe(req, &want):
		e.broken = true
	}
	if e.Leases = e.Leases || req.Kind == history.Grant || req.Kind == history.Revoke; req.Local() {
		e.printf("catchUp(%s)", client(l.Node))
	}
	e.printf("want(t, \"request %d\", %s,\n%s)", number, call, literal(describe(req, &want)))
	return nil
}

func (e *etcdTest) watch(number int, l history.Line) error {
	recorded, err := take(&e.run.watches)
	if err != nil {
		return err
	}
	if l.Watch.User != "" {
		return errUsers
	}
	w := &openWatch{Watch: l.Watch, number: number, from: cmp.Or(l.Watch.Start, e.store.Revision()+1), recorded: recorded}
	e.Watches, w.next = true, w.from
	e.printf("watch%d := watch(t, %s, %s)", number, client(l.Node), watchArguments(l.Watch))
	if w.from < e.store.Compacted {
		e.printf("wantEvents(t, \"watch %d\", watch%[1]d, \"compacted\")", number)
		e.broken = e.broken || len(eventsOf(recorded)) > 0
		return nil
	}
	e.printf("defer wantEvents(t, \"watch %d, at the end\", watch%[1]d)", number)
	e.open = append(e.open, w)
	return nil
}

func (e *etcdTest) wantEvents(arguments string, events []history.Event) {
	e.printf("wantEvents(t, %s,", arguments)
	for _, event := range events {
		e.printf("%s,", literal(describeEvent(event)))
	}
	e.printf(")")
}

// contents compares what each member has in the end.
func (e *etcdTest) contents() {
	all := history.Request{Kind: history.Range, Key: "\x00", End: "\x00"}
	want := e.store.Do(&all)
	e.printf("\n// In the end, all members have the same contents.")
	e.printf("time.Sleep(time.Second) // for work in the background, such as a compaction\nfor _, member := range members {")
	e.printf("want(t, \"contents of \"+member.name, do(member, clientv3.OpGet(\"\", clientv3.WithPrefix())),\n%s)\n}", literal(describe(&all, &want)))
	for _, op := range e.run.final {
		if op.Result.Outcome == history.OK && !op.Request.Local() {
			want := e.store.Do(&op.Request)
			e.broken = e.broken || describe(&op.Request, &op.Result) != describe(&op.Request, &want)
		}
	}
	e.broken = e.broken || e.run.crashed
}

// replay compares the changes that each member still has, unless the test fails without that.
func (e *etcdTest) replay() {
	all, from := &history.Watch{Key: "\x00", End: "\x00"}, max(e.store.Compacted, 1)
	events := e.store.Events(all, from)
	changed := map[string]bool{}
	for _, event := range events {
		if event.KV.Mod == from && changed[event.KV.Key] { // a compaction may keep only the last of these changes
			return
		}
		changed[event.KV.Key] = true
	}
	if e.broken {
		return
	}
	for _, w := range e.run.replays {
		if w.Start == from {
			e.compareEvents(w, from, events, false)
		}
	}
	e.Watches, all.Start = true, from
	e.printf("\n// All members still have the changes since revision %d.\nfor _, member := range members {", from)
	e.wantEvents(fmt.Sprintf(`"changes of "+member.name, watch(t, member, %s)`, watchArguments(all)), events)
	e.printf("}")
}

// compareEvents notes whether a watch of the run has delivered something else than the test expects.
func (e *etcdTest) compareEvents(recorded *history.Watch, from int64, want []history.Event, prev bool) {
	got := eventsOf(recorded)
	if recorded.Start == 0 { // the member may have been behind
		got = slices.DeleteFunc(got, func(event history.Event) bool { return event.KV.Mod < from })
	}
	if recorded.Compacted > 0 || recorded.Error != "" {
		want = want[:min(len(want), len(got))]
	}
	e.broken = e.broken || !slices.EqualFunc(got, want, func(a, b history.Event) bool {
		if !prev || a.KV.Mod <= e.store.Compacted { // a compaction may have come first in the run
			a.Prev, b.Prev = nil, nil
		}
		return describeEvent(a) == describeEvent(b)
	})
}

func eventsOf(w *history.Watch) (events []history.Event) {
	for _, r := range w.Responses {
		events = append(events, r.Events...)
	}
	return events
}

// client is the expression for the client of a member.
func client(node history.NodeID) string {
	return fmt.Sprintf("members[%d]", max(0, strings.Index("123456789", strings.TrimPrefix(string(node), "n"))))
}
