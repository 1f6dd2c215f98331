package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// answerTimeout is how long a member tries to answer a client.
const answerTimeout = 2 * time.Second

// ServeHTTP answers clients at every member. 200 = done; 404 = no such key; 412 = another value; 503 = not done, and never will be;
// 504 = not known. The header Revision has the store's revision, and Modified that of the key's last change.
//
//	GET /KEY[?local]                 a local read doesn't ask the leader
//	PUT /KEY                         compares first if there is a header If-Value
//	DELETE /KEY
//	POST /KEY                        appends to a list; sessions.go says how to retry any of these writes
//	GET /.watch?from=N&prefix=TEXT   changes, a line each
//	GET /.status
//	GET /.leader                     succeeds at the leader
//	PUT /.leader?id=N                transfers leadership
//	PUT /.members?id=N[&learner]     only at the leader, as is DELETE
//	PUT /.snapshot
func (s *store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/.watch" {
		s.serveWatch(w, r)
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), answerTimeout)
	defer cancel()
	serve := s.serveKey
	if strings.HasPrefix(r.URL.Path, "/.") {
		serve = s.serveOperator
	}
	switch err := serve(ctx, w, r); {
	case errors.Is(err, errNotSent), errors.Is(err, errNotLeader):
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	case err != nil:
		http.Error(w, err.Error(), http.StatusGatewayTimeout)
	}
}

func (s *store) serveKey(ctx context.Context, w http.ResponseWriter, r *http.Request) error {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return err
	}
	c := command{Key: strings.TrimPrefix(r.URL.Path, "/"), Value: string(body), Delete: r.Method == http.MethodDelete}
	if expected := r.Header.Values("If-Value"); len(expected) > 0 {
		c.Expect = &expected[0]
	}
	c.Append, c.Session = r.Method == http.MethodPost, sessionOf(r)
	var res result
	if r.Method == http.MethodGet {
		res, err = s.get(ctx, c.Key, r.URL.Query().Has("local"))
	} else {
		res, err = s.put(ctx, c)
	}
	if err != nil {
		return err
	}
	w.Header().Set("Revision", fmt.Sprint(res.Revision))
	switch {
	case res.Changed:
	case res.Last == nil && c.Expect != nil:
		w.WriteHeader(http.StatusPreconditionFailed)
	case res.Last == nil:
		w.WriteHeader(http.StatusNotFound)
	default:
		if w.Header().Set("Modified", fmt.Sprint(res.Last.Revision)); c.Expect != nil {
			w.WriteHeader(http.StatusPreconditionFailed)
		}
		_, _ = io.WriteString(w, res.Last.Value) // the client may be gone
	}
	return nil
}

func (s *store) serveOperator(ctx context.Context, w http.ResponseWriter, r *http.Request) error {
	id, _ := strconv.ParseUint(r.URL.Query().Get("id"), 10, 64)
	if _, known := s.peers[placeOf(id)]; !known && (r.URL.Path == "/.members" || r.URL.Path == "/.leader" && r.Method == http.MethodPut) {
		http.Error(w, "id must be the ID of a member", http.StatusBadRequest)
		return nil
	}
	switch r.Method + " " + r.URL.Path {
	case "GET /.status":
		return json.NewEncoder(w).Encode(s.status())
	case "GET /.leader":
		if !s.leads() {
			w.WriteHeader(http.StatusNotFound)
		}
	case "PUT /.leader":
		s.node.TransferLeadership(ctx, s.id, id)
	case "PUT /.members":
		return s.addMember(ctx, id, r.URL.Query().Has("learner"))
	case "DELETE /.members":
		return s.removeMember(ctx, id)
	case "PUT /.snapshot":
		index := make(chan uint64, 1)
		select {
		case s.snapshots <- index:
			fmt.Fprintf(w, "the log is compacted up to entry %d", <-index)
		case <-ctx.Done():
			return ctx.Err()
		}
	default:
		w.WriteHeader(http.StatusNotFound)
	}
	return nil
}

func (s *store) serveWatch(w http.ResponseWriter, r *http.Request) {
	from, _ := strconv.Atoi(r.URL.Query().Get("from"))
	prefix, lines := r.URL.Query().Get("prefix"), json.NewEncoder(w)
	for sent := max(from-1, 0); ; {
		var news []change
		if s.await(r.Context(), func() bool {
			news = s.data.changes[min(sent, len(s.data.changes)):]
			return len(news) > 0
		}) != nil {
			return
		}
		for _, c := range news {
			if strings.HasPrefix(c.Key, prefix) && lines.Encode(c) != nil {
				return
			}
		}
		if sent += len(news); http.NewResponseController(w).Flush() != nil {
			return
		}
	}
}
