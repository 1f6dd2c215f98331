//go:build !whitewater_portable

package simulated

import (
	"slices"
	"syscall"
	"unsafe"

	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
)

// turns is what passes between the conductor and one process.
type turns struct {
	start   *wire.Start // until its first turn: it must do nothing before
	next    instant     // when it has something to do by itself
	pending []message   // for it, in the order in which they are due
	inTurn  bool
	looking wire.Turn  // the last one that was only a look
	gone    bool       // it ended in its last turn
	sent    []byte     // the frames of its last turn
	reply   wire.Frame // to its last report, if that has waited for one
	out     []byte     // the last turn that it got
	in      []byte     // has the report that is being read, from the start
	has     int        // bytes of in
}

// message is a frame on its way to a process.
type message struct {
	due   instant
	frame wire.Frame
	data  []byte
}

// post sends a frame to the process, and keeps the data.
func (p *Process) post(due instant, f wire.Frame, data []byte) {
	if p.ended {
		return
	}
	at := len(p.pending)
	for at > 0 && p.pending[at-1].due > due {
		at--
	}
	p.pending = slices.Insert(p.pending, at, message{due, f, data})
	if !p.paused {
		p.conductor.wakeAt(due.nextTurn())
	}
}

// due returns the start of the next turn that the process takes part in.
func (p *Process) due() instant {
	switch {
	case p.gone || len(p.sent) > 0:
		return 0
	case p.paused || p.doomed:
		return never
	case len(p.pending) > 0:
		return min(p.pending[0].due.nextTurn(), p.ownTurn())
	}
	return p.ownTurn()
}

func (p *Process) ownTurn() instant {
	if p.next == never {
		return never
	}
	return p.next.turnStart()
}

// beginTurn lets the process run, if it has something to do.
func (p *Process) beginTurn(start, end instant) {
	arrived := 0
	for arrived < len(p.pending) && p.pending[arrived].due <= start {
		arrived++
	}
	if p.inTurn = !p.paused && !p.doomed && (arrived > 0 || p.next < end); !p.inTurn {
		return
	}
	turn := p.clock.turn(start, end)
	if p.start != nil {
		p.start.Now = turn.Now
		p.write(wire.Bytes(p.start))
		p.start = nil
	}
	turn.BrokenReads = p.disk != nil && p.disk.BreaksReads()
	p.out = append(p.out[:0], wire.Bytes(&turn)...)
	head := len(p.out)
	for _, m := range p.pending[:arrived] {
		p.out = wire.Append(p.out, m.frame, m.data)
	}
	p.pending = slices.Delete(p.pending, 0, arrived)
	turn.FrameBytes = int64(len(p.out) - head)
	copy(p.out, wire.Bytes(&turn))
	p.write(p.out)
}

// write fails only if the process has ended, which endTurn finds out.
func (p *Process) write(data []byte) {
	for len(data) > 0 {
		n, errno := transfer(syscall.SYS_WRITE, p.to, data)
		if errno != 0 {
			return
		}
		data = data[n:]
	}
}

// endTurn waits until the process has finished its turn. The whole simulation stands still until then.
func (p *Process) endTurn() {
	for p.inTurn {
		var report wire.Report
		head := len(wire.Bytes(&report))
		if p.gone = !p.fill(head); !p.gone {
			copy(wire.Bytes(&report), p.in)
			p.gone = !p.fill(head + int(report.FrameBytes))
		}
		if p.gone {
			return
		}
		size := head + int(report.FrameBytes)
		p.take(p.in[head:size], report.Waits)
		p.has = copy(p.in, p.in[size:p.has])
		p.inTurn, p.next = report.More, p.clock.when(report.Next)
	}
}

// take keeps the frames of a report for deliver, except those that can't wait for the end of the turn. waits is that of the report.
func (p *Process) take(frames []byte, waits bool) {
	if p.disk == nil {
		p.sent = append(p.sent, frames...)
		return
	}
	p.reply = wire.Frame{}
	for len(frames) > 0 {
		f, data, rest := wire.Next(frames)
		switch {
		case f.Kind == wire.BeginSync:
			p.beginSync(f)
		case f.Kind == wire.Write && waits && len(rest) == 0 && p.writeAtOnce(f, data, &p.reply):
		default:
			p.sent = append(p.sent, frames[:len(frames)-len(rest)]...)
		}
		frames = rest
	}
	if waits {
		p.write(wire.Bytes(&p.reply))
	}
}

// fill reads until there are at least so many bytes, and reports whether that worked. How many reads it takes must make no difference, so
// only the size decides what is allocated.
func (p *Process) fill(size int) bool {
	const usual = 64 << 10
	if size > len(p.in) {
		larger := make([]byte, max(2*size, usual))
		copy(larger, p.in[:p.has])
		p.in = larger
	}
	for p.has < size {
		n, errno := transfer(syscall.SYS_READ, p.from, p.in[p.has:])
		if errno != 0 || n == 0 {
			return false
		}
		p.has += n
	}
	return true
}

// deliver carries out what the process did in its last turn.
func (p *Process) deliver() {
	for frames := p.sent; len(frames) > 0; {
		var f wire.Frame
		var data []byte
		switch f, data, frames = wire.Next(frames); {
		case f.Kind >= wire.Open:
			p.serveFile(f, slices.Clone(data))
		case f.Kind >= wire.Lives:
			p.serveProcess(f, data)
		default:
			p.serveSocket(f, data)
		}
	}
	p.sent = p.sent[:0]
	if p.gone {
		p.end()
	}
}

// transfer reads or writes. It has no error value that might be allocated, because real time decides how often it is called.
func transfer(call uintptr, fd int, data []byte) (int, syscall.Errno) {
	for {
		n, _, errno := syscall.Syscall(call, uintptr(fd), uintptr(unsafe.Pointer(&data[0])), uintptr(len(data)))
		if errno != syscall.EINTR {
			return int(n), errno
		}
	}
}
