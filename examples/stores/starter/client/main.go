// Command client sends Whitewater's requests to the store. The fields of program.Client show what else a client can support.
package main

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/whitewater-kv/whitewater/cluster/clients/program"
)

func main() {
	program.Main(program.Client{
		Get: func(ctx context.Context, t program.Target, key string) (program.Result, error) {
			return send(ctx, http.MethodGet, t.URL+"/"+key, "")
		},
		Put: func(ctx context.Context, t program.Target, key, value string) (program.Result, error) {
			return send(ctx, http.MethodPut, t.URL+"/"+key, value)
		},
		CAS: func(ctx context.Context, t program.Target, key, expected, value string) (program.Result, error) {
			return send(ctx, http.MethodPut, t.URL+"/"+key+"?if="+url.QueryEscape(expected), value)
		},
	})
}

// send sends one request. After an error, a write may still take effect. If the store promises that it won't, return program.Failed(err).
func send(ctx context.Context, method, url, body string) (program.Result, error) {
	status, value, err := program.HTTP(ctx, method, url, body)
	if err == nil && status != http.StatusOK && status != http.StatusNotFound && status != http.StatusPreconditionFailed {
		err = fmt.Errorf("status %d", status)
	}
	return program.Result{Found: status == http.StatusOK, Swapped: status == http.StatusOK, Value: value}, err
}
