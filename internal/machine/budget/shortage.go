package budget

import (
	"errors"
	"net"
	"regexp"
	"syscall"
	"time"
)

// Observe tells all leases if an error shows that this process ran out of a resource. It returns the error.
func (b *Budget) Observe(err error) error {
	shortage := shortageOf(err)
	if shortage == "" {
		return err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	for l := range b.leases {
		l.shortage.CompareAndSwap(nil, &firstShortage{shortage, time.Now()})
	}
	return err
}

// ExhaustedProcessLimit names the limit that currently leaves no room for the threads of a server, or returns "". Many servers don't say
// that this is why they fail.
func (b *Budget) ExhaustedProcessLimit() string {
	b.mu.Lock()
	limited := len(b.leases) > 0 && b.limits.Processes.Max > 0
	b.mu.Unlock()
	if !limited {
		return ""
	}
	if limit := b.read().Processes; !limit.allows(0) { // its safety margin is one server
		return limit.Setting
	}
	return ""
}

// Shortage says what this process first ran out of during the lease, and what helps; "" = nothing.
func (l *Lease) Shortage() string {
	if l == nil || l.shortage.Load() == nil {
		return ""
	}
	return l.shortage.Load().message
}

// ShortageAge returns how long ago the Shortage began. There must be one.
func (l *Lease) ShortageAge() time.Duration { return time.Since(l.shortage.Load().at) }

type firstShortage struct {
	message string
	at      time.Time
}

// forkFailed matches what Go, bash, dash, and BusyBox say if they can't start a process. EAGAIN alone isn't enough, because a Unix
// socket returns it when the member's backlog is full.
var forkFailed = regexp.MustCompile(`(?i)fork(/exec .*|: retry)?: resource temporarily unavailable|: cannot fork`)

func shortageOf(err error) string {
	switch {
	case err == nil:
		return ""
	case errors.Is(err, syscall.EMFILE):
		return "Whitewater ran out of file descriptors; raise ulimit -n, or use fewer --clients"
	case errors.Is(err, syscall.ENFILE):
		return "the machine's file table is full; stop other programs, or use fewer --clients"
	case outOfPorts(err):
		return "Whitewater ran out of ephemeral ports; lower the --rate, or have the store keep its connections open"
	case forkFailed.MatchString(err.Error()):
		return "Whitewater couldn't start another process; raise ulimit -u or pids.max, or use fewer --clients"
	}
	return ""
}

// outOfPorts only trusts IPv4, because a machine without IPv6 returns the same error for every IPv6 address.
func outOfPorts(err error) bool {
	failed, ok := errors.AsType[*net.OpError](err)
	if !ok || failed.Op != "dial" || !errors.Is(err, syscall.EADDRNOTAVAIL) {
		return false
	}
	to, ok := failed.Addr.(*net.TCPAddr)
	return ok && to.IP.To4() != nil && to.Port != 0
}
