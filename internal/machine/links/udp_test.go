package links

import (
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
)

func udpFabric(t *testing.T) *Fabric {
	f := New(slog.New(slog.DiscardHandler))
	t.Cleanup(func() { f.Close() })
	return f
}

func udpSocket(t *testing.T) *net.UDPConn {
	t.Helper()
	socket, err := net.ListenUDP("udp4", &net.UDPAddr{IP: loopback.AsSlice()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { socket.Close() })
	_ = socket.SetDeadline(time.Now().Add(time.Minute))
	return socket
}

func udpLink(t *testing.T, f *Fabric, from, to history.NodeID, socket *net.UDPConn) netip.AddrPort {
	t.Helper()
	link, err := f.ListenPeer(from, to, netip.MustParseAddrPort(socket.LocalAddr().String()))
	if err != nil {
		t.Fatal(err)
	}
	return netip.MustParseAddrPort(link)
}

// transfer sends a datagram through a link, and returns the source address that its receiver sees.
func transfer(t *testing.T, from, to *net.UDPConn, link netip.AddrPort, text string) netip.AddrPort {
	t.Helper()
	if _, err := from.WriteToUDPAddrPort([]byte(text), link); err != nil {
		t.Fatal(err)
	}
	buffer := make([]byte, maxDatagramBytes)
	size, source, err := to.ReadFromUDPAddrPort(buffer)
	if err != nil || string(buffer[:size]) != text {
		t.Fatalf("received %.20q, %v; want %.20q", buffer[:size], err, text)
	}
	return source
}

func TestDatagramsComeFromTheReverseLink(t *testing.T) {
	f, n1, n2 := udpFabric(t), udpSocket(t), udpSocket(t)
	toN2, toN1 := udpLink(t, f, "n1", "n2", n2), udpLink(t, f, "n2", "n1", n1)
	for _, text := range []string{"ping", "", strings.Repeat("x", 9000)} {
		if source := transfer(t, n1, n2, toN2, text); source != toN1 {
			t.Errorf("the source is %s, want %s", source, toN1)
		}
	}
}

// A store may use a new socket for each request. All get their replies, and a socket that stays in use keeps its proxy.
func TestReplyProxiesAreBounded(t *testing.T) {
	f, steady, n2 := udpFabric(t), udpSocket(t), udpSocket(t)
	link := udpLink(t, f, "n1", "n2", n2)
	toSteady := transfer(t, steady, n2, link, "ping")
	for range maxReplyProxies + 10 {
		n1 := udpSocket(t)
		replyTo := transfer(t, n1, n2, link, "ping")
		if source := transfer(t, n2, n1, replyTo, "pong"); source != link {
			t.Fatalf("the reply comes from %s, want %s", source, link)
		}
		transfer(t, n2, steady, toSteady, "pong")
	}
	f.udp.mu.Lock()
	open := slices.Clone(f.udp.replies)
	for _, p := range open {
		p.lastUsed = time.Time{}
	}
	f.udp.mu.Unlock()
	if len(open) != maxReplyProxies {
		t.Errorf("%d proxies are open, want %d", len(open), maxReplyProxies)
	}
	f.Reclaim()
	if err := open[0].socket.Close(); !errors.Is(err, net.ErrClosed) {
		t.Error("Reclaim left an idle proxy open")
	}
	transfer(t, steady, n2, link, "ping")
}

func TestFaultsApplyToDatagrams(t *testing.T) {
	const size, sent = 1000, 5000
	const fit = datagramQueueBytes / (size + datagramOverheadBytes)
	nothing := func(*Fabric) {}
	cut := func(f *Fabric) { _ = f.Cut("n1", "n2") }
	delay := func(f *Fabric) { _ = f.Delay("n1", "n2", time.Second, 0) }
	disturb := func(copies int) func(*Fabric) {
		return func(f *Fabric) {
			f.DisturbDatagram = func(_, _ history.NodeID) (int, time.Duration) { return copies, 0 }
		}
	}
	for name, c := range map[string]struct {
		before, after func(*Fabric)
		traffic       levers.Traffic // when all are sent
		arrived       int64          // in the end
	}{
		"cut and mended":  {cut, func(f *Fabric) { _ = f.MendAll() }, levers.Traffic{Cut: true, Dropped: sent}, 0},
		"reverse cut":     {func(f *Fabric) { _ = f.Cut("n2", "n1") }, nothing, levers.Traffic{Passed: sent * size}, sent},
		"delay":           {delay, nothing, levers.Traffic{Held: fit * size}, fit},
		"cut in flight":   {delay, cut, levers.Traffic{Held: fit * size}, 0},
		"close in flight": {delay, func(f *Fabric) { f.Close() }, levers.Traffic{Held: fit * size}, 0},
		"bandwidth":       {func(f *Fabric) { f.Limit("n1", "n2", 10*size) }, nothing, levers.Traffic{Held: 11 * size}, 11},
		"loss":            {disturb(0), nothing, levers.Traffic{}, 0},
		"repeat":          {disturb(2), nothing, levers.Traffic{Passed: sent * size}, 2 * sent},
	} {
		synctest.Test(t, func(t *testing.T) {
			f := udpFabric(t)
			var arrived atomic.Int64
			c.before(f)
			for range sent {
				f.sendDatagram("n1", "n2", make([]byte, size), func([]byte) { arrived.Add(1) })
			}
			if got := f.Traffic("n1", "n2"); got != c.traffic {
				t.Errorf("%s: traffic is %+v, want %+v", name, got, c.traffic)
			}
			c.after(f)
			time.Sleep(time.Minute)
			if arrived.Load() != c.arrived {
				t.Errorf("%s: %d datagrams arrived, want %d", name, arrived.Load(), c.arrived)
			}
			_ = f.MendAll()
			if got := f.Traffic("n1", "n2"); got.Held != 0 || got.Dropped != 0 {
				t.Errorf("%s: %+v would be evidence for the next fault", name, got)
			}
		})
	}
}
