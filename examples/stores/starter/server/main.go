// Command server is a key-value store with one member, which appends each write to a file. It answers GET /KEY, PUT /KEY, and
// PUT /KEY?if=VALUE.
//
//	server ADDRESS DATA-DIRECTORY
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"sync"
)

type store struct {
	mu     sync.Mutex
	values map[string]string
	log    *os.File
}

type write struct{ Key, Value string }

func main() {
	if len(os.Args) != 3 {
		exit(errors.New("expected ADDRESS DATA-DIRECTORY"))
	}
	s := &store{values: map[string]string{}}
	if err := s.load(os.Args[2]); err != nil {
		exit(err)
	}
	exit(http.ListenAndServe(os.Args[1], s))
}

func exit(err error) {
	fmt.Fprintln(os.Stderr, err)
	os.Exit(1)
}

// load reads the log, and drops a last write that is incomplete. It then makes sure that all that it has read is on disk.
func (s *store) load(dir string) (err error) {
	if s.log, err = os.OpenFile(filepath.Join(dir, "log"), os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644); err != nil {
		return err
	}
	writes, end := json.NewDecoder(s.log), int64(0)
	for w := (write{}); ; s.values[w.Key], end = w.Value, writes.InputOffset() {
		if err := writes.Decode(&w); errors.As(err, new(*os.PathError)) {
			return err // the disk has failed, which doesn't mean that the log ends here
		} else if err != nil {
			break
		}
	}
	names, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(s.log.Truncate(end), s.log.Sync(), names.Sync(), names.Close())
}

func (s *store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	value, found := s.values[r.URL.Path]
	switch query := r.URL.Query(); {
	case query.Has("if") && (!found || value != query.Get("if")):
		w.WriteHeader(http.StatusPreconditionFailed)
	case r.Method == http.MethodPut:
		s.put(write{r.URL.Path, string(body)})
	case found:
		fmt.Fprint(w, value)
	default:
		w.WriteHeader(http.StatusNotFound)
	}
}

func (s *store) put(w write) {
	err := json.NewEncoder(s.log).Encode(w)
	if err == nil && os.Getenv("BUG") != "no-sync" {
		err = s.log.Sync()
	}
	if err != nil {
		exit(err) // a store that can't save must not go on
	}
	s.values[w.Key] = w.Value
}
