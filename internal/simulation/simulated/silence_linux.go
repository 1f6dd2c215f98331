//go:build !whitewater_portable

package simulated

import (
	"context"
	"maps"
	"net"
	"slices"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
)

// A machine without power doesn't close its connections. The other end only learns of that when it sends something, be it data or a
// keep-alive probe: either the machine is back and resets the connection, or TCP gives up.

// Darken implements machine.Disk.
func (d *ownDisk) Darken(ctx context.Context, cut levers.PowerCut, others <-chan struct{}) {
	if d.Direct.Darken(ctx, cut, others); cut.Silent {
		d.on.conductor.between(d.on.fallSilent)
	}
}

// fallSilent keeps the other members from noticing that this machine's connections end. conductor.mu is held.
func (m *Machine) fallSilent() {
	m.host.dead = true
	for _, p := range m.conductor.running() {
		if h := p.machine.host; h == m.host || h == m.conductor.network.own {
			continue
		}
		for _, id := range slices.Sorted(maps.Keys(p.sockets)) {
			c := p.sockets[id]
			if standIn, ok := c.standIn.(net.Conn); ok && c.silence == nil && m.Fabric.Leads(standIn, history.NodeID(m.host.name)) {
				c.silence = &silence{of: m.host, since: now(), heard: c.arrival}
				c.post(wire.Frame{Kind: wire.Patience}, nil)
			}
		}
	}
}

// silence is the state of a connection whose other end has lost its power.
type silence struct {
	of           *host
	since, heard instant // when the power failed, and when data last arrived
	patience     wire.TCPPatience
	sent         instant // when the first data was sent that will never be acknowledged; 0 = none was
	timer        *time.Timer
}

// serveSilent takes a frame of a connection whose other end has lost its power. It reports whether the frame needs nothing else.
func (c *connection) serveSilent(f wire.Frame, data []byte) bool {
	s := c.silence
	switch f.Kind {
	case wire.Patience:
		copy(wire.Bytes(&s.patience), data)
	case wire.Data, wire.End:
		if s.sent != 0 {
			return true
		}
		if s.sent = now(); !s.of.dead {
			c.fail(syscall.ECONNRESET)
			return true
		}
	default:
		return false
	}
	c.awaitProbe()
	return true
}

// awaitProbe sets the timer for the next packet that TCP sends by itself. conductor.mu is held.
func (c *connection) awaitProbe() {
	s := c.silence
	if s.timer != nil {
		s.timer.Stop()
	}
	at, givesUp := s.next(now())
	if at == never {
		return
	}
	s.timer = time.AfterFunc(time.Duration(at-now()), func() {
		c.process.conductor.mu.Lock()
		defer c.process.conductor.mu.Unlock()
		switch {
		case c.closed:
		case givesUp:
			c.fail(syscall.ETIMEDOUT)
		case s.of.dead:
			c.awaitProbe()
		default:
			c.fail(syscall.ECONNRESET)
		}
	})
}

// fail ends the connection with an error.
func (c *connection) fail(errno syscall.Errno) {
	c.post(wire.Frame{Kind: wire.Reset, A: int64(errno)}, nil)
	c.close(true)
}

// Linux's limits for sending data again, on a fast network and with the default of net.ipv4.tcp_retries2.
const (
	firstRetry   = instant(200 * time.Millisecond)
	longestRetry = instant(120 * time.Second)
	allRetries   = instant(924600 * time.Millisecond)
)

// next returns the first moment after another one at which TCP sends a packet or gives up, or never.
func (s *silence) next(after instant) (at instant, givesUp bool) {
	p := s.patience
	idle, interval, timeout := instant(p.Idle), instant(p.Interval), instant(p.UserTimeout)
	var end instant
	switch {
	case s.sent != 0:
		if end = s.sent + allRetries; timeout > 0 {
			end = s.sent + timeout
		}
		at = s.sent
		for wait := firstRetry; at <= after; wait = min(2*wait, longestRetry) {
			at += wait
		}
	case idle > 0 && interval > 0:
		answered := s.heard + max(0, s.since-s.heard)/idle*idle // the last probe that still got an answer
		first := answered + idle
		if end = first + instant(p.Probes)*interval; timeout > 0 {
			end = first + max(1, (timeout-idle+interval-1)/interval)*interval
		}
		if at = first; at <= after {
			at += ((after-first)/interval + 1) * interval
		}
	default:
		return never, false
	}
	return min(at, end), at >= end
}
