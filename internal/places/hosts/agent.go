// Package hosts is a machine that a shell reaches: by SSH, or in a pod of Kubernetes.
//
// The harness copies its own program to each host and starts it there as an agent. Both talk over the agent's input and output. When
// that connection ends, for whatever reason, the agent ends the members and removes their files.
package hosts

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/netip"
	"net/rpc"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/cluster/local"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/machine/dialog"
)

const (
	// variable is the agent's folder, in the environment of a program that runs as an agent.
	variable = "WHITEWATER_AGENT"
	// ready is the agent's first line.
	ready = "whitewater: ready"
	// silence is how long an agent waits for the harness. A host whose cable was cut gets no end of the connection.
	silence = 15 * time.Second
	// endTimeout limits the time for ending the members.
	endTimeout = 10 * time.Second
)

// Agent is the part of the harness on one host: it passes the harness's calls of its exported methods on to a local.Machine.
type Agent struct {
	folder string
	host   *local.Machine
	heard  chan struct{} // gets a value when the harness calls

	mu        sync.Mutex
	processes []machine.Process        // by number
	newest    map[string]int           // the number of the last process of each name
	partners  map[int]*dialog.Partner  // those of the processes that answer questions
	disks     map[string]machine.Disk  // by member
	hurried   map[string]chan struct{} // by member; closed when the power has failed on another host

	stragglers []levers.Straggler // by number
}

// MaybeServe serves as an agent until the harness is gone, if this process was started for that, and reports whether it was.
func MaybeServe() bool {
	folder := os.Getenv(variable)
	if folder == "" {
		return false
	}
	os.Unsetenv(variable)
	folder, err := filepath.Abs(folder)
	if err == nil {
		err = newAgent(folder).serve(os.Stdin, os.Stdout)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "whitewater's agent:", err)
	}
	return true
}

func newAgent(folder string) *Agent {
	m := local.New(folder, slog.New(slog.DiscardHandler))
	m.Temp = folder
	return &Agent{
		folder:   folder,
		host:     m,
		heard:    make(chan struct{}, 1),
		newest:   map[string]int{},
		partners: map[int]*dialog.Partner{},
		disks:    map[string]machine.Disk{},
		hurried:  map[string]chan struct{}{},
	}
}

// serve answers the harness until the connection ends or has been silent for too long. Then it ends and removes everything.
func (a *Agent) serve(in io.ReadCloser, out io.WriteCloser) error {
	server := rpc.NewServer()
	if err := server.RegisterName("Agent", a); err != nil {
		return err
	}
	if _, err := fmt.Fprintln(out, ready); err != nil {
		return err
	}
	over := make(chan struct{})
	go server.ServeConn(pipes{&input{ReadCloser: in, over: over}, out}) // it waits for all answers, also those that need a member to end
	for waiting := true; waiting; {
		select {
		case <-a.heard:
		case <-over:
			waiting = false
		case <-time.After(silence):
			waiting = false
		}
	}
	return errors.Join(a.host.Close(), os.RemoveAll(a.folder))
}

// input closes over when it ends.
type input struct {
	io.ReadCloser
	once sync.Once
	over chan<- struct{}
}

func (i *input) Read(p []byte) (int, error) {
	n, err := i.ReadCloser.Read(p)
	if err != nil {
		i.once.Do(func() { close(i.over) })
	}
	return n, err
}

// pipes are the two halves of a connection.
type pipes struct {
	io.ReadCloser
	io.WriteCloser
}

func (p pipes) Close() error { return errors.Join(p.ReadCloser.Close(), p.WriteCloser.Close()) }

// None is the argument or the result of a call that has none.
type None bool

// Ping shows that the harness is there, and returns the host's clock.
func (a *Agent) Ping(_ None, now *time.Time) error {
	select {
	case a.heard <- struct{}{}:
	default:
	}
	*now = time.Now()
	return nil
}

// Greeting is what an agent says about its host.
type Greeting struct {
	IP      netip.Addr // where members listen
	Folder  string
	Program string // the agent's own
}

// Greet sets the IPv4 address for members; "" asks for the one that SSH has reached. It is called before anything is started.
func (a *Agent) Greet(at string, g *Greeting) error {
	if at == "" {
		fields := strings.Fields(os.Getenv("SSH_CONNECTION")) // both addresses, with their ports
		if len(fields) < 3 {
			return errors.New("the host doesn't report its address in SSH_CONNECTION: set `members`")
		}
		at = fields[2]
	}
	parsed, err := netip.ParseAddr(at)
	if err != nil || !parsed.Unmap().Is4() {
		return fmt.Errorf("members can't listen on %s: expected an IPv4 address", at)
	}
	a.host.IP = parsed.Unmap()
	program, err := os.Executable()
	*g = Greeting{IP: a.host.IP, Folder: a.folder, Program: program}
	return err
}
