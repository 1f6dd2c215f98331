package links

import (
	"bytes"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/traffic"
)

// An edge can't make the sender of a datagram wait, so it drops what doesn't fit, as a router does.
const (
	datagramQueueBytes    = 4 << 20     // limits the memory for the delayed datagrams of one edge
	datagramOverheadBytes = 256         // is charged for each of them in addition to its payload
	maxDatagramBacklog    = time.Second // limits how long a datagram waits for its turn under a bandwidth limit
)

// Datagram says how long a datagram takes from one node to another one, and whether it arrives at all. The caller carries it.
func (f *Fabric) Datagram(from, to history.NodeID, data []byte) (takes time.Duration, arrives bool) {
	e, t, size := f.edge(from, to), f.witness(from, to, true), len(data)
	takes, arrives = e.enqueueDatagram(size)
	if !arrives {
		t.datagram(size, 0, traffic.Lost)
		return 0, false
	}
	t.datagram(size, takes, traffic.Passed)
	var traced []byte
	if f.Tracer != nil {
		traced = bytes.Clone(data)
	}
	after(takes, func() {
		f.Tracer.Datagram(from, to, traced)
		e.passed.Add(int64(size))
		e.dequeueDatagram(size)
	})
	return takes, true
}

// sendDatagram applies the faults of an edge to a datagram, and calls deliver for each copy that arrives. It doesn't retain data.
func (f *Fabric) sendDatagram(from, to history.NodeID, data []byte, deliver func([]byte)) {
	e, t := f.edge(from, to), f.witness(from, to, true)
	copies, late := 1, time.Duration(0)
	if f.DisturbDatagram != nil {
		copies, late = f.DisturbDatagram(from, to)
	}
	if copies == 0 {
		t.datagram(len(data), 0, traffic.Lost)
		return
	}
	takes, queued := e.enqueueDatagram(len(data))
	if !queued {
		t.datagram(len(data), 0, traffic.Lost)
		return
	}
	c := chunk{data: bytes.Clone(data)}
	t.arrived(&c)
	after(takes+late, func() {
		defer e.dequeueDatagram(len(c.data))
		f.unlessClosed(func() {
			if e.dropIfCut() {
				t.left(&c, traffic.Lost)
				return
			}
			e.passed.Add(int64(len(c.data)))
			t.left(&c, traffic.Passed)
			f.Tracer.Datagram(from, to, c.data)
			for range copies {
				deliver(c.data)
			}
		})
	})
}

// after calls do after a delay. Without one, the call is synchronous, so that a healthy link keeps datagrams in order.
func after(delay time.Duration, do func()) {
	if delay <= 0 {
		do()
		return
	}
	time.AfterFunc(delay, do)
}

// unlessClosed calls do if the fabric is still open, and makes Close wait for it.
func (f *Fabric) unlessClosed(do func()) {
	f.mu.Lock()
	if f.closed {
		f.mu.Unlock()
		return
	}
	f.wg.Add(1)
	f.mu.Unlock()
	defer f.wg.Done()
	do()
}

// enqueueDatagram returns how long a datagram must wait, or false if the edge is cut or full.
func (e *edge) enqueueDatagram(size int) (wait time.Duration, queued bool) {
	now := time.Now()
	if e.dropIfCut() || !e.reserveQueue(size, now) {
		return 0, false
	}
	e.held.Add(int64(size))
	due, _ := e.due(size, now)
	return due.Sub(now), true
}

func (e *edge) reserveQueue(size int, now time.Time) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	total := e.datagramBytes + size + datagramOverheadBytes
	if total > datagramQueueBytes || e.free.After(now.Add(maxDatagramBacklog)) {
		return false
	}
	e.datagramBytes = total
	return true
}

func (e *edge) dequeueDatagram(size int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.datagramBytes -= size + datagramOverheadBytes
	e.held.Add(-int64(size))
}

// dropIfCut reports whether the edge is cut, and then counts a dropped datagram.
func (e *edge) dropIfCut() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.limit == everything {
		return false
	}
	e.dropped.Add(1)
	return true
}
