package hosts

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"net/rpc"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
)

const (
	// beat is the time between two signs of life. A host that hasn't answered for silence is lost.
	beat = time.Second
	// closeTimeout limits the time for an agent to end everything.
	closeTimeout = endTimeout + 5*time.Second
	// greetingLines limits what a host may print before the agent starts.
	greetingLines = 1000
)

// Host implements machine.Machine by a connection to the agent on another machine.
type Host struct {
	cluster.Host
	// Mirror is the folder here that Send copies from, and Fetch to.
	Mirror string

	folder  string // the agent's
	shell   *Shell
	calls   *rpc.Client
	ip      netip.Addr    // where members listen
	ahead   time.Duration // how far this machine's clock is ahead of the host's, at most
	lost    chan struct{} // closed when the connection has ended
	once    sync.Once
	forward func(ctx context.Context, port string) (string, error) // nil = this machine reaches members directly
	beating sync.WaitGroup
	removed func() error // records that the agent's folder is gone; nil = not needed

	mu        sync.Mutex
	installed map[string]string // paths on the host, by the path here
}

// Shell is a script that runs on a host. Its input and output are the connection to the agent.
type Shell struct {
	In   io.WriteCloser
	Out  io.ReadCloser
	Done <-chan struct{}          // closed when the script has ended, or the connection to it
	End  func() error             // ends the connection at once, and returns when Done is closed
	Tail func(lines int) []string // its last messages
	Hint string                   // what to look at if no agent starts
}

// Join starts an agent on a host, by a script that run runs there. If to.Members is empty, the agent must have been reached by SSH.
func Join(ctx context.Context, to cluster.Host, run func(script string) (*Shell, error)) (*Host, error) {
	return join(ctx, to, folderName(), run)
}

// join is Join with the name of the agent's folder.
func join(ctx context.Context, to cluster.Host, name string, run func(script string) (*Shell, error)) (*Host, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	sum, size, err := fingerprint(program)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, uploadTimeout)
	defer cancel()
	h := &Host{Host: to, lost: make(chan struct{})}
	if h.shell, err = run(bootstrap(to, name, sum, size)); err != nil {
		return nil, &cluster.EnvironmentError{Doing: "connect to " + to.Address, Err: err}
	}
	unhook := context.AfterFunc(ctx, func() { _ = h.shell.End() }) // which ends the greeting
	err = h.greet(program)
	if !unhook() {
		err = errors.Join(ctx.Err(), err)
	}
	connection := pipes{h.shell.Out, h.shell.In}
	if err != nil {
		_ = h.shell.End() // its messages are complete then
		_ = connection.Close()
		return nil, &cluster.EnvironmentError{Doing: "start the agent on " + to.Address, Err: err, Tail: h.shell.Tail(5), Hint: h.shell.Hint}
	}
	h.calls = rpc.NewClient(connection)
	h.beating.Go(h.beat)
	greeting, err := call[Greeting](ctx, h, "Greet", to.Members)
	if err == nil {
		h.ip, h.folder = greeting.IP, greeting.Folder
		h.installed = map[string]string{program: greeting.Program}
		h.ahead, err = h.compare(ctx)
	}
	if err != nil {
		return nil, errors.Join(&cluster.EnvironmentError{Doing: "prepare " + to.Address, Err: err}, h.Close())
	}
	return h, nil
}

// greet sends the program, if the host asks for it, and returns when the agent is ready.
func (h *Host) greet(program string) error {
	// One byte at a time: what follows the last line belongs to the agent.
	lines := bufio.NewReaderSize(oneByte{h.shell.Out}, 16)
	for range greetingLines {
		line, err := lines.ReadString('\n')
		if err != nil {
			return fmt.Errorf("the connection ended: %w", err)
		}
		switch strings.TrimSpace(line) {
		case ready:
			return nil
		case upload, uploadPacked:
			if err := deliver(h.shell.In, program, strings.TrimSpace(line) == uploadPacked); err != nil {
				return fmt.Errorf("upload: %w", err)
			}
		}
	}
	return fmt.Errorf("the host printed %d lines, but no agent started", greetingLines)
}

type oneByte struct{ io.Reader }

func (r oneByte) Read(p []byte) (int, error) { return r.Reader.Read(p[:min(len(p), 1)]) }

// beat shows the agent that the harness is there, until the connection ends.
func (h *Host) beat() {
	defer h.hangUp()
	tick := time.NewTicker(beat)
	defer tick.Stop()
	for {
		if _, err := callWithin[time.Time](h, silence, "Ping", None(false)); err != nil {
			return
		}
		select {
		case <-tick.C:
		case <-h.lost:
			return
		}
	}
}

// comparisons is how often the clocks are compared.
const comparisons = 5

// compare returns how far this machine's clock is ahead of the host's, or slightly more, by the time of an answer.
func (h *Host) compare(ctx context.Context) (ahead time.Duration, err error) {
	for i := range comparisons {
		there, err := call[time.Time](ctx, h, "Ping", None(false))
		if err != nil {
			return 0, err
		}
		if by := time.Since(there); i == 0 || by < ahead {
			ahead = by
		}
	}
	return ahead, nil
}

// Time implements machine.Machine. It may be a little early, so that nothing in the host's logs seems to have happened before it did.
func (h *Host) Time(ctx context.Context, at time.Time) (time.Time, error) {
	ahead, err := h.compare(ctx)
	return at.Add(-max(ahead, h.ahead)), err
}

// Describe implements machine.Machine.
func (h *Host) Describe() machine.Description {
	return machine.Description{Name: h.Address, Folder: h.folder, IP: h.ip}
}

// hangUp ends the connection, and with it everything that runs on the host. The script ends when the agent has.
func (h *Host) hangUp() {
	h.once.Do(func() {
		close(h.lost)
		_ = h.shell.In.Close()
	})
}

// Close ends everything on the host. It returns when the host has removed it.
func (h *Host) Close() error {
	connected := !h.Lost()
	h.hangUp()
	h.beating.Wait()
	defer h.calls.Close() // ends reading
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	select {
	case <-h.shell.Done:
		if connected && h.removed != nil { // what a lost host did isn't known
			return h.removed()
		}
		return nil
	case <-ctx.Done():
		return errors.Join(fmt.Errorf("%s has not stopped its members after %v", h.Address, closeTimeout), h.shell.End())
	}
}

// errLost is the error of every call after the connection has ended.
var errLost = errors.New("connection lost")

// call calls a method of the agent.
func call[R, A any](ctx context.Context, h *Host, method string, args A) (result R, err error) {
	reply := new(R)
	pending := h.calls.Go("Agent."+method, args, reply, make(chan *rpc.Call, 1))
	select {
	case <-pending.Done:
		var refused rpc.ServerError
		if err = pending.Error; err != nil && !errors.As(err, &refused) {
			err = errLost
		}
		if err == nil {
			return *reply, nil
		}
	case <-h.lost:
		err = errLost
	case <-ctx.Done():
		err = ctx.Err()
	}
	return result, fmt.Errorf("%s: %w", h.Address, err)
}

// callWithin calls a method of the agent, and gives up after some time.
func callWithin[R, A any](h *Host, timeout time.Duration, method string, args A) (R, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return call[R](ctx, h, method, args)
}

// within returns how long a call may take on the host.
func within(ctx context.Context) time.Duration {
	if deadline, ok := ctx.Deadline(); ok {
		return time.Until(deadline)
	}
	return signalTimeout
}
