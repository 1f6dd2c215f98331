package budget

import (
	"context"
	"maps"
	"net"
	"slices"
)

// Dial connects as net.Dialer does. It first reclaims descriptors if they are scarce, and it reports a shortage to the leases.
func Dial(ctx context.Context, network, address string) (net.Conn, error) {
	const dialsPerCheck = 4 // a check takes a system call for each descriptor of the margin
	if Process.dials.Add(1)%dialsPerCheck == 0 {
		Process.reclaim(isOpen)
	}
	conn, err := new(net.Dialer).DialContext(ctx, network, address)
	return conn, Process.Observe(err)
}

// Reclaimer holds connections that it can do without.
type Reclaimer interface {
	// Reclaim closes those connections.
	Reclaim()
}

// Register has the budget call r whenever descriptors are scarce, until Unregister is called. Without a lease, it does nothing
// and returns false.
func (b *Budget) Register(r Reclaimer) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.leases) > 0 {
		b.reclaimers[r] = struct{}{}
	}
	return len(b.leases) > 0
}

// Unregister undoes Register.
func (b *Budget) Unregister(r Reclaimer) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.reclaimers, r)
}

// reclaim calls all reclaimers if less than the margin is free.
func (b *Budget) reclaim(isOpen func(fd int) bool) {
	b.mu.Lock()
	limit, registered := b.limits.Files.Max, len(b.reclaimers)
	b.mu.Unlock()
	if registered == 0 || hasMargin(limit, isOpen) {
		return
	}
	b.mu.Lock()
	reclaimers := slices.Collect(maps.Keys(b.reclaimers))
	b.mu.Unlock()
	for _, r := range reclaimers {
		r.Reclaim()
	}
}

// margin returns how many descriptors stay free for what no estimate covers.
func margin(limit int) int { return min(limit/8, 128) }

// hasMargin searches from the top, because the system hands out the lowest free descriptor.
func hasMargin(limit int, isOpen func(fd int) bool) bool {
	missing := margin(limit)
	for fd := limit - 1; fd >= 0 && missing > 0; fd-- {
		if !isOpen(fd) {
			missing--
		}
	}
	return missing == 0
}
