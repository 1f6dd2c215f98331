package program

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"
)

// Main serves Whitewater on standard input and output until the input ends. After an error, it exits with code 1.
func Main(c Client) {
	if err := Serve(os.Stdin, os.Stdout, c); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// Serve says what the client supports, and answers requests until the input ends. It then cancels the open ones, and waits for them.
func Serve(in io.Reader, out io.Writer, c Client) error {
	if c.Get == nil || c.Put == nil {
		return errors.New("program.Client needs Get and Put")
	}
	if (c.Append == nil) != (c.GetList == nil) {
		return errors.New("program.Client needs both Append and GetList, or neither")
	}
	s := &server{client: c, supports: c.supports(), out: json.NewEncoder(out), watches: map[int]context.CancelFunc{}}
	if err := s.out.Encode(line{"type": "ready", "version": 1, "supports": s.supports, "concurrent": true}); err != nil {
		return err
	}
	lines := json.NewDecoder(in)
	var first struct {
		Target
		Type      string `json:"type"`
		TimeoutMS int64  `json:"timeout_ms"`
	}
	switch err := lines.Decode(&first); {
	case errors.Is(err, io.EOF):
		return nil // Whitewater only wanted to know what the client supports
	case err != nil:
		return fmt.Errorf("read the target: %w", err)
	case first.Type != "target":
		return fmt.Errorf(`expected a line of type "target", got %q`, first.Type)
	}
	s.target = first.Target
	s.target.Timeout = time.Duration(first.TimeoutMS) * time.Millisecond
	return s.serve(lines)
}

// line is a line that the program writes.
type line = map[string]any

type server struct {
	client   Client
	supports []string
	target   Target

	mu      sync.Mutex // one line at a time
	out     *json.Encoder
	watches map[int]context.CancelFunc // that are open, by index
}

func (s *server) serve(lines *json.Decoder) error {
	ctx, stop := context.WithCancel(context.Background())
	var answering sync.WaitGroup
	defer answering.Wait()
	defer stop()
	for {
		var r request
		if err := lines.Decode(&r); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return fmt.Errorf("read a request: %w", err)
		}
		if r.Type == "cancel" {
			s.endWatch(r.Index)
			continue
		}
		ctx, end := s.contextOf(ctx, r)
		answering.Go(func() {
			defer end()
			s.answer(ctx, r)
		})
	}
}

// contextOf returns the context of a request. It ends early enough for the answer to arrive in time. That of a watch has no deadline.
func (s *server) contextOf(ctx context.Context, r request) (context.Context, func()) {
	if r.F == "watch" {
		s.mu.Lock()
		defer s.mu.Unlock()
		ctx, s.watches[r.Index] = context.WithCancel(ctx)
		return ctx, func() { s.endWatch(r.Index) }
	}
	timeout := s.target.Timeout
	if r.TimeoutMS > 0 {
		timeout = time.Duration(r.TimeoutMS) * time.Millisecond
	}
	return context.WithTimeout(ctx, timeout-timeout/20)
}

func (s *server) endWatch(index int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if cancel := s.watches[index]; cancel != nil {
		cancel()
		delete(s.watches, index)
	}
}

func (s *server) answer(ctx context.Context, r request) {
	answer, err := s.do(ctx, r)
	switch {
	case err == nil:
		s.write(r.Index, "ok", answer)
	case errors.As(err, new(failure)):
		s.write(r.Index, "fail", line{"error": err.Error()})
	default:
		s.write(r.Index, "info", line{"error": err.Error()})
	}
}

func (s *server) write(index int, kind string, fields line) {
	if fields == nil {
		fields = line{}
	}
	fields["index"], fields["type"] = index, kind
	s.mu.Lock()
	defer s.mu.Unlock()
	_ = s.out.Encode(fields) // if the output is closed, the input ends too
}
