package maelstrom

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/role"
)

// Variable makes this program a bridge for the node that its arguments start. Its value has the member's name, and then
// the address of each member, also its own: "n1 n1=127.0.0.1:41001 n2=127.0.0.1:41002".
const Variable = role.Bridge

const (
	initTimeout = 20 * time.Second
	lineBytes   = 64 << 20
	// redialEvery is how often a bridge tries to reach a member that doesn't listen.
	redialEvery = 20 * time.Millisecond
)

// Program returns the path of a program that can be a bridge.
func Program() (string, error) {
	if otherProgram != "" {
		return otherProgram, nil
	}
	return os.Executable()
}

var otherProgram string

// UseProgram has Program return a path that starts the bridge in another way, as in a simulation.
func UseProgram(path string) { otherProgram = path }

func init() { role.Play(role.Bridge, beBridge) }

// beBridge returns when the bridge's node has ended, with the node's exit code.
func beBridge() (code int) {
	words := strings.Fields(os.Getenv(Variable))
	os.Unsetenv(Variable)
	b := &bridge{name: words[0], addresses: map[string]string{}, ready: make(chan struct{})}
	for _, word := range words[1:] {
		member, address, _ := strings.Cut(word, "=")
		b.addresses[member] = address
	}
	err := b.run(exec.Command(os.Args[1], os.Args[2:]...))
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.Exited() {
		return exit.ExitCode()
	} else if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return 0
}

// bridge has goroutines that last as long as its process.
type bridge struct {
	name      string
	addresses map[string]string
	queues    sync.Map      // a *queue for the node, for each other member, and for each client that is connected
	ready     chan struct{} // closed when the node has answered init
}

func (b *bridge) run(node *exec.Cmd) error {
	node.Stderr = os.Stderr
	in, inErr := node.StdinPipe()
	out, outErr := node.StdoutPipe()
	if err := errors.Join(inErr, outErr, node.Start()); err != nil {
		return err
	}
	defer node.Process.Kill()
	for member, address := range b.addresses {
		if queue := b.newQueue(member); member == b.name {
			go queue.drain(in, nil)
		} else {
			go forward(queue, address)
		}
	}
	ended, stops := make(chan error, 2), make(chan os.Signal, 1)
	signal.Notify(stops, syscall.SIGTERM)
	go func() { ended <- b.serve() }()
	go func() {
		if err := b.readNode(out); err != nil {
			ended <- fmt.Errorf("read the node's output: %w", err)
			return
		}
		ended <- node.Wait()
	}()
	select {
	case err := <-ended:
		return err
	case <-stops: // Maelstrom has no orderly way to stop a node either
		return nil
	}
}

// serve initializes the node, and then accepts the connections of clients and members.
func (b *bridge) serve() error {
	body, _ := json.Marshal(map[string]any{
		"type": "init", "msg_id": 1, "node_id": b.name, "node_ids": slices.Sorted(maps.Keys(b.addresses)),
	})
	b.deliver(Message{Src: "c0", Dest: b.name, Body: body})
	select {
	case <-b.ready:
	case <-time.After(initTimeout):
		return fmt.Errorf("the node didn't respond to init with init_ok within %v; it must flush each line of its output", initTimeout)
	}
	listener, err := net.Listen("tcp", b.addresses[b.name])
	for err == nil {
		var conn net.Conn
		if conn, err = listener.Accept(); err == nil {
			go b.readConnection(conn)
		}
	}
	return err
}

func (b *bridge) readNode(out io.Reader) error {
	lines, initialized := bufio.NewScanner(out), sync.OnceFunc(func() { close(b.ready) })
	lines.Buffer(nil, lineBytes)
	missing := sync.OnceFunc(func() {
		fmt.Fprintln(os.Stderr, "whitewater: the node sends messages to a service, or to a node that doesn't exist; Whitewater has no services")
	})
	for lines.Scan() {
		var m Message
		switch err := json.Unmarshal(lines.Bytes(), &m); {
		case err != nil || m.Dest == "" || m.Body == nil:
			fmt.Fprintf(os.Stderr, "the node's output has a line that is not a message: %.200q\n", lines.Text())
		case m.Dest == "c0":
			if m.Head().Type == "init_ok" {
				initialized()
			}
		case b.addresses[memberOf(m.Dest)] == "":
			missing()
			body, _ := json.Marshal(Head{Type: "error", InReplyTo: m.Head().ID, Code: 1, Text: "there is no node or service " + m.Dest})
			b.deliver(Message{Src: m.Dest, Dest: b.name, Body: body})
		default:
			if m.Dest[0] == 'c' { // clients record who has answered
				m.Src = b.name
			}
			b.deliver(m)
		}
	}
	return lines.Err()
}

// readConnection takes the messages of a member or a client. A client's first message registers it for answers.
func (b *bridge) readConnection(conn io.ReadWriteCloser) {
	defer conn.Close()
	done := make(chan struct{})
	defer close(done)
	in := bufio.NewScanner(conn)
	in.Buffer(nil, lineBytes)
	next := func() (m Message, ok bool) {
		ok = in.Scan() && json.Unmarshal(in.Bytes(), &m) == nil
		return m, ok
	}
	first, ok := next()
	if !ok {
		return
	}
	if first.Src == "" { // members begin with an empty message, because they may pass on those of clients
		_, _ = io.WriteString(conn, greeting) // reading fails, too
	} else {
		go b.newQueue(first.Src).drain(conn, done)
		defer b.queues.Delete(first.Src)
		b.deliver(first)
	}
	for m, ok := next(); ok; m, ok = next() {
		b.deliver(m)
	}
}

func (b *bridge) newQueue(receiver string) *queue {
	q := &queue{receiver: receiver, news: make(chan struct{}, 1)}
	b.queues.Store(receiver, q)
	return q
}

// deliver never waits, so that one member that is cut off doesn't hold up the messages for others.
func (b *bridge) deliver(m Message) {
	receiver := m.Dest
	if member := memberOf(m.Dest); member != b.name {
		receiver = member
	}
	if q, ok := b.queues.Load(receiver); ok {
		q.(*queue).add(m.Line())
	}
}

// greeting is the first line in each direction between two members.
const greeting = "{}\n"

// forward sends messages to another member. They wait until it has answered the greeting: a link also accepts a connection to a member that
// doesn't listen yet.
func forward(q *queue, address string) {
	const dialTimeout = 10 * time.Second
	for redial := time.Tick(redialEvery); ; <-redial {
		conn, err := net.DialTimeout("tcp", address, dialTimeout)
		if err != nil {
			continue
		}
		_, err = io.WriteString(conn, greeting)
		if err == nil {
			_, err = io.ReadFull(conn, make([]byte, len(greeting)))
		}
		if err == nil {
			closed := make(chan struct{})
			go func() {
				_, _ = io.Copy(io.Discard, conn) // nothing else comes back but the end
				close(closed)
			}()
			q.drain(conn, closed)
		}
		conn.Close()
	}
}
