package probes

import (
	"cmp"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/capability"
)

// Feature is something that only some machines provide. Runs, `whitewater doctor`, and the manual's table all use the same list.
type Feature struct {
	Name   string
	Allows string // what doctor says if it works
	Needs  string // what the manual says about it, in Markdown
	Meets  []capability.Requirement
	Probe  func() error
}

// Features lists them.
var Features = []Feature{
	{
		Name: "--net", Allows: "each member can have its own network namespace", Probe: Networks,
		Needs: "Linux, `unshare` and `nsenter` from util-linux, and either root or unprivileged user namespaces",
		Meets: []capability.Requirement{capability.OfFeature(capability.Namespaces), capability.OfFeature(capability.NamespaceLinks)},
	},
	{
		Name: "packets", Allows: "packet loss can be injected between members", Probe: Packets,
		Needs: "the same as `--net`, and access to `/dev/net/tun`",
		Meets: []capability.Requirement{capability.OfLever(capability.Packets)},
	},
	{
		Name: "limits", Allows: "members' memory and open files can be limited", Probe: Limits,
		Needs: "Linux",
		Meets: []capability.Requirement{capability.OfLever(capability.Limits)},
	},
	{
		Name: "cgroups", Allows: "members' CPU time can be limited", Probe: cpuLimits,
		Needs: "Linux, and permission to create cgroups with the CPU controller",
		Meets: []capability.Requirement{capability.OfFeature(capability.CPULimits)},
	},
	{
		Name: "clocks", Allows: "clock faults can be injected", Probe: Clocks,
		Needs: "Linux on amd64, and permission to trace child processes",
		Meets: []capability.Requirement{capability.OfLever(capability.Clocks)},
	},
	{
		Name: "disks", Allows: "power failures and disk faults can be injected", Probe: Disks,
		Needs: "Linux, access to `/dev/fuse`, and either root or unprivileged user namespaces",
		Meets: []capability.Requirement{capability.OfLever(capability.Disks), capability.OfFeature(capability.PowerCuts)},
	},
	{
		Name: "compose", Allows: "members can run in the images of a Compose file", Probe: Containers,
		Needs: "Linux 5.12 with veth devices and overlayfs, util-linux 2.36, user namespaces, and Docker with its Compose plugin",
		Meets: []capability.Requirement{capability.OfFeature(capability.Containers)},
	},
	{
		Name: "--simulate", Allows: "this platform can simulate Go servers", Probe: simulation,
		Needs: "Linux on amd64, and Go",
		Meets: []capability.Requirement{capability.OfFeature(capability.Toolchain)},
	},
	{
		Name: "tracer", Allows: "servers in any language can be simulated", Probe: func() error { return cmp.Or(simulation(), Tracing()) },
		Needs: "the same as `--simulate`, Linux 5.6, user namespaces, and ptrace",
		Meets: []capability.Requirement{capability.OfFeature(capability.Tracing)},
	},
	{
		Name: "cpuid", Allows: "traced servers can't use the CPU's random number generator", Probe: cpuidTraps,
		Needs: "a CPU or hypervisor that can trap CPUID; tracing also works without it",
	},
}

// Of returns the probe for a requirement, or nil if every machine meets it.
func Of(r capability.Requirement) func() error {
	for _, f := range Features {
		if slices.Contains(f.Meets, r) {
			return f.Probe
		}
	}
	return nil
}
