package target

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/described"
)

// Joining says how each member but the first joins a new cluster. A request for that is one of the store's calls.
type Joining struct {
	Command []string // is run with the member's placeholders, in place of a request
	To      string   // who gets the request: the first member, unless this is ToMember
}

// ToMember sends the request to join to the member that joins.
const ToMember = "member"

// formPatience is how long one step of forming a cluster is repeated.
const formPatience = 30 * time.Second

// form sends the file's request init to the first member, and has the others join one by one.
func (r *system) form(ctx context.Context) error {
	for i := range r.addresses.all {
		p, to, call := &r.addresses.all[i], r.addresses.all[0].id, described.Join
		if i == 0 {
			call = described.Init
		} else if r.Join.To == ToMember {
			to = p.id
		}
		command := r.probes[p.id].join
		if r.resumed || r.call(call) == nil && (i == 0 || command.zero()) {
			continue
		}
		err := r.await(ctx, r.probes[p.id].connect)
		if err == nil && r.call(call) != nil {
			err = r.sendCall(ctx, call, p, to)
		} else if err == nil {
			err = r.insist(ctx, "check join.command in the target file", func(ctx context.Context) error {
				_, err := r.probes[p.id].run(ctx, command)
				return err
			})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// call returns a request that the file describes, or nil.
func (s *Store) call(name string) *described.Call {
	if s.Described == nil {
		return nil
	}
	return s.Described.Calls[name]
}

// sendCall sends a call with the placeholders of one member to another, until it succeeds.
func (r *system) sendCall(ctx context.Context, call string, about *place, to history.NodeID) error {
	values, err := r.addresses.valuesFor(r.call(call), about)
	if err != nil {
		return err
	}
	dial := func(_ context.Context, node history.NodeID, way cluster.Way) (cluster.Client, error) {
		return (&described.Clients{API: r.Described}).Open(node, way, "")
	}
	if r.Described.Protocol == described.GRPC { // only the harness links that library
		if r.spec.Program == nil {
			return fmt.Errorf("the request %s of %s needs a client for gRPC, which only runs have", call, r.Name)
		}
		dial = r.spec.Program.Dial
	}
	return r.insistOn(ctx, dial, to, r.call(call).Port, described.Ask(call, values), "check "+r.Described.Place(call))
}

// valuesFor returns the values of a call's placeholders for a member.
func (a *addresses) valuesFor(call *described.Call, of *place) (values map[string]string, err error) {
	if call.Port != "" && !slices.Contains(a.store.Ports, call.Port) {
		return nil, fmt.Errorf("unknown port %q; allowed: %v", call.Port, a.store.Ports)
	}
	values = map[string]string{}
	for _, name := range call.Placeholders() {
		if name == "here" {
			return nil, errors.New("{here} isn't possible in a request")
		}
		if values[name], err = a.value(of, name); err != nil && name != "request" {
			return nil, err
		}
	}
	return values, nil
}

type dialler = func(context.Context, history.NodeID, cluster.Way) (cluster.Client, error)

// insistOn repeats a request to a member's port until it succeeds; "" = the one for clients.
func (r *system) insistOn(ctx context.Context, dial dialler, to history.NodeID, port string, request history.Request, hint string) error {
	endpoints := map[history.NodeID]string{}
	for _, p := range r.addresses.all {
		endpoint, err := r.bypass(p.id, p.nearPorts[cmp.Or(port, r.Ports[0])])
		if err != nil {
			return err
		}
		endpoints[p.id] = endpoint
	}
	client, err := dial(ctx, to, cluster.Way{Endpoint: endpoints[to], Members: endpoints})
	if err != nil {
		return err
	}
	defer client.Close()
	return r.insist(ctx, hint, func(ctx context.Context) error {
		trace := described.Trace{Request: request.String()}
		if result := client.Do(described.Traced(ctx, &trace), request); result.Outcome != history.OK {
			return fmt.Errorf("%s answers %s with %s", to, trace.Request, cmp.Or(trace.Answer, result.Error))
		}
		return nil
	})
}

// insist repeats a step until it succeeds, and gives up sooner than a launch does.
func (r *system) insist(ctx context.Context, hint string, step func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, formPatience+2*r.Election)
	defer cancel()
	err := r.await(ctx, func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		return step(ctx)
	})
	if failed, ok := errors.AsType[*cluster.EnvironmentError](err); ok && ctx.Err() != nil && hint != "" {
		failed.Hint = hint
	}
	return err
}

// checkCalls reports what is wrong with the requests of a built-in client.
func (s *Store) checkCalls(say func(field string, err error)) {
	if s.Described == nil {
		return
	}
	s.Described.Check(say)
	for name, call := range s.Described.Calls {
		for level := range call.Levels {
			_, err := s.Level(level)
			say(name+".levels."+level, err)
		}
		if made := s.trial(); name == described.Init || name == described.Join {
			_, err := made.valuesFor(call, &made.all[0])
			say(name, err)
		}
	}
}
