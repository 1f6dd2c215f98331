package target

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/stores/compose"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/nemesis"
)

var errOnlyEtcd = errors.New("it needs requests that only etcd has")

// lacks declares what the store provides. As long as its client or its server hasn't been asked, that is taken to support everything.
func (s *Store) lacks(r capability.Requirement) *capability.Lack {
	switch {
	case r.Kind == capability.Permission:
		return s.withholds(r.Name)
	case r == capability.OfLever(capability.Admin) && s.NotEtcd != "":
		return &capability.Lack{Reason: fmt.Sprintf("it needs etcd, and %s wasn't recognized as etcd: %s", s.Name, s.NotEtcd)}
	case r.Kind == capability.Operator && s.API == "" && s.Supports != nil:
		return capability.LackOf(s.Unsupported(r.Name, s.Supports))
	case r.Kind == capability.Setting:
		d := s.Compose.Differences[slices.IndexFunc(s.Compose.Differences, func(d compose.Difference) bool { return d.Subject == r.Name })]
		return &capability.Lack{Reason: d.Reason, Remedy: d.Remedy}
	case r.Kind == capability.Requests:
		return s.unsupported(strings.Fields(r.Name)...)
	case r == capability.OfFeature(capability.Watches):
		return s.unsupported(cluster.AskWatch)
	}
	without := func(reason string, names ...string) capability.Declaration {
		return capability.Without(capability.Lack{Reason: reason}, names...)
	}
	all := []capability.Declaration{
		without("only etcd's Raft messages can be decoded", capability.Messages),
		without("it needs an etcd that Whitewater starts", capability.AnyCall, capability.Users),
	}
	if s.API == "" {
		all = append(all, without(errOnlyEtcd.Error(), capability.EtcdOperations, capability.Files, capability.Snapshots))
		all = append(all, without("the server must have etcd's API, and the target file needs api: etcd", capability.EtcdWatches, capability.SharedStreams))
	} else {
		all = append(all, without("it needs the built-in etcd target, which controls the members' flags and files", capability.Upkeep, capability.Files, capability.Snapshots))
		all = append(all, without("etcd's API can't append by itself; use the append workload", capability.NativeAppends))
	}
	if !s.Linked() {
		all = append(all, without(s.unlinked(), capability.PeerLinks))
	}
	if s.Described.Is(described.Maelstrom) {
		all = append(all, without("it would affect Whitewater's bridge process, not the Maelstrom node", capability.Clocks, capability.Limits))
	}
	return capability.All(all...)(r)
}

// withholds returns why the store isn't made for a fault, or nil.
func (s *Store) withholds(fault string) *capability.Lack {
	switch {
	case slices.Contains(s.Promises, history.RollingUpgrades) && nemesis.Schedule{{Fault: fault}}.Needs(nemesis.Releases):
	case len(s.Faults) > 0 && !slices.Contains(s.Faults, fault):
		return &capability.Lack{Reason: fmt.Sprintf("%s allows only the faults %s", s.Name, strings.Join(s.Faults, ", "))}
	case len(s.Faults) == 0 && s.Described.Is(described.Maelstrom) && losesMemory(fault):
		const reason = "a Maelstrom node may not persist anything, so it only gets this fault if --nemesis or --fault asks for it"
		return &capability.Lack{Reason: reason, OnRequest: true}
	}
	return nil
}

// losesMemory reports whether a fault may leave a member with nothing but its files.
func losesMemory(fault string) bool {
	f, err := nemesis.Find(fault)
	if err != nil || f.Effects == nil {
		return false
	}
	kills := func(shape string) bool { return slices.Contains(f.Effects(shape), history.Kills) }
	return kills("") || slices.ContainsFunc(f.Shapes, kills) || f.Needs(nemesis.Disks)
}

// unsupported returns why the store's client can't send some requests, or nil.
func (s *Store) unsupported(requests ...string) *capability.Lack {
	missing := slices.DeleteFunc(requests, func(name string) bool { return slices.Contains(s.Supports, name) })
	if len(missing) == 0 || s.API != "" || s.Supports == nil {
		return nil
	}
	names := strings.Join(missing, ", ")
	describable := []string{described.Read, described.Write, described.CAS, described.Delete, described.Append}
	switch {
	case !s.hasBuiltInClient(s.Supports):
		return &capability.Lack{Reason: fmt.Sprintf("the client program of %s doesn't support %s", s.Name, names)}
	case slices.ContainsFunc(missing, func(name string) bool { return !slices.Contains(describable, name) }):
		return &capability.Lack{Reason: "the target file doesn't describe " + names, Remedy: "write a client program (docs/CLIENTS.md)"}
	}
	return &capability.Lack{Reason: "the target file needs " + names}
}

// Lacks returns why a fault isn't possible, or nil. members says that the fault needs links between members, and admin that it needs
// the requests of operators.
func (s *Store) Lacks(fault string, members, admin bool) error {
	switch withheld := s.withholds(fault); {
	case withheld != nil && !withheld.OnRequest:
		return withheld
	case s.API == "" && requests(fault) != nil:
		return s.Unsupported(fault, s.Supports)
	case admin:
		return errOnlyEtcd
	case members && !s.Linked():
		return errors.New(s.unlinked())
	}
	return nil
}

// unlinked is why links between members can't be cut; "" = they can.
func (s *Store) unlinked() string {
	if s.Linked() {
		return ""
	}
	if s.Nodes == 1 {
		return s.Name + " has only one member"
	}
	return "the members of " + s.Name + " connect to each other directly: peers.each has no {peer.link}; --simulate or --net makes it possible on Linux"
}
