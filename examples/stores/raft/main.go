// Command raft is a small replicated key-value store on go.etcd.io/raft, with bugs that can be switched on. docs/STORES.md tests it.
//
//	raft ID CLIENT-ADDRESS RAFT-ADDRESS DATA-FOLDER 1=ADDRESS,2=ADDRESS,…
//
// GET /KEY and PUT /KEY work at every member. PUT compares first if there is a header If-Value. GET /.leader succeeds at the leader.
// The variable BUG switches on a bug:
//
//	stale-read       a member answers reads from its own state, without asking the leader
//	early-ack        a write is acknowledged before a majority has it
//	forget           a member saves nothing, so it has forgotten its log and its vote after a restart
//	no-folder-sync   a member renames a synced copy over its log and doesn't sync the folder, so a power loss can bring back the old log
//	same-name        a race of a few nanoseconds gives two writes one name, so a client gets the answer to another one's write
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"
)

// answerTimeout is how long a member tries to answer a client.
const answerTimeout = 2 * time.Second

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) != 5 {
		return errors.New("expected ID CLIENT-ADDRESS RAFT-ADDRESS DATA-FOLDER PEERS")
	}
	id, err := strconv.ParseUint(args[0], 10, 64)
	if err != nil {
		return fmt.Errorf("ID: %w", err)
	}
	peers := map[uint64]string{}
	for peer := range strings.SplitSeq(args[4], ",") {
		number, address, _ := strings.Cut(peer, "=")
		n, err := strconv.ParseUint(number, 10, 64)
		if err != nil {
			return fmt.Errorf("PEERS: %w", err)
		}
		peers[n] = address
	}
	listener, err := net.Listen("tcp", args[2])
	if err != nil {
		return err
	}
	s, err := open(id, args[3], peers, os.Getenv("BUG"))
	if err != nil {
		return err
	}
	go s.receive(listener)
	go s.run()
	return http.ListenAndServe(args[1], s)
}

// ServeHTTP answers clients. 200 = done; 404 = no such key; 412 = another value; 503 = not done, and never will be; 504 = not known.
func (s *store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), answerTimeout)
	defer cancel()
	if r.URL.Path == "/.leader" {
		if !s.leads() {
			w.WriteHeader(http.StatusNotFound)
		}
		return
	}
	if r.Method == http.MethodGet {
		value, found, err := s.get(ctx, r.URL.Path)
		switch {
		case err != nil:
			http.Error(w, err.Error(), http.StatusGatewayTimeout)
		case !found:
			w.WriteHeader(http.StatusNotFound)
		default:
			_, _ = io.WriteString(w, value)
		}
		return
	}
	value, err := io.ReadAll(r.Body)
	if err != nil {
		return // the client is gone
	}
	write := command{Key: r.URL.Path, Value: string(value)}
	if expected := r.Header.Values("If-Value"); len(expected) > 0 {
		write.Expect = &expected[0]
	}
	done, err := s.put(ctx, write)
	switch {
	case errors.Is(err, errNotSent):
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	case err != nil:
		http.Error(w, err.Error(), http.StatusGatewayTimeout)
	case !done:
		w.WriteHeader(http.StatusPreconditionFailed)
	}
}
