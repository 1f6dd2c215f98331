// Command client sends Whitewater's operations to the store in the folder above. Simulations need a client in Go.
package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/history"
)

func main() {
	supports := []history.Kind{history.Get, history.Put, history.CAS}
	err := clients.Serve(os.Stdin, os.Stdout, supports, false, func(t clients.Target) (cluster.Client, error) {
		return client{t.URL, new(http.Client)}, nil
	})
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// client is a client of one member.
type client struct {
	url  string
	http *http.Client
}

// Do sends one request. The zero outcome is Unknown, which is right for every error after which the request may take effect.
func (c client) Do(ctx context.Context, r history.Request) history.Result {
	status, body, err := c.send(ctx, r)
	switch {
	case err != nil:
		return history.Result{Error: err.Error()}
	case status == http.StatusServiceUnavailable:
		return history.Result{Outcome: history.Fail, Error: strings.TrimSpace(body)}
	case status == http.StatusOK && r.Kind == history.Get:
		return history.Result{Outcome: history.OK, KVs: []history.KV{{Key: r.Key, Value: body}}}
	case status == http.StatusOK, status == http.StatusNotFound, status == http.StatusPreconditionFailed:
		return history.Result{Outcome: history.OK, Succeeded: r.Kind == history.CAS && status == http.StatusOK}
	}
	return history.Result{Error: strings.TrimSpace(body)}
}

// Close has nothing to do, because the connections end with the program.
func (c client) Close() error { return nil }

func (c client) send(ctx context.Context, r history.Request) (status int, body string, err error) {
	method := http.MethodPut
	if r.Kind == history.Get {
		method = http.MethodGet
	}
	request, err := http.NewRequestWithContext(ctx, method, c.url+"/"+r.Key, strings.NewReader(r.Value))
	if err != nil {
		return 0, "", err
	}
	if r.Kind == history.CAS {
		request.Header.Set("If-Value", r.Expect)
	}
	response, err := c.http.Do(request)
	if err != nil {
		return 0, "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	return response.StatusCode, string(text), err
}
