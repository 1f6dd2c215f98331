package etcd

import (
	"context"
	"net"

	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
)

// address decides where each member listens. Unix sockets can't be taken by another program, so ports are asked for only where
// necessary: without links, and for peers with TLS, because etcd from 3.5 on doesn't encrypt peer traffic on Unix sockets.
func (s *system) address(ctx context.Context) (err error) {
	for _, id := range s.order {
		n := s.nodes[id]
		if n.client, n.toClient, err = n.listenAt(ctx, clientSocket, s.spec.Direct); err != nil {
			return err
		}
		if n.peer, n.toPeer, err = n.listenAt(ctx, peerSocket, s.spec.Direct || s.spec.TLS); err != nil {
			return err
		}
		n.endpoint = n.toClient.addr
		if s.fabric == nil {
			continue
		}
		if n.endpoint, err = s.fabric.Listen(history.Clients, id, n.toClient.network, n.toClient.addr); err != nil {
			return members.Environment("launch "+n.Name, err)
		}
	}
	return nil
}

// listenAt returns where a member listens, and where this program reaches that.
func (n *node) listenAt(ctx context.Context, socket string, needsPort bool) (own, near address, err error) {
	if needsPort {
		socket = ""
	}
	port, err := n.Reserve(ctx, socket)
	return address{port.Network, port.Addr}, address{port.Network, port.Near}, err
}

// routes lead from the members' advertised addresses to those on which they listen.
func (s *system) routes() (all []machine.Route) {
	for _, id := range s.order {
		peer := s.nodes[id].peer
		name := net.JoinHostPort(nowhere(id).String(), peerPort)
		all = append(all, machine.Route{Name: name, Node: id, Network: peer.network, Addr: peer.addr})
	}
	return all
}
