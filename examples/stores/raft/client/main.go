// Command client sends Whitewater's requests to the store in the directory above. It supports every optional request that the store has.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster/clients/program"
)

func main() {
	program.Main(program.Client{
		Get: func(ctx context.Context, t program.Target, key string) (program.Result, error) {
			return send(ctx, route(ctx, t), http.MethodGet, key, "", nil)
		},
		Put: func(ctx context.Context, t program.Target, key, value string) (program.Result, error) {
			return send(ctx, route(ctx, t), http.MethodPut, key, value, nil)
		},
		Delete: func(ctx context.Context, t program.Target, key string) (program.Result, error) {
			return send(ctx, route(ctx, t), http.MethodDelete, key, "", nil)
		},
		CAS: func(ctx context.Context, t program.Target, key, expected, value string) (program.Result, error) {
			return send(ctx, route(ctx, t), http.MethodPut, key, value, http.Header{"If-Value": {expected}})
		},
		GetLocal: func(ctx context.Context, t program.Target, key string) (program.Result, error) {
			return send(ctx, t.URL, http.MethodGet, key+"?local", "", nil)
		},
		Watch:  watch,
		Status: status,

		RemoveMember: func(ctx context.Context, t program.Target, m program.Member) error {
			_, err := ask(ctx, t, http.MethodDelete, fmt.Sprint("/.members?id=", m.Number))
			return err
		},
		AddMember: func(ctx context.Context, t program.Target, m program.Member) error {
			path := fmt.Sprint("/.members?id=", m.Number)
			if m.Learner {
				path += "&learner"
			}
			_, err := ask(ctx, t, http.MethodPut, path)
			return err
		},
		TransferLeadership: func(ctx context.Context, t program.Target, to program.Member) error {
			_, err := ask(ctx, t, http.MethodPut, fmt.Sprint("/.leader?id=", to.Number))
			return err
		},
		Maintenance: map[string]func(context.Context, program.Target) (string, error){
			"snapshot": func(ctx context.Context, t program.Target) (string, error) {
				return ask(ctx, t, http.MethodPut, "/.snapshot")
			},
		},
	})
}

var client = new(http.Client)

// route returns the URL of the member that gets an operation: at the level "leader" the leader, if one is known, and otherwise the target.
func route(ctx context.Context, t program.Target) string {
	if t.Level == "leader" {
		if s, err := status(ctx, t); err == nil && s.Leader != "" {
			return "http://" + t.Members[s.Leader]
		}
	}
	return t.URL
}

// send sends an operation. Only the status 503 says that it will never take effect.
func send(ctx context.Context, member, method, key, value string, header http.Header) (r program.Result, err error) {
	request, err := http.NewRequestWithContext(ctx, method, member+"/"+key, strings.NewReader(value))
	if err != nil {
		return r, program.Failed(err)
	}
	if header != nil {
		request.Header = header
	}
	response, err := client.Do(request)
	if err != nil {
		return r, errors.Unwrap(err) // without the URL, so that reports can count equal errors
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	r.Revision, _ = strconv.ParseInt(response.Header.Get("Revision"), 10, 64)
	r.Modified, _ = strconv.ParseInt(response.Header.Get("Modified"), 10, 64)
	switch done := response.StatusCode == http.StatusOK; {
	case err != nil:
		return r, err
	case response.StatusCode == http.StatusServiceUnavailable:
		return r, program.Failed(errors.New(strings.TrimSpace(string(body))))
	case done, response.StatusCode == http.StatusNotFound, response.StatusCode == http.StatusPreconditionFailed:
		r.Value, r.Found, r.Swapped = string(body), done || r.Modified > 0, done
		return r, nil
	}
	return r, errors.New(strings.TrimSpace(string(body)))
}

// ask sends a request of an operator, and returns the answer.
func ask(ctx context.Context, t program.Target, method, path string) (string, error) {
	code, answer, err := program.HTTP(ctx, method, t.URL+path, "")
	if err == nil && code != http.StatusOK {
		err = errors.New(strings.TrimSpace(answer))
	}
	return answer, err
}

func status(ctx context.Context, t program.Target) (program.Status, error) {
	var said struct {
		Leader, Term, Applied uint64
		Revision              int64
		Hash                  string
		Members               []uint64
	}
	answer, err := ask(ctx, t, http.MethodGet, "/.status")
	if err == nil {
		err = json.Unmarshal([]byte(answer), &said)
	}
	s := program.Status{Term: said.Term, Applied: said.Applied, Revision: said.Revision, Hash: said.Hash}
	if said.Leader != 0 {
		s.Leader = fmt.Sprint("n", said.Leader)
	}
	for _, number := range said.Members {
		s.Members = append(s.Members, fmt.Sprint("n", number))
	}
	return s, err
}

func watch(ctx context.Context, t program.Target, prefix string, from int64, deliver func(program.Event)) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, fmt.Sprintf("%s/.watch?from=%d&prefix=%s", t.URL, from, url.QueryEscape(prefix)), nil)
	if err != nil {
		return err
	}
	response, err := client.Do(request)
	if err != nil {
		return errors.Unwrap(err)
	}
	defer response.Body.Close()
	for lines := json.NewDecoder(response.Body); ; {
		var e program.Event
		if err := lines.Decode(&e); err != nil {
			return err
		}
		deliver(e)
	}
}
