package rpc

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/program"
)

// Caller sends the requests of a program. One that begins with the name of a stream, such as "s1 Watch.Watch …", stays
// open: further messages follow in the same way, "s1 read" takes what has arrived, and "s1 close" ends it.
type Caller struct {
	Methods Methods
	Memory  Memory
	// Conn returns the connection to a member for streams, or the one for other requests.
	Conn func(node history.NodeID, streams bool) (*grpc.ClientConn, error)
	// Render returns the answer for the messages that a call has received since it was last asked, some time ago.
	Render func(c Call, messages []proto.Message, since time.Duration) program.Answer

	streams map[string]*stream // by member and name: "n1.s1"
}

// The requests that only streams have.
const read, end = "read", "close"

// Quiet is how long a stream must be silent to have said everything.
const Quiet = 250 * time.Millisecond

// Waits is the reason of a request that wasn't answered in time.
const Waits = "it waits"

// Parse returns a request's call. It has no method if the request only reads or closes a stream.
func (c *Caller) Parse(request string) (name string, call Call, err error) {
	if word, rest, _ := strings.Cut(request, " "); program.StreamName.MatchString(word) {
		name, request = word, strings.TrimSpace(rest)
		if request == read || request == end {
			return name, Call{}, nil
		}
	}
	call, err = c.Methods.Parse(c.Memory.Fill(request))
	return name, call, err
}

// Ask sends a request, and waits for its answer for some time. A stream keeps the values of its first context.
func (c *Caller) Ask(ctx context.Context, node history.NodeID, request string, patience time.Duration) program.Answer {
	name, call, err := c.Parse(request)
	if err != nil { // a reference doesn't fit its field
		return program.Refusal("not sent")
	}
	if name == "" && !call.Method.IsStreamingServer() && !call.Method.IsStreamingClient() {
		return c.invoke(ctx, node, call, patience)
	}
	key, answer := fmt.Sprint(node, ".", name), program.Answer(nil)
	if s := c.streams[key]; s != nil && call.Method != nil && !s.accepts(call) {
		answer = c.close(ctx, key).Below("before")
	}
	if c.streams[key] == nil {
		if call.Method == nil {
			return program.Refusal("not open")
		}
		if err := c.open(ctx, key, node, call); err != nil {
			return append(answer, Refusal(err)...)
		}
	}
	if call.Method != nil {
		c.streams[key].send(call.Request, name == "")
	}
	if name == "" || strings.HasSuffix(request, " "+end) && call.Method == nil {
		return append(answer, c.close(ctx, key)...)
	}
	return append(answer, c.take(ctx, key)...)
}

func (c *Caller) invoke(ctx context.Context, node history.NodeID, call Call, patience time.Duration) program.Answer {
	conn, err := c.Conn(node, false)
	if err != nil {
		return Refusal(err)
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	response, err := call.Send(ctx, conn, grpc.WaitForReady(true))
	if deadline, _ := ctx.Deadline(); err != nil && time.Until(deadline) < patience/50 { // the member may notice that first
		return program.Refusal(Waits)
	}
	if err != nil {
		return Refusal(err)
	}
	c.Memory.Note(response.ProtoReflect())
	return c.Render(call, []proto.Message{response}, 0)
}

// Refusal returns the answer for an error.
func Refusal(err error) program.Answer {
	s := status.Convert(err)
	if s.Code() == codes.DeadlineExceeded {
		return program.Refusal(Waits)
	}
	return program.Refusal(s.Code().String() + ": " + s.Message())
}

// stream is a call that stays open.
type stream struct {
	Call
	grpc     grpc.ClientStream
	cancel   context.CancelFunc
	received chan proto.Message // closed after the last one
	err      error              // why it has ended
	taken    time.Time
}

// mostUnread limits the messages that a stream holds, and those of one answer.
const mostUnread = 1000

func (c *Caller) open(ctx context.Context, key string, node history.NodeID, call Call) error {
	conn, err := c.Conn(node, true)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	s := &stream{Call: call, cancel: cancel, received: make(chan proto.Message, mostUnread), taken: time.Now()}
	giveUp := time.AfterFunc(4*Quiet, cancel) // a member may limit the number of streams
	s.grpc, err = call.open(ctx, conn, grpc.WaitForReady(true))
	inTime := giveUp.Stop()
	if err != nil || !inTime {
		cancel()
		return status.Error(codes.DeadlineExceeded, Waits)
	}
	if c.streams == nil {
		c.streams = map[string]*stream{}
	}
	c.streams[key] = s
	go s.receive() // close waits for it
	return nil
}

// accepts reports whether a call's request can be sent on the stream as a further message.
func (s *stream) accepts(call Call) bool {
	return s.Method == call.Method && s.Method.IsStreamingClient()
}

func (s *stream) send(request proto.Message, last bool) {
	_ = s.grpc.SendMsg(request) // receiving returns the reason
	if last && !s.Method.IsStreamingServer() {
		_ = s.grpc.CloseSend()
	}
}

func (s *stream) receive() {
	defer close(s.received)
	for {
		message := s.Answer()
		s.err = s.grpc.RecvMsg(message)
		if s.err != nil {
			return
		}
		s.received <- message
	}
}

// drain returns the messages that arrive until the stream is quiet, and whether it has ended.
func (s *stream) drain(ctx context.Context) (messages []proto.Message, ended bool) {
	const longest = 20 * Quiet // it may never be quiet
	for began := time.Now(); len(messages) < mostUnread && time.Since(began) < longest; {
		select {
		case message, open := <-s.received:
			if !open {
				return messages, true
			}
			messages = append(messages, message)
		case <-time.After(Quiet):
			return messages, false
		case <-ctx.Done():
			return messages, false
		}
	}
	return messages, false
}

// take returns what a stream has said, once it is quiet. It forgets a stream that has ended.
func (c *Caller) take(ctx context.Context, key string) program.Answer {
	s := c.streams[key]
	messages, ended := s.drain(ctx)
	answer := c.Render(s.Call, messages, time.Since(s.taken))
	s.taken = time.Now()
	if !ended {
		return answer
	}
	c.drop(key)
	if errors.Is(s.err, io.EOF) {
		return append(answer, program.Field{Path: "ended", Value: "true"})
	}
	return append(Refusal(s.err), answer...)
}

// close takes what a stream has still to say, and ends it. The member then gets the time to clean up.
func (c *Caller) close(ctx context.Context, key string) program.Answer {
	answer := c.take(ctx, key)
	if c.drop(key) {
		_ = sleep.For(ctx, Quiet/2)
	}
	return answer
}

func (c *Caller) drop(key string) (wasOpen bool) {
	s := c.streams[key]
	if s == nil {
		return false
	}
	s.cancel()
	for range s.received {
	}
	delete(c.streams, key)
	return true
}

// Streaming reports whether any stream is open.
func (c *Caller) Streaming() bool { return len(c.streams) > 0 }

// CloseStreams ends those of a member, or of all, and returns what they had still to say.
func (c *Caller) CloseStreams(ctx context.Context, node history.NodeID) (answer program.Answer) {
	for _, key := range slices.Sorted(maps.Keys(c.streams)) {
		if node == program.All || strings.HasPrefix(key, string(node)+".") {
			answer = append(answer, c.close(ctx, key).Below(key)...)
		}
	}
	return answer
}

// Close ends all streams at once.
func (c *Caller) Close() {
	for _, key := range slices.Sorted(maps.Keys(c.streams)) {
		c.drop(key)
	}
}
