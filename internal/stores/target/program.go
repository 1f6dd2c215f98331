package target

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// requests returns what a client program must support for a fault, or nil if the fault isn't one that a client program carries out.
func requests(fault string) []string {
	f, _ := nemesis.Find(fault) // an unknown fault needs none
	return f.Requests
}

// Unsupported returns why a client program that supports these requests can't carry out a fault with those of the file, or nil.
func (s *Store) Unsupported(fault string, supports []string) error {
	return s.missingRequests(supports, requests(fault)...)
}

// missingRequests is Unsupported for the requests that something needs.
func (s *Store) missingRequests(supports []string, needs ...string) error {
	builtIn := s.hasBuiltInClient(supports)
	supports = slices.Concat(supports, s.Asks())
	if needs != nil && builtIn {
		return s.undescribed(needs[0])
	}
	if slices.Contains(needs, cluster.AskMaintain) {
		if len(maintenanceOf(supports)) == 0 {
			return fmt.Errorf("the client program of %s supports no maintenance request (%sNAME)", s.Name, cluster.AskMaintain)
		}
		return nil
	}
	missing := slices.DeleteFunc(slices.Clone(needs), func(name string) bool { return slices.Contains(supports, name) })
	switch {
	case len(missing) > 0:
		return fmt.Errorf("the client program of %s doesn't support %s", s.Name, strings.Join(missing, " and "))
	case needs != nil && s.Leader.zero() && !slices.Contains(supports, cluster.AskStatus):
		return fmt.Errorf("the leader of %s isn't known: its client program must support status, or its target file needs the leader field", s.Name)
	}
	return nil
}

// hasBuiltInClient reports whether a client that supports these requests is the one that the file describes.
func (s *Store) hasBuiltInClient(supports []string) bool {
	return s.Described != nil && (supports == nil || slices.Equal(supports, append(s.Described.Supports(), s.Asks()...)))
}

// undescribed returns what the file lacks for the fault that needs a request, or nil.
func (s *Store) undescribed(request string) error {
	field := request
	if request == cluster.AskMaintain {
		field = described.Snapshot
	}
	report := &s.Described.Report
	switch {
	case s.call(field) == nil:
		return errors.New("the target file needs " + field)
	case field != described.Snapshot && s.Leader.zero() && report.Leader == "" && report.Leads == nil:
		return errors.New("the target file needs status.leader or status.leads")
	}
	return nil
}

// maintenanceOf returns the maintenance requests among those that a client program supports.
func maintenanceOf(supports []string) []string {
	return slices.DeleteFunc(slices.Clone(supports), func(name string) bool { return !strings.HasPrefix(name, cluster.AskMaintain) })
}

// operators is the source of the links that the driver's client programs use. No fault cuts them.
const operators history.NodeID = "operators"

// openPrograms gives each member its asker. It starts a process of the client program for each, if that has any request for the driver.
func (r *system) openPrograms(ctx context.Context) error {
	program, own := r.spec.Program, r.Asks()
	for _, p := range r.addresses.all {
		r.probes[p.id].asker, r.probes[p.id].supports = r.askerFor(p.id, nil), own
	}
	ofDriver := []string{cluster.AskReady, cluster.AskSetup, cluster.AskStatus, cluster.AskRemove, cluster.AskAdd, cluster.AskTransfer}
	isOwn := func(name string) bool { return slices.Contains(own, name) }
	leftToProgram := func(name string) bool {
		return !isOwn(name) && (slices.Contains(ofDriver, name) || strings.HasPrefix(name, cluster.AskMaintain))
	}
	if program == nil || !slices.ContainsFunc(program.Supports, leftToProgram) {
		return nil
	}
	endpoints, ports := map[history.NodeID]string{}, map[history.NodeID]map[string]string{}
	for _, p := range r.addresses.all {
		ports[p.id] = map[string]string{}
		for _, name := range r.Ports {
			address, err := r.bypass(p.id, p.nearPorts[name])
			if err != nil {
				return err
			}
			ports[p.id][name] = address
		}
		endpoints[p.id] = ports[p.id][r.Ports[0]]
	}
	for _, p := range r.addresses.all {
		way := cluster.Way{Endpoint: endpoints[p.id], Members: endpoints, Ports: ports[p.id], Settings: r.addresses.settings, Addresses: r.owners}
		asker, err := program.Open(ctx, p.id, way)
		if err != nil {
			return err
		}
		r.probes[p.id].asker, r.probes[p.id].supports = r.askerFor(p.id, asker), slices.Concat(own, slices.DeleteFunc(slices.Clone(program.Supports), isOwn))
	}
	return nil
}

// bypass returns an address at which a client program reaches a member's port, whatever faults do to the links.
func (r *system) bypass(id history.NodeID, near string) (string, error) {
	if !r.spec.Net {
		return near, nil
	}
	return r.group.ClientLinks().Listen(operators, id, "tcp", near)
}

// request sends a request to the member, as the file describes it or through the client program.
func (p *prober) request(ctx context.Context, timeout time.Duration, q cluster.Question) (cluster.Reply, error) {
	if !slices.Contains(p.supports, q.F) {
		return cluster.Reply{}, errors.New("the client program doesn't support " + q.F)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	reply, err := p.asker(ctx, q)
	if err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		err = timeoutError{err}
	}
	return reply, err
}

// timeoutError is the error of a request whose time has run out.
type timeoutError struct{ error }

func (e timeoutError) Unwrap() error { return e.error }
