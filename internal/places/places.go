// Package places lists the kinds of machines that members can run on, with what each of them provides.
package places

import (
	"context"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/places/hosts"
	"github.com/whitewater-kv/whitewater/internal/places/kube"
)

// Place is a kind of machines for members.
type Place struct {
	Name string
	// Chosen reports whether a spec asks for this place.
	Chosen func(cluster.Spec) bool
	// Open is a value for cluster.Spec.Site. nil = members run on this machine, so its probes apply, too.
	Open func(context.Context, cluster.Spec) (*cluster.Site, error)
	// Lacks declares what no machine of this kind provides; nil = nothing.
	Lacks capability.Declaration
}

// All lists the places. The first one that a spec has chosen applies.
var All = []Place{
	{
		Name: "--kube", Open: kube.OpenSite, Lacks: remote,
		Chosen: func(spec cluster.Spec) bool { return spec.Kube != nil },
	},
	{
		Name: "--hosts", Open: hosts.OpenSite,
		Lacks:  capability.All(remote, capability.Without(elsewhere("packets between other hosts can't be disturbed"), capability.Packets)),
		Chosen: func(spec cluster.Spec) bool { return len(spec.Hosts) > 0 },
	},
	{
		Name:   "this machine",
		Chosen: func(cluster.Spec) bool { return true },
	},
}

// remote declares what all machines lack that aren't Whitewater's own.
var remote = capability.All(
	capability.Without(elsewhere("the messages between other machines can't be observed"), capability.Messages),
	capability.Without(elsewhere("Whitewater can't access the members' files on other machines"),
		capability.Files, capability.Upkeep, capability.Snapshots, capability.Traps, capability.PowerCuts),
	capability.Without(capability.Lack{
		Reason: "network namespaces are only possible on the machine that Whitewater runs on",
		Remedy: "omit --net, and use {peer.link} in the target file",
	}, capability.Namespaces, capability.NamespaceLinks),
	capability.Without(elsewhere("its containers can only run on the machine that Whitewater runs on"), capability.Containers),
)

func elsewhere(reason string) capability.Lack {
	return capability.Lack{Reason: reason, Remedy: "run the members on this machine"}
}

// Of returns the place of a spec.
func Of(spec cluster.Spec) Place {
	return All[slices.IndexFunc(All, func(p Place) bool { return p.Chosen(spec) })]
}
