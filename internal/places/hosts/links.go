package hosts

import (
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
)

// linkTimeout limits the change of a link on one host.
const linkTimeout = 10 * time.Second

// Links implements machine.Machine.
func (h *Host) Links() machine.Links { return hostLinks{h} }

// hostLinks implements machine.Links.
type hostLinks struct{ host *Host }

func callLink[R any](h hostLinks, method string, l Link) (R, error) {
	return callWithin[R](h.host, linkTimeout, method, l)
}

func (h hostLinks) change(method string, l Link) error {
	_, err := callLink[None](h, method, l)
	return err
}

func (h hostLinks) Listen(from, to history.NodeID, network, addr string) (string, error) {
	return callLink[string](h, "Listen", Link{From: from, To: to, Network: network, Addr: addr})
}

func (h hostLinks) Proxy(from history.NodeID, routes []machine.Route) (string, error) {
	return callLink[string](h, "Proxy", Link{From: from, Routes: routes})
}

func (h hostLinks) Cut(from, to history.NodeID) error {
	return h.change("Cut", Link{From: from, To: to})
}

func (h hostLinks) Mend(from, to history.NodeID) error {
	return h.change("Mend", Link{From: from, To: to})
}

func (h hostLinks) MendAll() error { return h.change("MendAll", Link{}) }

func (h hostLinks) Delay(from, to history.NodeID, delay, jitter time.Duration) error {
	return h.change("Delay", Link{From: from, To: to, Delay: delay, Jitter: jitter})
}

func (h hostLinks) Limit(from, to history.NodeID, bytesPerSecond int) {
	_ = h.change("Limit", Link{From: from, To: to, Rate: bytesPerSecond}) // without an effect, the fault's proof fails
}

func (h hostLinks) Traffic(from, to history.NodeID) levers.Traffic {
	traffic, _ := callLink[levers.Traffic](h, "Traffic", Link{From: from, To: to}) // a host that is lost has none
	return traffic
}

func (h hostLinks) Reset(a, b history.NodeID) int {
	closed, _ := callLink[int](h, "Reset", Link{From: a, To: b}) // a host that is lost has no connections
	return closed
}

// Link is a link between two nodes, with the arguments of a call about it.
type Link struct {
	From, To      history.NodeID
	Network, Addr string
	Routes        []machine.Route
	Delay, Jitter time.Duration
	Rate          int // bytes per second
	Straggler     int // the number of a connection that is held
}

// Listen opens a link, and returns where processes of the host find it.
func (a *Agent) Listen(l Link, addr *string) (err error) {
	*addr, err = a.host.Links().Listen(l.From, l.To, l.Network, l.Addr)
	return err
}

// Proxy opens the proxy by which a member calls others.
func (a *Agent) Proxy(l Link, url *string) (err error) {
	*url, err = a.host.Links().Proxy(l.From, l.Routes)
	return err
}

// MendAll ends all cuts, delays, and limits.
func (a *Agent) MendAll(Link, *None) error { return a.host.Links().MendAll() }

// Cut holds what members of this host send on a link, and what they are answered.
func (a *Agent) Cut(l Link, _ *None) error { return a.host.Links().Cut(l.From, l.To) }

// Mend ends a cut.
func (a *Agent) Mend(l Link, _ *None) error { return a.host.Links().Mend(l.From, l.To) }

// Delay delays a link.
func (a *Agent) Delay(l Link, _ *None) error {
	return a.host.Links().Delay(l.From, l.To, l.Delay, l.Jitter)
}

// Limit limits a link.
func (a *Agent) Limit(l Link, _ *None) error {
	a.host.Links().Limit(l.From, l.To, l.Rate)
	return nil
}

// Reset closes the connections of a link, and returns their number.
func (a *Agent) Reset(l Link, closed *int) error {
	*closed = a.host.Links().Reset(l.From, l.To)
	return nil
}

// Traffic returns the counters of a link.
func (a *Agent) Traffic(l Link, t *levers.Traffic) error {
	*t = a.host.Links().Traffic(l.From, l.To)
	return nil
}
