package kube

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	"k8s.io/client-go/tools/portforward"
	"k8s.io/client-go/transport/spdy"
	"k8s.io/streaming/pkg/httpstream"
)

// forward opens a port on this machine that leads to one of a pod, until the run ends. If the connection through the API server breaks,
// it is made again.
func (p *Pods) forward(ctx context.Context, pod, port string) (string, error) {
	dialer, err := p.dialer(pod)
	if err != nil {
		return "", err
	}
	local, over, err := p.open(ctx, dialer, "0", port)
	if err != nil {
		return "", fmt.Errorf("forward a port to pod %s: %w", pod, err)
	}
	p.forwarding.Go(func() {
		for {
			<-over
			select {
			case <-p.ended:
				return
			case <-time.After(askEvery):
			}
			if _, again, err := p.open(context.Background(), dialer, local, port); err == nil {
				over = again
			}
		}
	})
	return "127.0.0.1:" + local, nil
}

// open forwards a port once, and returns the port here. over is closed when the connection has ended.
func (p *Pods) open(ctx context.Context, dialer httpstream.Dialer, local, port string) (at string, over <-chan struct{}, err error) {
	ready, ended := make(chan struct{}), make(chan struct{})
	f, err := portforward.NewOnAddressesForStreaming(dialer, []string{"127.0.0.1"}, []string{local + ":" + port}, p.ended, ready, io.Discard, io.Discard)
	if err != nil {
		return "", nil, err
	}
	var failed error // valid once ended is closed
	p.forwarding.Go(func() {
		defer close(ended)
		failed = f.ForwardPorts()
	})
	select {
	case <-ready:
	case <-ended:
		return "", nil, failed
	case <-ctx.Done():
		return "", nil, ctx.Err()
	}
	ports, err := f.GetPorts()
	if err != nil {
		return "", nil, err
	}
	return fmt.Sprint(ports[0].Local), ended, nil
}

func (p *Pods) dialer(pod string) (httpstream.Dialer, error) {
	at := p.to(pod, "portforward", nil)
	newer, err := portforward.NewSPDYOverWebsocketDialerForStreaming(at, p.config)
	if err != nil {
		return nil, err
	}
	transport, upgrader, err := spdy.RoundTripperFor(p.config)
	if err != nil {
		return nil, err
	}
	return portforward.NewFallbackDialerForStreaming(newer, spdy.NewDialerForStreaming(upgrader, &http.Client{Transport: transport}, http.MethodPost, at), older), nil
}
