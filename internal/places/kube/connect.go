package kube

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"

	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/streaming/pkg/httpstream"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/places/hosts"
)

// Dial starts an agent in a pod, by its place. Messages of the shell there go to the file log.
func (p *Pods) Dial(ctx context.Context, i int, log string) (*hosts.Host, error) {
	to := cluster.Host{Address: p.all[i].name, Members: p.all[i].address, Folder: folder}
	h, err := hosts.Join(ctx, to, func(script string) (*hosts.Shell, error) { return p.shell(to.Address, script, log) })
	if err != nil {
		return nil, err
	}
	if err := h.Forward(ctx, func(ctx context.Context, port string) (string, error) { return p.forward(ctx, to.Address, port) }); err != nil {
		return nil, errors.Join(err, h.Close())
	}
	return h, nil
}

// to is the address of a connection to a pod.
func (p *Pods) to(pod, action string, query url.Values) *url.URL {
	u := p.server.JoinPath("api", "v1", "namespaces", p.Namespace, "pods", pod, action)
	u.RawQuery = query.Encode()
	return u
}

// older reports whether a server or a proxy before it doesn't speak WebSocket. SPDY came before that.
func older(err error) bool {
	return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
}

// shell runs a script in a pod.
func (p *Pods) shell(pod, script, log string) (*hosts.Shell, error) {
	at := p.to(pod, "exec", url.Values{"container": {container}, "command": {"sh", "-c", script}, "stdin": {"true"}, "stdout": {"true"}, "stderr": {"true"}})
	newer, err := remotecommand.NewWebSocketExecutor(p.config, http.MethodGet, at.String())
	if err != nil {
		return nil, err
	}
	spdy, err := remotecommand.NewSPDYExecutor(p.config, http.MethodPost, at)
	if err != nil {
		return nil, err
	}
	run, err := remotecommand.NewFallbackExecutor(newer, spdy, older)
	if err != nil {
		return nil, err
	}
	file, err := os.Create(log)
	if err != nil {
		return nil, err
	}
	in, toPod := io.Pipe()
	fromPod, out := io.Pipe()
	ctx, end := context.WithCancel(context.Background())
	done, messages := make(chan struct{}), &messages{file: file}
	go func() {
		defer close(done)
		defer file.Close()
		err := run.StreamWithContext(ctx, remotecommand.StreamOptions{Stdin: in, Stdout: out, Stderr: messages})
		if err != nil && ctx.Err() == nil {
			fmt.Fprintln(messages, err)
		}
		out.CloseWithError(io.EOF)
		in.CloseWithError(io.ErrClosedPipe)
	}()
	return &hosts.Shell{In: toPod, Out: fromPod, Done: done, Tail: messages.tail, End: func() error {
		end()
		<-done
		return nil
	}, Hint: "the image needs a shell, and programs for the same system and CPU architecture as this machine"}, nil
}

// messages are what a script in a pod writes to stderr.
type messages struct {
	file *os.File
	mu   sync.Mutex
	last []byte
}

// lastBytes is how much of the messages is kept to be shown with an error.
const lastBytes = 4096

func (m *messages) Write(p []byte) (int, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.last = append(m.last, p...)
	m.last = slices.Clone(m.last[max(0, len(m.last)-lastBytes):])
	return m.file.Write(p)
}

func (m *messages) tail(lines int) []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	text := string(bytes.TrimSpace(m.last))
	if text == "" {
		return nil
	}
	all := strings.Split(text, "\n")
	return all[max(0, len(all)-lines):]
}
