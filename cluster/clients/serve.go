package clients

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// Serve is the other side of the protocol, for client programs in Go. It says what the program supports, opens a client of
// the member that it is told, and sends that client's requests, several at a time, until the input ends. tellsPrev says that answers
// to writes contain what was replaced.
func Serve(in io.Reader, out io.Writer, supports []history.Kind, tellsPrev bool, open func(Target) (cluster.Client, error)) error {
	offer := offer{Type: "ready", Version: version, Concurrent: true}
	for _, kind := range supports {
		offer.Supports = append(offer.Supports, kind.Function())
	}
	if tellsPrev {
		offer.Supports = append(offer.Supports, prevFeature)
	}
	if err := json.NewEncoder(out).Encode(offer); err != nil {
		return err
	}
	lines := bufio.NewScanner(in)
	lines.Buffer(nil, lineBytes)
	if !lines.Scan() {
		return lines.Err() // only asked for what it supports
	}
	var target Target
	if err := json.Unmarshal(lines.Bytes(), &target); err != nil || target.Type != "target" {
		return fmt.Errorf(`expected {"type":"target",…}, got %s`, shorten(lines.Text()))
	}
	client, err := open(target)
	if err != nil {
		return err
	}
	s := &server{client: client, out: out, timeout: time.Duration(target.TimeoutMS) * time.Millisecond}
	return errors.Join(s.serve(lines), client.Close())
}

type server struct {
	client  cluster.Client
	timeout time.Duration
	mu      sync.Mutex // one answer at a time
	out     io.Writer
}

func (s *server) serve(lines *bufio.Scanner) error {
	ctx, stop := context.WithCancel(context.Background())
	var sending sync.WaitGroup
	defer sending.Wait()
	defer stop() // nobody waits for these answers any more
	for lines.Scan() {
		id, r, err := history.DecodeRequest(lines.Bytes())
		if err != nil {
			return fmt.Errorf("%w: %s", err, shorten(lines.Text()))
		}
		sending.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, s.timeout-s.timeout/20) // the answer must still arrive in time
			defer cancel()
			answer := history.AppendAnswer(nil, id, r, s.client.Do(ctx, r))
			s.mu.Lock()
			defer s.mu.Unlock()
			_, _ = s.out.Write(answer) // if nobody reads, the input ends too
		})
	}
	return lines.Err()
}
