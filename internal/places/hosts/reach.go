package hosts

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/ports"
)

// knockTimeout limits the attempt to reach a host directly.
const knockTimeout = 3 * time.Second

// Door is a port that answers one connection with a word, to show that it leads to this host.
type Door struct{ Addr, Word string }

// Knock opens a door at an address of the host for a short time.
func (a *Agent) Knock(_ None, d *Door) error {
	l, err := net.ListenTCP("tcp4", net.TCPAddrFromAddrPort(netip.AddrPortFrom(a.host.IP, 0)))
	if err != nil {
		return err
	}
	*d = Door{l.Addr().String(), rand.Text()}
	go func() {
		defer l.Close()
		_ = l.SetDeadline(time.Now().Add(2 * knockTimeout))
		if conn, err := l.Accept(); err == nil {
			_, _ = io.WriteString(conn, d.Word) // otherwise, the harness finds another way
			conn.Close()
		}
	}()
	return nil
}

// Relay carries connections from a port that only the host itself can reach to one of its addresses.
func (a *Agent) Relay(to string, port *string) (err error) {
	*port, err = a.host.Links().Listen(history.Clients, "relay", "tcp", to)
	return err
}

// reachable reports whether this machine can connect to the members' address. The same address may belong to another machine here.
func (h *Host) reachable(ctx context.Context) (bool, error) {
	door, err := call[Door](ctx, h, "Knock", None(false))
	if err != nil {
		return false, err
	}
	conn, err := (&net.Dialer{Timeout: knockTimeout}).DialContext(ctx, "tcp", door.Addr)
	if err != nil {
		return false, ctx.Err()
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(knockTimeout))
	word := make([]byte, len(door.Word))
	_, err = io.ReadFull(conn, word)
	return err == nil && string(word) == door.Word, nil
}

// Forward has this machine reach members through forward if it can't connect to them directly. forward returns an address here that leads
// to a port that the host itself can reach at 127.0.0.1.
func (h *Host) Forward(ctx context.Context, forward func(ctx context.Context, port string) (string, error)) error {
	direct, err := h.reachable(ctx)
	if err == nil && !direct {
		h.forward = forward
	}
	return err
}

// Forwarded reports whether this machine can't connect to members directly.
func (h *Host) Forwarded() bool { return h.forward != nil }

// Reserve implements machine.Machine. It is always a TCP port, because other machines must reach it.
func (h *Host) Reserve(ctx context.Context, _ string) (machine.Port, error) {
	addr, err := call[string](ctx, h, "Reserve", None(false))
	if err != nil {
		return machine.Port{}, err
	}
	return h.portAt(ctx, addr)
}

// ReservePorts reserves all ports of a member.
func (h *Host) ReservePorts(ctx context.Context, request ports.Request) ([]machine.Port, error) {
	addresses, err := call[[]string](ctx, h, "ReservePorts", request.Layout)
	if err != nil {
		return nil, err
	}
	all := make([]machine.Port, len(addresses))
	for i, addr := range addresses {
		all[i], err = h.portAt(ctx, addr)
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

// portAt makes a reserved address of the host reachable from here.
func (h *Host) portAt(ctx context.Context, addr string) (port machine.Port, err error) {
	port = machine.Port{Network: "tcp", Addr: addr, Near: addr}
	if h.forward == nil {
		return port, nil
	}
	port.Accepts = func(ctx context.Context) error { // a forwarded port accepts all connections
		refused, err := call[bool](ctx, h, "Refuses", addr)
		if refused {
			return fmt.Errorf("connect to %s: %w", addr, syscall.ECONNREFUSED)
		}
		return err
	}
	port.Near, err = h.forwarded(ctx, addr)
	return port, err
}

// Reserve reserves a free port, until the connection ends.
func (a *Agent) Reserve(_ None, addr *string) error {
	port, err := a.host.Reserve(context.Background(), "")
	*addr = port.Addr
	return err
}

// ReservePorts reserves all ports of a member, until the connection ends.
func (a *Agent) ReservePorts(layout ports.Layout, addresses *[]string) error {
	reserved, err := a.host.ReservePorts(context.Background(), ports.Request{Layout: layout})
	for _, port := range reserved {
		*addresses = append(*addresses, port.Addr)
	}
	return err
}

// Refuses reports whether nothing listens at an address of the host.
func (a *Agent) Refuses(addr string, refused *bool) error {
	conn, err := net.DialTimeout("tcp", addr, knockTimeout)
	if err == nil {
		return conn.Close()
	}
	if *refused = errors.Is(err, syscall.ECONNREFUSED); *refused {
		return nil
	}
	return err
}

// forwarded returns an address here that leads to one of the host.
func (h *Host) forwarded(ctx context.Context, addr string) (string, error) {
	relay, err := call[string](ctx, h, "Relay", addr)
	if err != nil {
		return "", err
	}
	_, port, err := net.SplitHostPort(relay)
	if err != nil {
		return "", errors.Join(errLost, err)
	}
	return h.forward(ctx, port)
}
