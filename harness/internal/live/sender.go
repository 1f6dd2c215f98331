package live

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// Limits of reading all keys of a store.
const (
	ReadAllTimeout = 2 * time.Minute // of all reads together: thousands, on machines that may be busy
	RangePage      = 1_000           // pairs in one range read
)

// dialTimeout limits opening one client. It is longer than the minute that a client program has to start.
const dialTimeout = 75 * time.Second

var errDialTimeout = errors.New("no connection")

// Sender is one logical client: it sends and records one operation at a time, always to the same member.
type Sender struct {
	Node   history.NodeID
	Client cluster.Client
	Last   history.Op // the last operation that has returned

	run     *Run
	log     *history.Log
	process history.Process
}

// Sender returns a new sender that uses a client of a member.
func (r *Run) Sender(node history.NodeID, client cluster.Client) *Sender {
	return &Sender{Node: node, Client: client, run: r, log: r.Rec.Log(), process: r.Rec.Process()}
}

// SetWorkload says which of several workloads the sender belongs to.
func (s *Sender) SetWorkload(number history.WorkloadNumber) { s.log.SetWorkload(number) }

// Senders opens a client of each node, with dial or else as the cluster does, and returns the senders of each member. It only logs
// those that can't be opened.
func (r *Run) Senders(ctx context.Context, dial clients.Dialler, nodes []history.NodeID, purpose string) map[history.NodeID][]*Sender {
	senders := map[history.NodeID][]*Sender{}
	opened, errs := r.DialEach(ctx, r.Dialler(dial), nodes)
	for i, node := range nodes {
		if errs[i] != nil {
			r.Log.Warn("for "+purpose, "err", errs[i])
			continue
		}
		senders[node] = append(senders[node], r.Sender(node, opened[i]))
	}
	return senders
}

// Dialler returns a special way to open clients, or the cluster's own if that is nil. Each dial has a deadline.
func (r *Run) Dialler(dial clients.Dialler) clients.Dialler {
	if dial == nil {
		dial = r.Cluster.Dial
	}
	if r.Choices.Simulated {
		return dial
	}
	return func(ctx context.Context, node history.NodeID) (cluster.Client, error) {
		dialling, cancel := context.WithCancel(ctx) // a driver may tie its client to the context, so only a timeout cancels it
		defer time.AfterFunc(dialTimeout, cancel).Stop()
		client, err := dial(dialling, node)
		if err != nil && dialling.Err() != nil && ctx.Err() == nil {
			err = fmt.Errorf("%w after %.0f s: %w", errDialTimeout, dialTimeout.Seconds(), err)
		}
		return client, err
	}
}

// DialEach opens a client of each node, or returns why it couldn't. Client programs are started at the same time, because that takes
// a while.
func (r *Run) DialEach(ctx context.Context, dial clients.Dialler, nodes []history.NodeID) ([]cluster.Client, []error) {
	opened, errs := make([]cluster.Client, len(nodes)), make([]error, len(nodes))
	timedOut := map[history.NodeID]error{}
	var dialling sync.WaitGroup
	for i, node := range nodes {
		open := func() {
			var err error
			if opened[i], err = dial(ctx, node); err != nil {
				errs[i] = fmt.Errorf("dial %s: %w", node, err)
			}
		}
		if r.Plan.Dial != nil {
			dialling.Go(open)
			continue
		}
		if timedOut[node] != nil { // each further client would wait as long again
			errs[i] = timedOut[node]
			continue
		}
		open()
		if errors.Is(errs[i], errDialTimeout) {
			timedOut[node] = errs[i]
		}
	}
	dialling.Wait()
	return opened, errs
}

// Patience is how long an operation of a stage may take. One pause of a simulation must not be enough to fail a workload's setup.
func (r *Run) Patience(stage history.Stage) time.Duration {
	if stage == history.Final || stage == history.Warmup && r.Choices.Simulated {
		return max(r.Plan.Timeout, clients.LeastFinalTimeout)
	}
	return r.Plan.Timeout
}

// Now sends an operation that is due now.
func (s *Sender) Now(ctx context.Context, stage history.Stage, req history.Request) history.Op {
	ctx, cancel := context.WithTimeout(ctx, s.run.Patience(stage))
	defer cancel()
	s.Do(ctx, stage, s.run.Rec.Now(), &req)
	return s.Last
}

// Do carries out one operation: exactly one attempt. After an Unknown outcome the process may still be waiting
// somewhere for its effect, so its number is retired and the sender goes on as a new process.
func (s *Sender) Do(ctx context.Context, stage history.Stage, due time.Duration, req *history.Request) {
	s.Invoke(stage, due, req)
	var result history.Result
	s.run.send(ctx, s.Client, req, &result)
	s.Complete(req, &result)
}

// Invoke records the call of an operation that the caller sends itself.
func (s *Sender) Invoke(stage history.Stage, due time.Duration, req *history.Request) {
	if s.run.Values != nil {
		for step := range model.Requests(req) {
			s.run.Values.Expect(step.Value)
		}
	}
	s.log.Invoke(s.process, s.Node, stage, due, *req)
}

// Complete records the result of the operation that the sender has invoked.
func (s *Sender) Complete(req *history.Request, result *history.Result) {
	if history.NoConnection(result.Error) && s.run.Lease.Shortage() != "" {
		result.Error = unsentForShortage
	}
	s.Last = s.log.Complete(*result)
	s.run.NoteWrites(req)
	s.run.NoteAnswer(&s.Last)
	if s.run.Cluster.StaleReads && s.run.Plan.Observe {
		s.run.Written.Newest.add(&s.Last)
	}
	if req.Kind == history.Get && s.Last.Result.Outcome == history.OK && !s.run.ReadsWork.Load() {
		s.run.ReadsWork.Store(true)
	}
	acknowledged := req.Kind == history.Put && s.Last.Result.Outcome == history.OK
	if s.run.Stormy && (acknowledged || req.Kind == history.Put && result.Ambiguous()) {
		s.run.Acknowledged.Add(1)
	}
	if c := s.run.Cluster; acknowledged && c.Serving != nil && slices.Contains(c.Nodes, s.Last.Answerer()) {
		s.run.Reigns.seeWrite(&s.Last)
	}
	if s.Last.Result.Outcome == history.Unknown {
		s.Renew()
	}
}

// Renew has the sender go on as a new process.
func (s *Sender) Renew() { s.process = s.run.Rec.Process() }
