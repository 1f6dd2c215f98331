//go:build !linux || whitewater_portable

package netns

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"os"

	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

var errSystem = errors.New("only Linux has network namespaces")

// Space is a network of its own, which this system doesn't have.
type Space struct{}

// Open returns an error.
func Open(context.Context, procs.Command) (*Space, error) { return nil, errSystem }

// Reserve returns an error.
func (*Space) Reserve(string) (*os.File, error) { return nil, errSystem }

// Listen returns an error.
func (*Space) Listen(string) (net.Listener, error) { return nil, errSystem }

// Dial returns an error.
func (*Space) Dial(context.Context, string) (net.Conn, error) { return nil, errSystem }

// DialFrom returns an error.
func (*Space) DialFrom(context.Context, netip.Addr, string) (net.Conn, error) { return nil, errSystem }

// ListenUDP returns an error.
func (*Space) ListenUDP(netip.AddrPort) (*net.UDPConn, error) { return nil, errSystem }

// Tunnel returns an error.
func (*Space) Tunnel(string) (*os.File, error) { return nil, errSystem }

// Connect returns an error.
func (*Space) Connect(*Space, netip.Prefix, netip.Addr, []netip.Addr) error { return errSystem }

// Listeners returns an error.
func (*Space) Listeners() ([]uint16, error) { return nil, errSystem }

// Enter returns no wrapper.
func (*Space) Enter() []string { return nil }

// Close does nothing.
func (*Space) Close() error { return nil }
