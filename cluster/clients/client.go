package clients

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/leaders"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// client is one process of the program, and after its end the next one.
type client struct {
	pool     *Pool
	name     string // "client 3 at n2"
	log      string
	target   Target
	way      cluster.Way
	measured atomic.Bool    // see Pool.DialLoad
	builtIn  cluster.Client // does all the work; nil = a process does

	writing sync.Mutex // one line at a time
	reading sync.WaitGroup
	closing context.CancelFunc // ends the client's life

	mu      sync.Mutex
	proc    *process // nil while none is running
	next    int      // index of the next request
	pending map[int]*call
	late    map[int]bool // requests that were given up
	long    map[int]int  // lengths of the long lines that the current process hasn't answered, by index
	// questions are the open requests of a process that gets no operations; nil = it gets operations.
	questions map[int]*question
}

// call is a request that has no answer yet.
type call struct {
	request     history.Request
	sent, heard int64             // traffic before the call
	refused     int64             // connections before the call
	contacts    []cluster.Contact // before the call
	crowded     bool              // the process had another request at the same time
	answer      chan history.Result
}

// A program that ended is started again after a pause, which doubles up to a limit if it ends again.
const (
	restartPause = 100 * time.Millisecond
	restartLimit = 5 * time.Second
)

const (
	answeredLate = "responded after the operation's timeout"
	readLate     = "did not read a request in time"
)

// longLineBytes is the most that common line readers accept by default, such as Go's bufio.Scanner and Python's asyncio streams.
const longLineBytes = 64 << 10

// open starts the first process, and a goroutine that reads its answers and replaces it when it ends.
func (c *client) open(ctx context.Context) (err error) {
	if builtIn := c.pool.Program.BuiltIn; builtIn != nil {
		open := builtIn.Open
		if c.measured.Load() {
			open = builtIn.OpenLoad
		}
		c.builtIn, err = open(c.target.Node, c.way, c.target.Level)
		return err
	}
	if err := c.launch(ctx); err != nil {
		return err
	}
	life, end := context.WithCancel(context.WithoutCancel(ctx))
	c.closing = end
	c.reading.Go(func() {
		for pause := restartPause; ; pause = min(2*pause, restartLimit) {
			if c.read(life, c.proc); !c.revive(life, pause) {
				return
			}
		}
	})
	return nil
}

func (c *client) launch(ctx context.Context) error {
	family, err := c.pool.family()
	if err != nil {
		return err
	}
	proc, err := c.pool.Program.start(ctx, c.name, c.log, family, c.pool.Own)
	if err != nil {
		return err
	}
	line, err := json.Marshal(c.target)
	if err == nil {
		_, err = proc.in.Write(append(line, '\n'))
	}
	if err != nil {
		proc.end(false)
		return fmt.Errorf("start %s: %w", c.name, err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.proc, c.long = proc, map[int]int{}
	return nil
}

// revive starts the program again after a pause, until that works. It returns false when the client is closed.
func (c *client) revive(life context.Context, pause time.Duration) bool {
	for ; ; pause = min(2*pause, restartLimit) {
		if sleep.For(life, pause) != nil {
			return false
		}
		err := c.launch(life)
		if err == nil {
			return true
		}
		if life.Err() == nil {
			c.pool.fault(c.name, history.ClientGone, "could not be started again: "+strings.ReplaceAll(err.Error(), "\n", " "))
		}
	}
}

// Do hands the request to the program. Without an answer, the outcome is unknown, because the program may have sent it.
func (c *client) Do(ctx context.Context, r history.Request) history.Result {
	if c.builtIn != nil {
		return c.builtIn.Do(ctx, r)
	}
	r.Step = false // it only concerns the figures
	switch {
	case r.Kind == history.Get && described.IsList(r.Key) && c.pool.Program.SeparatesLists():
		return c.sendRead(ctx, r, cluster.AskReadList)
	case !r.ReadOnly() && c.pool.Program.NumbersWrites():
		return c.sendNumbered(ctx, r)
	}
	return c.send(ctx, r, func(id int) []byte { return history.AppendRequest(nil, id, r) })
}

// sendRead sends a read under another name.
func (c *client) sendRead(ctx context.Context, r history.Request, name string) history.Result {
	return c.send(ctx, r, func(id int) []byte {
		line, _ := json.Marshal(map[string]any{"index": id, "type": "invoke", "f": name, "key": r.Key}) // it can't fail
		return append(line, '\n')
	})
}

// sendNumbered sends a write with the client and sequence number that all of its attempts have.
func (c *client) sendNumbered(ctx context.Context, r history.Request) history.Result {
	op := leaders.Identify(ctx, c.pool.sessions.Take)
	result := c.send(ctx, r, func(id int) []byte { return history.AppendNumberedRequest(nil, id, r, op.Client, op.Sequence) })
	if result.Outcome == history.OK {
		c.pool.sessions.Release(op)
	}
	return result
}

// send writes the line that encode returns, and waits for the answer to the request.
func (c *client) send(ctx context.Context, r history.Request, encode func(id int) []byte) history.Result {
	c.mu.Lock()
	proc := c.proc
	if proc == nil {
		c.mu.Unlock()
		return history.Result{Outcome: history.Fail, Error: history.Unsent + "the client program is not running"}
	}
	id := c.next
	c.next++
	waiting := &call{request: r, answer: make(chan history.Result, 1)}
	if c.way.Traffic != nil {
		waiting.sent, waiting.heard = c.way.Traffic()
	}
	if c.way.Refused != nil {
		waiting.refused, _ = c.way.Refused()
	}
	c.noteContacts(waiting)
	c.pending[id] = waiting
	c.mu.Unlock()
	line := encode(id)
	if len(line) > longLineBytes {
		c.mu.Lock()
		c.long[id] = len(line)
		c.mu.Unlock()
	}
	if written, err := c.write(ctx, proc, line); err != nil && written == 0 {
		c.mu.Lock()
		delete(c.pending, id)
		delete(c.long, id)
		c.mu.Unlock()
		return history.Result{Outcome: history.Fail, Error: history.Unsent + "the client program isn't reading its input"}
	}
	select {
	case answer := <-waiting.answer:
		return answer
	case <-ctx.Done():
	}
	if c.measured.Load() && !c.pool.Program.Concurrent && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		select {
		case answer := <-waiting.answer:
			c.pool.note(c.name, answeredLate)
			return history.Result{Error: history.DeadlineExceeded, By: answer.By}
		case <-time.After(c.pool.Timeout):
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	select {
	case answer := <-waiting.answer: // it came at the same time
		return answer
	default:
	}
	delete(c.pending, id)
	c.late[id] = true
	result := history.Result{Error: history.Cancelled}
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		result.Error = history.DeadlineExceeded
	}
	return c.attribute(waiting, result)
}

// write writes one line. A program that waits for a slow store may not read it in time. If it has got a part, the rest comes before the next line.
func (c *client) write(ctx context.Context, proc *process, line []byte) (written int, err error) {
	c.writing.Lock()
	defer c.writing.Unlock()
	if err := ctx.Err(); err != nil {
		return 0, err
	}
	deadline, _ := ctx.Deadline()
	if err := proc.in.SetWriteDeadline(deadline); err != nil {
		return 0, err
	}
	if len(proc.unwritten) > 0 {
		var n int
		n, err = proc.in.Write(proc.unwritten)
		proc.unwritten = proc.unwritten[n:]
	}
	if err == nil {
		if written, err = proc.in.Write(line); written > 0 {
			proc.unwritten = line[written:]
		}
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		c.pool.note(c.name, readLate)
	}
	return written, err
}

// read reads answers until the program ends, or until its output can't be read any more.
func (c *client) read(life context.Context, proc *process) {
	// Closing the client ends the program's input. A program that goes on regardless is killed. If it still waits for the store, it may
	// do so for as long as an operation may take.
	var backlogAtClose int // guarded by mu
	defer context.AfterFunc(life, func() {
		proc.in.Close()
		patience := cmp.Or(c.pool.Program.exitTimeout, exitTimeout)
		c.mu.Lock()
		backlogAtClose = c.backlog()
		if backlogAtClose > 0 || c.questions != nil {
			patience += c.pool.Timeout
		}
		c.mu.Unlock()
		proc.out.SetReadDeadline(time.Now().Add(patience))
	})()
	for proc.lines.Scan() {
		if c.questions != nil {
			c.reply(proc.lines.Bytes())
		} else {
			c.answer(proc.lines.Bytes())
		}
	}
	err := proc.lines.Err()
	c.mu.Lock()
	c.proc = nil
	hint := c.longLineHint()
	// Probes give up sooner than the program's timeout, so their requests can pile up. A program that is still answering them one by one
	// hasn't reached the end of its input yet.
	catchingUp := !c.pool.Program.Concurrent && 0 < c.backlog() && c.backlog() < backlogAtClose
	c.mu.Unlock()
	hangs := errors.Is(err, os.ErrDeadlineExceeded)
	if !proc.end(!hangs) {
		hangs = true
	}
	exit, _ := proc.Exit()
	closed := life.Err() != nil // before the callers get their results, and may close the client
	unanswered := c.abandon()
	c.pool.spent(exit.CPU, c.measured.Load())
	why := ""
	kind := history.ClientMisbehaved
	switch {
	case closed && hangs && catchingUp:
		c.pool.note(c.name, readLate)
		return
	case closed && hangs:
		why = "did not exit when its input was closed, and was killed"
	case closed:
		if exit.Status != "exit status 0" {
			c.pool.note(c.name, "exited abnormally: "+exit.Status+wrote(proc.Tail(tailLines)))
		}
		return
	case errors.Is(err, bufio.ErrTooLong):
		why = "wrote a line of more than " + units.Approximate(lineBytes)
	case hangs:
		why = "closed its output but did not exit"
	case err != nil:
		why = "its output can't be read: " + err.Error()
	default:
		kind, why = history.ClientGone, "ended by itself: "+exit.Status
	}
	if unanswered > 0 {
		why += ", with requests unanswered"
	}
	c.pool.fault(c.name, kind, why+hint+wrote(exit.Reason(proc.Tail(tailLines))))
}

// backlog returns the number of requests that the program hasn't answered. The caller holds mu.
func (c *client) backlog() int { return len(c.pending) + len(c.late) }

// longLineHint names the likely cause of a program's failure if it has left a long line unanswered. The caller holds mu.
func (c *client) longLineHint() string {
	if len(c.long) == 0 {
		return ""
	}
	longest := slices.Max(slices.Collect(maps.Values(c.long)))
	return fmt.Sprintf("; no response to a request line of %s, which may be too long for its input buffer (see docs/CLIENTS.md)", units.Approximate(int64(longest)))
}

// abandon ends all open calls, and returns how many there were.
func (c *client) abandon() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := len(c.pending)
	for _, waiting := range c.pending {
		waiting.answer <- history.Result{Error: errEnded.Error()}
	}
	clear(c.pending)
	for _, q := range c.questions {
		close(q.replies)
	}
	clear(c.questions)
	return n
}

// answer takes one line of the program.
func (c *client) answer(line []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	id, result, err := history.DecodeAnswer(line, func(id int) (history.Request, bool) {
		waiting := c.pending[id]
		if waiting == nil {
			return history.Request{}, false
		}
		return waiting.request, true
	})
	waiting := c.pending[id]
	if err == nil {
		delete(c.long, id)
		err = c.checkMember(result.By)
	}
	switch {
	case err != nil:
		c.pool.fault(c.name, history.ClientMisbehaved, fmt.Sprintf("malformed response: %v: %s", err, shorten(c.pool.redact(string(line))))+c.longLineHint())
	case waiting != nil:
		result.Error = c.pool.redact(result.Error)
		if c.way.Traffic != nil && result.Outcome == history.OK {
			sent, heard := c.way.Traffic()
			result.Unasked = sent == waiting.sent || heard == waiting.heard
		}
		if result.Outcome == history.Unknown && c.undelivered(waiting) {
			result = history.Result{Outcome: history.Fail, Error: history.NotAccepted}
		}
		delete(c.pending, id)
		if !slices.Contains(c.pool.Program.Supports, prevFeature) {
			result = withoutPrev(result)
		}
		waiting.answer <- c.attribute(waiting, result)
	case c.late[id]:
		delete(c.late, id)
		c.pool.note(c.name, answeredLate)
	case id < c.next:
		c.pool.fault(c.name, history.ClientMixedUp, "answered a request twice")
	default:
		c.pool.fault(c.name, history.ClientMixedUp, "answered a request that it never got")
	}
}

// undelivered reports whether the client's request certainly didn't reach a member and never will. The client can't know that: its
// connection to the link was accepted, and ended when the link couldn't connect to the member.
func (c *client) undelivered(waiting *call) bool {
	if c.way.Traffic == nil || c.way.Refused == nil {
		return false
	}
	refused, open := c.way.Refused()
	sent, _ := c.way.Traffic()
	return refused > waiting.refused && open == 0 && sent == waiting.sent
}

// Close ends the program.
func (c *client) Close() error {
	if c.builtIn != nil {
		return c.builtIn.Close()
	}
	c.closing()
	c.reading.Wait()
	if info, err := os.Stat(c.log); err == nil && info.Size() == 0 {
		os.Remove(c.log)
	}
	return nil
}
