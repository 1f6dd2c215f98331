// Command mapserver is a key-value store for comparing HTTP load generators: a map behind package net/http.
//
//	mapserver ADDRESS
//
// It prints the address that it listens on, so the port may be 0. It serves GET, PUT, and DELETE of /kv/KEY.
package main

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: mapserver ADDRESS")
		os.Exit(2)
	}
	fmt.Fprintln(os.Stderr, "mapserver:", serve(os.Args[1]))
	os.Exit(1)
}

// serve only returns after an error.
func serve(address string) error {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	fmt.Fprintln(os.Stdout, listener.Addr())
	return http.Serve(listener, &store{values: map[string][]byte{}})
}

type store struct {
	mu     sync.RWMutex
	values map[string][]byte
}

func (s *store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	key, found := strings.CutPrefix(r.URL.Path, "/kv/")
	switch {
	case !found:
		http.Error(w, "paths begin with /kv/", http.StatusBadRequest)
	case r.Method == http.MethodGet:
		s.get(w, key)
	case r.Method == http.MethodPut:
		s.put(w, key, r.Body)
	case r.Method == http.MethodDelete:
		s.delete(key)
	default:
		w.WriteHeader(http.StatusMethodNotAllowed)
	}
}

func (s *store) get(w http.ResponseWriter, key string) {
	s.mu.RLock()
	value, found := s.values[key]
	s.mu.RUnlock()
	if !found {
		w.WriteHeader(http.StatusNotFound)
		return
	}
	_, _ = w.Write(value) // only the client can notice a failure
}

func (s *store) put(w http.ResponseWriter, key string, body io.Reader) {
	value, err := io.ReadAll(body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.values[key] = value
}

func (s *store) delete(key string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.values, key)
}
