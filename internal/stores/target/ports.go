package target

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/ports"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
	"github.com/whitewater-kv/whitewater/internal/text/jsonfile"
)

// AddressesFile has the members' addresses in a run that checks power cuts. Many stores keep these in their data, so a launch in a folder
// that already has the file uses them again.
const AddressesFile = "addresses.json"

// reserveAll chooses the ports of all members.
func (r *system) reserveAll(ctx context.Context, all []*members.Member) error {
	path, known := filepath.Join(r.spec.Dir, AddressesFile), map[history.NodeID]map[string]string{}
	if err := jsonfile.Read(path, &known); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("read %s: %w", path, err)
	}
	chosen := map[history.NodeID]map[string]string{}
	for _, m := range all {
		p, err := r.reserve(ctx, m, known[m.ID()])
		if err != nil {
			return err
		}
		r.addresses.all, chosen[p.id] = append(r.addresses.all, p), p.ports
	}
	if r.spec.Written == nil {
		return nil
	}
	data, _ := json.Marshal(chosen) // it can't fail
	if err := os.WriteFile(path, append(data, '\n'), 0o644); err != nil {
		return members.Environment("record the members' addresses", err)
	}
	return nil
}

// reserve chooses a member's ports. earlier has the addresses that it had before, by name.
func (r *system) reserve(ctx context.Context, m *members.Member, earlier map[string]string) (place, error) {
	p := place{id: m.ID(), data: filepath.Join(m.Machine.Describe().Folder, m.Name, machine.Data), ports: map[string]string{},
		nearPorts: map[string]string{}}
	reserved, err := r.reservePorts(ctx, m, earlier)
	if err != nil {
		return p, err
	}
	for i, name := range r.Ports {
		port := reserved[i]
		p.ports[name], p.nearPorts[name] = port.Addr, port.Near
		r.owners[port.Addr] = p.id
		if i == 0 {
			p.near, p.endpoint = port.Near, port.Near
		}
	}
	return p, nil
}

// reservePorts returns a member's ports in the order of their names. Every machine can reserve single ports, so a whole layout is only
// requested if it has fixed or derived numbers.
func (r *system) reservePorts(ctx context.Context, m *members.Member, earlier map[string]string) (all []machine.Port, err error) {
	if s := r.service(m.ID()); s != nil {
		return r.reservePrivate(ctx, m, s)
	}
	if len(r.PortNumbers) > 0 {
		layout, err := r.portLayout()
		if err != nil {
			return nil, fmt.Errorf("ports: %w", err)
		}
		return m.ReservePorts(ctx, ports.Request{Layout: layout, Earlier: r.parseAddresses(earlier)})
	}
	for _, name := range r.Ports {
		port, err := m.ReserveAgain(ctx, earlier[name])
		if err != nil {
			return nil, err
		}
		all = append(all, port)
	}
	return all, nil
}

func (s *Store) portLayout() (ports.Layout, error) {
	if s.Compose != nil {
		return ports.ParsePrivate(s.Ports, s.PortNumbers)
	}
	return ports.Parse(s.Ports, s.PortNumbers)
}

// parseAddresses returns the addresses of all ports in order, or nil if one is missing.
func (s *Store) parseAddresses(byName map[string]string) (all []netip.AddrPort) {
	for _, name := range s.Ports {
		addr, err := netip.ParseAddrPort(byName[name])
		if err != nil || !addr.Addr().Is4() {
			return nil
		}
		all = append(all, addr)
	}
	return all
}
