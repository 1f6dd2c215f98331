package etcd

import (
	"context"
	"net"
	"net/http"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/budget"
)

// getter returns a function that gets a page from an address, over a connection of its own.
func (d *dialler) getter(a address) func(ctx context.Context, page string) (*http.Response, error) {
	send := d.sender(a)
	return func(ctx context.Context, page string) (*http.Response, error) {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://localhost/"+page, nil)
		if err != nil {
			return nil, err
		}
		return send(request)
	}
}

// sender returns a function that sends a request over a connection of its own, whatever the host in its URL.
func (d *dialler) sender(a address) func(*http.Request) (*http.Response, error) {
	transport, scheme := &http.Transport{DisableKeepAlives: true, DisableCompression: true}, "http"
	transport.DialContext = func(ctx context.Context, _, _ string) (net.Conn, error) {
		return budget.Dial(ctx, a.network, a.addr)
	}
	if d.tls != nil {
		transport.TLSClientConfig, scheme = d.secure(a), "https"
		transport.TLSClientConfig.NextProtos = nil
	}
	return func(request *http.Request) (*http.Response, error) {
		request.URL.Scheme = scheme
		return transport.RoundTrip(request)
	}
}

// probe asks a member whether it is healthy, as Kubernetes and load balancers do. Its errors are like those of gRPC's calls.
func (c *client) probe(ctx context.Context, page string) (string, error) {
	response, err := c.get(ctx, page)
	if err != nil {
		return "", status.Error(codes.Unavailable, err.Error())
	}
	defer response.Body.Close()
	switch response.StatusCode {
	case http.StatusOK:
		return history.Healthy, nil
	case http.StatusServiceUnavailable:
		return history.Unhealthy, nil
	}
	return "", status.Error(codes.Unimplemented, response.Status) // old releases only have the first probe
}
