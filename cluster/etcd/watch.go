package etcd

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// watch opens a watch, over the clients' link, on a stream of its own or on the one that it shares. It never resumes: when
// the stream breaks, the watch ends with an error. Every response is passed on unchanged.
func (s *system) watch(ctx context.Context, w history.Watch, each func(history.WatchResponse)) error {
	n, ok := s.nodes[w.Node]
	if !ok {
		return fmt.Errorf("watch on %s: no such member", w.Node)
	}
	endpoint, expect := n.endpoint, s.expect(w.Node)
	if f := s.fronts[w.Node]; f != nil && w.Purpose == "load" { // the others show what the member itself does
		endpoint, expect = f.endpoint, s.expectProxied(w.Node)
	}
	connect := func() (*client, error) { return s.dials.open(addressOf(endpoint), expect) }
	if w.Stream != 0 {
		return ended(w, s.shared.watch(ctx, w, connect, each))
	}
	c, err := connect()
	if err != nil {
		return err
	}
	defer c.Close()
	if ctx, ok = c.as(ctx, w.User); !ok {
		return fmt.Errorf("watch on %s: the cluster has no users", w.Node)
	}
	return c.watch(ctx, w, each)
}

// ended adds the member's name to an error that ended a watch. Callers recognize compactions, which stay as they are.
func ended(w history.Watch, err error) error {
	if _, compacted := errors.AsType[*cluster.Compacted](err); err == nil || compacted {
		return err
	}
	return fmt.Errorf("watch on %s: %w", w.Node, err)
}

func (c *client) watch(ctx context.Context, w history.Watch, each func(history.WatchResponse)) error {
	ctx, end := context.WithCancel(ctx)
	var asking sync.WaitGroup
	defer asking.Wait()
	defer end()
	if w.NeedsLeader {
		ctx = metadata.AppendToOutgoingContext(ctx, rpctypes.MetadataRequireLeaderKey, rpctypes.MetadataHasLeader)
	}
	stream, err := pb.NewWatchClient(c.conn).Watch(ctx, grpc.WaitForReady(true))
	if err == nil {
		err = stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: watchRequest(w)}})
	}
	for err == nil {
		var response *pb.WatchResponse
		if response, err = stream.Recv(); err != nil {
			break
		}
		if err = c.expect.check(headerOf(response.GetHeader())); err == nil {
			err = deliver(response, each)
		}
		if err == nil && response.GetCreated() && w.Progress {
			asking.Go(func() { askForBookmarks(ctx, stream, c.expect.proxied) })
		}
	}
	if ctx.Err() != nil {
		return nil
	}
	c.who(ctx).ended(err)
	return ended(w, err)
}

// bookmarkEvery is the time between requests for bookmarks. The store sends its own bookmarks only while nothing else
// happens. Requested ones come between events, and must not overtake them.
const bookmarkEvery = 50 * time.Millisecond

// askForBookmarks requests bookmarks until ctx ends or the stream breaks, which its reader notices. It must start after
// the watch was created. An earlier request may be answered first, and then the bookmark refers only to older watches. A proxy is
// asked once: etcd's gRPC proxy doesn't pass on such requests, and logs each.
func askForBookmarks(ctx context.Context, stream pb.Watch_WatchClient, once bool) {
	ticker := time.NewTicker(bookmarkEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			err := stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_ProgressRequest{ProgressRequest: &pb.WatchProgressRequest{}}})
			if err != nil || once {
				return
			}
		case <-ctx.Done():
			return
		}
	}
}

func watchRequest(w history.Watch) *pb.WatchCreateRequest {
	key, end := span(w.Key, w.End)
	create := &pb.WatchCreateRequest{Key: key, RangeEnd: end, StartRevision: w.Start, PrevKv: w.PrevKV,
		ProgressNotify: w.Progress, Fragment: w.Fragment}
	if w.NoPut {
		create.Filters = append(create.Filters, pb.WatchCreateRequest_NOPUT)
	}
	if w.NoDelete {
		create.Filters = append(create.Filters, pb.WatchCreateRequest_NODELETE)
	}
	return create
}

// deliver passes on a response. A response that cancels the watch is returned as an error.
func deliver(r *pb.WatchResponse, each func(history.WatchResponse)) error {
	if r.GetCompactRevision() != 0 {
		return &cluster.Compacted{Revision: r.GetCompactRevision()}
	}
	if r.GetCanceled() {
		return fmt.Errorf("cancelled by the store: %s", r.GetCancelReason())
	}
	response := history.WatchResponse{Header: headerOf(r.GetHeader()), Created: r.GetCreated(), Fragment: r.GetFragment()}
	for _, e := range r.GetEvents() {
		event := history.Event{Delete: e.GetType() == 1, KV: kvOf(e.GetKv())}
		if e.GetPrevKv() != nil {
			event.Prev = new(kvOf(e.GetPrevKv()))
		}
		response.Events = append(response.Events, event)
	}
	response.Progress = !response.Created && !response.Fragment && len(response.Events) == 0
	each(response)
	return nil
}
