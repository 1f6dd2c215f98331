package etcd

import (
	"context"
	"errors"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"

	"github.com/whitewater-kv/whitewater/history"
)

// streamKey identifies a stream that watches share.
type streamKey struct {
	node   history.NodeID
	number int
}

// sharedStreams holds the open streams that several watches share. A member sends the events of all of them through one
// queue, as it does for the watches of one etcd client.
type sharedStreams struct {
	mu   sync.Mutex
	open map[streamKey]*sharedStream
}

// watch adds a watch to its stream, which it opens if necessary, and returns when the watch has ended.
func (s *sharedStreams) watch(ctx context.Context, w history.Watch, connect func() (*client, error), each func(history.WatchResponse)) error {
	key := streamKey{w.Node, w.Stream}
	s.mu.Lock()
	t := s.open[key]
	if t == nil {
		if s.open == nil {
			s.open = map[streamKey]*sharedStream{}
		}
		t = &sharedStream{watches: map[int64]*sharedWatch{}, requests: make(chan *pb.WatchRequest, maxRequests)}
		t.ctx, t.end = context.WithCancel(context.Background())
		s.open[key] = t
		go t.run(connect)
	}
	t.users++
	s.mu.Unlock()

	err := t.watch(ctx, w, each)

	s.mu.Lock()
	defer s.mu.Unlock()
	if t.users--; t.users == 0 {
		t.end()
	}
	if t.ctx.Err() != nil && s.open[key] == t {
		delete(s.open, key)
	}
	return err
}

// maxRequests is the number of requests that may wait while a member doesn't accept any.
const maxRequests = 100_000

// sharedStream is one stream with any number of watches.
type sharedStream struct {
	ctx      context.Context // ends with the stream
	end      context.CancelFunc
	users    int // guarded by sharedStreams.mu
	requests chan *pb.WatchRequest

	mu       sync.Mutex
	last     int64
	watches  map[int64]*sharedWatch
	creating []int64 // watches that the member hasn't answered yet, in the order of the requests
	err      error   // why the stream broke
}

type sharedWatch struct {
	each  func(history.WatchResponse)
	ended chan error // takes one
}

func (t *sharedStream) watch(ctx context.Context, w history.Watch, each func(history.WatchResponse)) error {
	mine := &sharedWatch{each: each, ended: make(chan error, 1)}
	id, err := t.create(w, mine)
	if err != nil {
		return err
	}
	select {
	case err := <-mine.ended:
		return err
	case <-ctx.Done():
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.watches, id) // each isn't called from now on
	_ = t.request(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CancelRequest{CancelRequest: &pb.WatchCancelRequest{WatchId: id}}})
	return nil
}

// create requests a watch, and returns its number.
func (t *sharedStream) create(w history.Watch, mine *sharedWatch) (int64, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.err != nil {
		return 0, t.err
	}
	t.last++
	create := watchRequest(w)
	create.WatchId = t.last
	if err := t.request(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}}); err != nil {
		return 0, err
	}
	t.watches[t.last] = mine
	t.creating = append(t.creating, t.last)
	return t.last, nil
}

// request queues a request. It doesn't wait for the member.
func (t *sharedStream) request(r *pb.WatchRequest) error {
	select {
	case t.requests <- r:
		return nil
	default:
		return errors.New("the member doesn't accept watch requests")
	}
}

// run opens the stream, and passes requests and responses on until it breaks or nobody uses it.
func (t *sharedStream) run(connect func() (*client, error)) {
	c, err := connect()
	if err != nil {
		t.fail(err)
		return
	}
	defer c.Close()
	stream, err := pb.NewWatchClient(c.conn).Watch(t.ctx, grpc.WaitForReady(true))
	if err != nil {
		t.fail(err)
		return
	}
	go func() {
		for {
			select {
			case r := <-t.requests:
				if stream.Send(r) != nil {
					return // the reader learns the reason
				}
			case <-t.ctx.Done():
				return
			}
		}
	}()
	for err == nil {
		var response *pb.WatchResponse
		if response, err = stream.Recv(); err == nil {
			err = c.expect.check(headerOf(response.GetHeader()))
		}
		if err == nil {
			t.receive(response)
		}
	}
	c.account.ended(err)
	t.fail(err)
}

// receive passes a response on to its watch.
func (t *sharedStream) receive(response *pb.WatchResponse) {
	t.mu.Lock()
	defer t.mu.Unlock()
	id := response.GetWatchId()
	if response.GetCreated() && len(t.creating) > 0 {
		id, t.creating = t.creating[0], t.creating[1:] // the answer to a refused request has no number
	}
	if w := t.watches[id]; w != nil {
		if err := deliver(response, w.each); err != nil {
			delete(t.watches, id)
			w.ended <- err
		}
	}
}

// fail ends all watches.
func (t *sharedStream) fail(err error) {
	t.end()
	t.mu.Lock()
	defer t.mu.Unlock()
	t.err = err
	for id, w := range t.watches {
		delete(t.watches, id)
		w.ended <- err
	}
}
