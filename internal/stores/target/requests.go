package target

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
)

// requests returns the requests that the file describes, or nil.
func (s *Store) requests() *described.API { return cmp.Or(s.Described, s.Operator) }

// call returns one of them, or nil.
func (s *Store) call(name string) *described.Call {
	if s.requests() == nil {
		return nil
	}
	return s.requests().Calls[name]
}

// askSnapshot is the call Snapshot as a client program would offer it.
const askSnapshot = cluster.AskMaintain + described.Snapshot

// Asks returns the requests of docs/CLIENTS.md that the file describes for the driver, so that no client program has to offer them.
func (s *Store) Asks() (asks []string) {
	for _, name := range []string{cluster.AskStatus, cluster.AskTransfer, cluster.AskRemove} {
		if s.call(name) != nil {
			asks = append(asks, name)
		}
	}
	if s.call(described.Remove) != nil { // without a request, the member's arguments make it join
		asks = append(asks, cluster.AskAdd)
	}
	if s.call(described.Snapshot) != nil {
		asks = append(asks, askSnapshot)
	}
	return asks
}

// askerFor returns the asker of a member. It leaves the requests that the file doesn't describe to that of the client program.
func (r *system) askerFor(id history.NodeID, program cluster.Asker) cluster.Asker {
	own := r.Asks()
	return func(ctx context.Context, q cluster.Question) (cluster.Reply, error) {
		switch {
		case !slices.Contains(own, q.F):
			return program(ctx, q)
		case q.F == cluster.AskStatus:
			return r.describedStatus(ctx, id)
		case q.F == askSnapshot:
			answer, err := r.send(ctx, described.Snapshot, id, id, r.leader())
			return cluster.Reply{Did: wordsOf(answer)}, err
		case q.F == cluster.AskAdd && r.call(described.Add) == nil:
			return cluster.Reply{}, r.askToJoin(ctx, q.Member.Name, id)
		case q.F == cluster.AskAdd && q.Member.Learner && r.call(described.AddLearner) != nil:
			if err := r.addLearner(ctx, q.Member.Name, id); err != nil {
				return cluster.Reply{}, err
			}
		}
		return cluster.Reply{}, r.sendAbout(ctx, q.F, q.Member.Name, id)
	}
}

// wordsOf returns an answer without its status, or "" if it isn't text. Some stores send the snapshot itself.
func wordsOf(answer described.Trace) string {
	_, words, _ := strings.Cut(answer.Answer, " ")
	if strings.ContainsRune(words, utf8.RuneError) {
		return ""
	}
	return words
}

// addLearner adds a member without a vote, and waits until it has applied what the leader had applied before.
func (r *system) addLearner(ctx context.Context, id, leader history.NodeID) error {
	before, err := r.probes[leader].ownStatus(ctx)
	if err == nil && !slices.Contains(before.Members, id) {
		err = r.sendAbout(ctx, described.AddLearner, id, leader)
	}
	if err != nil {
		return err
	}
	err = retry(ctx, func() error {
		said, err := r.probes[id].ownStatus(ctx)
		if err == nil && said.Applied < before.Applied {
			err = fmt.Errorf("%s hasn't caught up", id)
		}
		return err
	})
	if err != nil {
		return err
	}
	after, err := r.probes[leader].ownStatus(ctx)
	r.omitsLearners.Store(err == nil && len(after.Members) > 0 && !slices.Contains(after.Members, id))
	return nil
}

// sendAbout sends a call about a member to the leader, or to that member if the file says so.
func (r *system) sendAbout(ctx context.Context, call string, about, leader history.NodeID) error {
	to := leader
	if r.call(call).To == ToMember || call == described.Join && r.Join.To == ToMember {
		to = about
	}
	_, err := r.send(ctx, call, about, to, leader)
	return err
}

// send sends a call with the placeholders of one member to another, once.
func (r *system) send(ctx context.Context, call string, about, to, leader history.NodeID) (answer described.Trace, err error) {
	b := r.describerOf(to, call)
	values, err := r.addresses.ledBy(leader).ofBuild(b, r.settingsFor(b)).valuesFor(b.call(call), r.addresses.placeOf(about), func(path string) (string, error) {
		return r.fromStatus(ctx, about, path)
	})
	if err != nil {
		return answer, err
	}
	client, err := r.line(ctx, b, to, cmp.Or(b.call(call).Port, r.Ports[0]))
	if err != nil {
		return answer, err
	}
	return deliver(ctx, client, to, described.Ask(call, values))
}

// deliver sends a request through a client of a member. The error quotes any answer that isn't a success.
func deliver(ctx context.Context, client cluster.Client, to history.NodeID, request history.Request) (described.Trace, error) {
	trace := described.Trace{Request: request.String()}
	if result := client.Do(described.Traced(ctx, &trace), request); result.Outcome != history.OK {
		err := fmt.Errorf("%s responds to %s with %s", to, trace.Request, cmp.Or(trace.Answer, result.Error))
		if result.Outcome == history.Fail {
			err = rejection{err}
		}
		return trace, err
	}
	return trace, nil
}

// rejection is the error of a request that has certainly had no effect, and never will.
type rejection struct{ error }

// statusPrefix begins a placeholder for a field of a member's status.
const statusPrefix = "status."

// valuesFor returns the values of a call's placeholders for a member. status returns a field of its status.
func (a *addresses) valuesFor(call *described.Call, of *place, status func(path string) (string, error)) (values map[string]string, err error) {
	if call.Port != "" && !slices.Contains(a.store.Ports, call.Port) {
		return nil, fmt.Errorf("unknown port %q; allowed: %v", call.Port, a.store.Ports)
	}
	values = map[string]string{}
	for _, name := range call.Placeholders() {
		switch path, ofStatus := strings.CutPrefix(name, statusPrefix); {
		case name == "here":
			err = errors.New("{here} isn't allowed in a request")
		case name == "request":
		case ofStatus && (a.store.call(described.Status) == nil || call == a.store.call(described.Status)):
			err = fmt.Errorf("{%s} needs the status field, and is only allowed in other requests", name)
		case ofStatus:
			values[name], err = status(path)
		default:
			values[name], err = a.value(of, name)
		}
		if err != nil {
			return nil, err
		}
	}
	return values, nil
}

// lines are the clients that carry the file's requests, by description, member, and port. No fault cuts their connections.
type lines struct {
	mu   sync.Mutex
	open map[lineKey]cluster.Client
	own  map[*described.API]*described.Clients // unless the requests go through the run's built-in client
}

type lineKey struct {
	requests *described.API
	id       history.NodeID
	port     string
}

// line returns the client that sends a build's requests to a port of a member.
func (r *system) line(ctx context.Context, b *Store, id history.NodeID, port string) (client cluster.Client, err error) {
	r.lines.mu.Lock()
	defer r.lines.mu.Unlock()
	key := lineKey{b.requests(), id, port}
	if client := r.lines.open[key]; client != nil {
		return client, nil
	}
	endpoint, err := r.bypass(id, r.addresses.placeOf(id).nearPorts[port])
	switch way := (cluster.Way{Endpoint: endpoint}); {
	case err != nil:
	case !r.usesRunClient(b):
		r.lines.own[key.requests] = cmp.Or(r.lines.own[key.requests], &described.Clients{API: key.requests})
		client, err = r.lines.own[key.requests].Open(id, way, "")
	case r.spec.Program == nil: // only the harness links that library
		err = fmt.Errorf("the requests of %s need a gRPC client, which is only available during a run", r.Name)
	default:
		client, err = r.spec.Program.Dial(ctx, id, way)
	}
	if err != nil {
		return nil, err
	}
	r.lines.open[key] = client
	return client, nil
}

func (l *lines) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, client := range l.open {
		client.Close()
	}
}

// checkCalls reports what is wrong with the requests that the file describes.
func (s *Store) checkCalls(say func(field string, err error)) {
	s.checkSessions(say)
	switch {
	case s.Described != nil:
		s.Described.Check(say)
	case s.Operator != nil:
		s.Operator.CheckCalls(say)
	default:
		return
	}
	made := s.trial()
	for name, call := range s.requests().Calls {
		for level := range call.Levels {
			_, err := s.Level(level)
			say(name+".levels."+level, err)
		}
		if described.IsOperatorCall(name) {
			_, err := made.valuesFor(call, &made.all[0], func(string) (string, error) { return "", nil })
			say(name, err)
		}
	}
	report := &s.requests().Report
	_, err := made.statusID(&made.all[0])
	say("status.id", err)
	if report.Hash != "" && report.Applied == "" {
		say("status.hash", errors.New("it needs status.applied, because hashes are only compared at the same applied index"))
	}
}

// checkSessions reports why a store that promises to apply each write once couldn't recognize a retry.
func (s *Store) checkSessions(say func(field string, err error)) {
	switch {
	case !slices.Contains(s.Promises, history.ExactlyOnce):
	case s.API != "", s.Described.Is(described.Maelstrom):
		say("promises", fmt.Errorf("%s needs writes with a client and a sequence number, which this api lacks; allowed: http, redis, grpc, or a client program", history.ExactlyOnce))
	case s.Described != nil:
		s.Described.CheckSessions(say)
	}
}
