// Command client is the client program for ZooKeeper. It uses no library, because those reconnect to other members and retry.
package main

import (
	"context"
	"errors"
	"io"
	"net"
	"net/url"
	"strings"
	"sync"

	"github.com/whitewater-kv/whitewater/cluster/clients/program"
)

func main() {
	program.Main(program.Client{Get: get, GetLocal: getLocal, Put: put, CAS: cas, Status: status})
}

func get(ctx context.Context, t program.Target, key string) (program.Result, error) {
	if t.Level == "sequential" {
		return getLocal(ctx, t, key)
	}
	node, err := sharedClient(t).readLatest(ctx, pathOf(key))
	return program.Result{Found: node.exists, Value: node.data}, err
}

func getLocal(ctx context.Context, t program.Target, key string) (program.Result, error) {
	node, err := sharedClient(t).getData(ctx, pathOf(key))
	return program.Result{Found: node.exists, Value: node.data}, err
}

// put takes effect at most once, because each further request follows a definite refusal.
func put(ctx context.Context, t program.Target, key, value string) (program.Result, error) {
	c := sharedClient(t)
	path := pathOf(key)
	err := c.setData(ctx, path, value, anyVersion)
	if errors.Is(err, errNoNode) {
		err = c.create(ctx, path, value)
	}
	if errors.Is(err, errNodeExists) { // another client was faster
		err = c.setData(ctx, path, value, anyVersion)
	}
	return program.Result{}, err
}

// cas compares the value itself, and writes on condition that the version is still the same. The client has no delete, which would let a
// version come back.
func cas(ctx context.Context, t program.Target, key, expected, value string) (program.Result, error) {
	c := sharedClient(t)
	node, err := c.readLatest(ctx, pathOf(key))
	if err != nil {
		return program.Result{}, program.Failed(err)
	}
	if !node.exists || node.data != expected {
		return program.Result{Swapped: false}, nil
	}
	err = c.setData(ctx, pathOf(key), value, node.version)
	if errors.Is(err, errBadVersion) { // this says nothing about the value, which may still match
		return program.Result{Aborted: true}, nil
	}
	return program.Result{Swapped: err == nil}, err
}

var shared struct {
	sync.Mutex
	client *client
}

// sharedClient returns the process's only client. The first operation starts it, and it runs until the process exits.
func sharedClient(t program.Target) *client {
	shared.Lock()
	defer shared.Unlock()
	if shared.client == nil {
		shared.client = newClient()
		go shared.client.run(context.Background(), func(ctx context.Context) (net.Conn, error) {
			return dial(ctx, t.Endpoint)
		})
	}
	return shared.client
}

// readLatest is a linearizable read. Even a write that fails goes through the log, and a member only answers it when it has applied all
// earlier ones.
func (c *client) readLatest(ctx context.Context, path string) (znode, error) {
	const impossibleVersion = -2
	if err := c.setData(ctx, "/", "", impossibleVersion); err != nil && !errors.Is(err, errBadVersion) {
		return znode{}, err
	}
	return c.getData(ctx, path)
}

// pathOf puts each key directly below the root.
func pathOf(key string) string { return "/key-" + url.PathEscape(key) }

// status uses the four-letter command srvr, which needs no session.
func status(ctx context.Context, t program.Target) (program.Status, error) {
	conn, err := dial(ctx, t.Endpoint)
	if err != nil {
		return program.Status{}, err
	}
	defer conn.Close()
	if _, err := io.WriteString(conn, "srvr"); err != nil {
		return program.Status{}, err
	}
	report, err := io.ReadAll(conn)
	switch {
	case err != nil:
		return program.Status{}, err
	case strings.Contains(string(report), "Mode: leader"):
		return program.Status{Leader: t.Node}, nil
	case len(report) == 0:
		return program.Status{}, io.ErrUnexpectedEOF
	}
	return program.Status{}, nil
}

// dial returns a connection with the context's deadline.
func dial(ctx context.Context, endpoint string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", endpoint)
	if err != nil {
		return nil, err
	}
	deadline, _ := ctx.Deadline()
	return conn, conn.SetDeadline(deadline)
}
