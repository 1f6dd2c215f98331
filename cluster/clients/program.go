package clients

import (
	"bufio"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/budget"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
)

// version is the version of the protocol.
const version = 1

// Program is a client program and how to start it.
type Program struct {
	Name string // as the scenario calls it
	Path string
	Args []string
	Env  []string // in addition to the environment
	// Level is how the load uses the store, and Best how everything else does, for stores that can be used in several ways. The
	// program is told; "" = there is only one way.
	Level, Best string
	// Supports is what the program offered when it was checked.
	Supports []string
	// Beside has the requests that the store's target file describes, so that the program needn't offer them. Check adds them to Supports.
	Beside []string
	// Concurrent says that a process works on several requests at a time, so that clients can share it. Check sets it.
	Concurrent bool
	// BuiltIn makes clients inside this process, in place of the program's; nil = processes are started.
	BuiltIn *described.Clients
	// Speak returns the client of a test program for the built-in clients, and a function that ends it; nil = they only have plain requests.
	Speak func(context.Context, *cluster.Cluster, *Program) (program.Speaker, func())
	// Redactor removes secrets from what is quoted of the program's output.
	Redactor secrets.Redactor
	// Start starts the program on another machine than the usual one, and returns its input and output; nil = not needed. The command's
	// Name is the folder of its Log.
	Start func(machine.Command) (p machine.Process, in, out net.Conn, err error)

	startCPU    time.Duration // what a process needs without any request
	exitTimeout time.Duration // replaces the constant when a client is closed, for tests of programs that never exit
}

// SeparatesLists reports whether the client has a request of its own to read a list, so that its other reads can't.
func (p *Program) SeparatesLists() bool {
	return p.BuiltIn != nil || slices.Contains(p.Supports, cluster.AskReadList)
}

// NumbersWrites reports whether the program has offered to pass on a client and a sequence number with each write.
func (p *Program) NumbersWrites() bool { return slices.Contains(p.Supports, history.ExactlyOnce) }

// offer is a program's first line: what it supports.
type offer struct {
	Type    string `json:"type"` // "ready"
	Version int    `json:"version"`
	// Supports are the requests that the program can send, as history.Kind.Function names them, possibly "prev" and "exactly-once", and those
	// that aren't operations, such as cluster.AskStatus.
	Supports []string `json:"supports"`
	// Concurrent says that the program starts on each request at once, even if others are still open.
	Concurrent bool `json:"concurrent,omitempty"`
}

// Target is the first line that a program gets: which member to use.
type Target struct {
	Type      string         `json:"type"` // "target"
	Version   int            `json:"version"`
	Node      history.NodeID `json:"node"`
	Endpoint  string         `json:"endpoint"` // "127.0.0.1:41234"
	URL       string         `json:"url"`      // "http://127.0.0.1:41234"
	TimeoutMS int64          `json:"timeout_ms"`
	// Members are the addresses of all members, for clients that must ask the leader; empty = the endpoint is enough.
	Members map[history.NodeID]string `json:"members,omitempty"`
	// Addresses says which member an address in a redirect stands for.
	Addresses map[string]history.NodeID `json:"addresses,omitempty"`
	// Level is how to use the store, if it can be used in several ways.
	Level string            `json:"level,omitempty"`
	TLS   *cluster.TLSFiles `json:"tls,omitempty"`
	// Ports and Settings are those of cluster.Way.
	Ports    map[string]string `json:"ports,omitempty"`
	Settings map[string]string `json:"settings,omitempty"`
	// User and Password log in to an existing cluster.
	User     string `json:"user,omitempty"`
	Password string `json:"password,omitempty"`
}

const (
	readyTimeout = time.Minute      // to start and say what it supports; `go run` compiles first
	exitTimeout  = 20 * time.Second // to exit after the end of the input, which takes an interpreter seconds on a busy machine
	endTimeout   = 2 * time.Second  // to read a question, or to die of SIGKILL
	lineBytes    = 64 << 20         // longest line of a program
	tailLines    = 8                // of what the program wrote to stderr
	logBytes     = 16 << 20         // of that, before its middle is left out; there are many clients
)

// process is a running program with its pipes.
type process struct {
	running
	in, out pipe
	// lines reads from out.
	lines *bufio.Scanner
	offer offer
	// unwritten is the rest of a line for which in had no room. client.writing guards it.
	unwritten []byte
	// ending ends the processes that the program has started, after its own end.
	ending sync.WaitGroup
}

// running is what is needed of a process on any machine.
type running interface {
	Kill(context.Context) error
	Done() <-chan struct{}
	Exit() (levers.Exit, bool)
	Tail(lines int) []string
}

type pipe interface {
	io.ReadWriteCloser
	SetReadDeadline(time.Time) error
	SetWriteDeadline(time.Time) error
}

// start starts the program and reads what it offers. The processes that it starts belong to the family; see procs.Family.
func (p Program) start(ctx context.Context, name, log, family string, own func(kind, what string) error) (c *process, err error) {
	if p.Start != nil {
		c = new(process)
		command := machine.Command{Name: filepath.Dir(log), Path: p.Path, Args: p.Args, Env: p.Env, Log: filepath.Base(log)}
		c.running, c.in, c.out, err = p.Start(command)
	} else {
		c, err = p.startHere(name, log, family, own)
	}
	if err != nil {
		return nil, budget.Process.Observe(err)
	}
	c.lines = bufio.NewScanner(c.out)
	c.lines.Buffer(nil, lineBytes)
	if err := c.greet(ctx, p.Redactor); err != nil {
		c.end(false)
		said := p.Redactor.RedactLines(c.Tail(tailLines))
		return nil, &cluster.EnvironmentError{Doing: "start client " + p.Name, Err: err, Tail: said,
			Hint: "a client program must first write what it supports; docs/CLIENTS.md explains how"}
	}
	return c, nil
}

func (p Program) startHere(name, log, family string, own func(kind, what string) error) (*process, error) {
	branch := family + "." + rand.Text()
	env := slices.Concat(os.Environ(), p.Env, []string{procs.FamilyVariable + "=" + branch})
	proc, in, out, err := procs.StartWithPipes(procs.Command{Name: name, Path: p.Path, Args: p.Args, Env: env,
		Log: log, LogBytes: logBytes, Own: own})
	if err != nil {
		return nil, err
	}
	c := &process{running: proc, in: in, out: out}
	c.ending.Go(func() { // at once, because they may keep the program's output open
		<-proc.Done()
		ctx, cancel := context.WithTimeout(context.Background(), endTimeout)
		defer cancel()
		_ = procs.EndFamily(ctx, branch) // SIGKILL can only come too late
	})
	return c, nil
}

// greet reads the program's first line.
func (c *process) greet(ctx context.Context, redactor secrets.Redactor) error {
	deadline := time.Now().Add(readyTimeout)
	if until, bounded := ctx.Deadline(); bounded && until.Before(deadline) {
		deadline = until
	}
	if err := c.out.SetReadDeadline(deadline); err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { c.out.SetReadDeadline(time.Unix(1, 0)) })()
	if !c.lines.Scan() {
		switch err := c.lines.Err(); {
		case ctx.Err() != nil:
			return ctx.Err()
		case errors.Is(err, os.ErrDeadlineExceeded):
			return fmt.Errorf("it wrote nothing for %v", readyTimeout)
		case err != nil:
			return err
		}
		return errors.New("it exited without writing to stdout")
	}
	line := c.lines.Text()
	if json.Unmarshal([]byte(line), &c.offer) != nil || c.offer.Type != "ready" {
		return fmt.Errorf(`expected {"type":"ready",…}, got %s`, shorten(redactor.Redact(line)))
	}
	if c.offer.Version != version {
		return fmt.Errorf("it uses version %d of the protocol, expected %d", c.offer.Version, version)
	}
	return c.out.SetReadDeadline(time.Time{})
}

// end ends the program's input, and the program if it goes on. It reports whether the program ended by itself.
func (c *process) end(wait bool) (byItself bool) {
	c.in.Close()
	if wait {
		select {
		case <-c.Done():
			byItself = true
		case <-time.After(exitTimeout):
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), endTimeout)
	defer cancel()
	if c.Kill(ctx) == nil { // SIGKILL can only come too late
		c.ending.Wait()
	}
	c.out.Close()
	return byItself
}

// Check starts the program once to learn what it supports, and returns an error if a request that is needed is missing.
func (p *Program) Check(ctx context.Context, needs []history.Kind) error {
	if p.BuiltIn != nil {
		return offer{Supports: p.Supports}.lacks(needs)
	}
	dir, err := os.MkdirTemp("", "whitewater-client-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	c, err := p.start(ctx, "client "+p.Name, filepath.Join(dir, "log"), rand.Text(), nil)
	if err != nil {
		return err
	}
	c.end(true)
	exit, _ := c.Exit()
	p.Supports, p.Concurrent, p.startCPU = slices.Concat(c.offer.Supports, p.Beside), c.offer.Concurrent, exit.CPU
	return c.offer.lacks(needs)
}

// lacks returns an error that names the requests that are needed and not offered.
func (o offer) lacks(needs []history.Kind) error {
	var missing []string
	for _, kind := range needs {
		if !slices.Contains(o.Supports, kind.Function()) {
			missing = append(missing, kind.Function())
		}
	}
	if len(missing) == 0 {
		return nil
	}
	return fmt.Errorf("it doesn't support %s; it supports %s", strings.Join(missing, ", "), strings.Join(o.Supports, ", "))
}

// shorten quotes the beginning of a line.
func shorten(line string) string {
	const most = 120
	if len(line) > most {
		return fmt.Sprintf("%q…", line[:most])
	}
	return fmt.Sprintf("%q", line)
}
