package fit

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/workloads"
)

// OfFault returns what a fault requires. inNamespaces says that the links between members are those of their network namespaces.
func OfFault(f *nemesis.Fault, inNamespaces bool) capability.Subject {
	requires := []capability.Requirement{{Kind: capability.Permission, Name: f.Name}}
	switch {
	case f.Requests != nil:
		requires = append(requires, capability.Requirement{Kind: capability.Operator, Name: f.Name})
	case f.Needs(nemesis.Admin, nemesis.Files, nemesis.Upkeep):
		requires = append(requires, capability.OfFeature(capability.EtcdOperations))
	}
	for _, lever := range f.Levers {
		requires = append(requires, capability.OfLever(string(lever)))
	}
	if f.Needs(nemesis.Links) {
		requires = append(requires, ofLinks(inNamespaces))
	}
	requires = append(requires, capability.Requirement{Kind: capability.Members, Count: f.Least})
	return capability.Subject{Role: capability.Fault, Name: f.Name, Requires: requires}
}

func ofLinks(inNamespaces bool) capability.Requirement {
	if inNamespaces {
		return capability.OfFeature(capability.NamespaceLinks)
	}
	return capability.OfFeature(capability.PeerLinks)
}

// ofVariant returns what a step's target and shape require beyond its fault, if anything.
func ofVariant(f *nemesis.Fault, step nemesis.Step, inNamespaces bool) []capability.Subject {
	words := slices.DeleteFunc([]string{step.Fault, string(step.Target), step.Shape}, func(word string) bool { return word == "" })
	variant := capability.Subject{Role: capability.Option, Name: strings.Join(words, ":")}
	members, links := step.Requires()
	if members > f.Least {
		variant.Requires = append(variant.Requires, capability.Requirement{Kind: capability.Members, Count: members})
	}
	if links && !f.Needs(nemesis.Links) {
		variant.Requires = append(variant.Requires, ofLinks(inNamespaces))
	}
	if step.Storm || len(variant.Requires) == 0 { // a storm passes over a step that finds nothing to hit
		return nil
	}
	return []capability.Subject{variant}
}

// ofWorkload returns what a workload requires if it sends some kinds of requests.
func ofWorkload(w *workloads.Workload, sends []history.Kind) capability.Subject {
	var features []string
	if w.Traits.DrawsCalls {
		features = append(features, capability.AnyCall)
	}
	if w.Traits.NeedsAuth {
		features = append(features, capability.Users)
	}
	if w.Traits.NativeAppend {
		features = append(features, capability.NativeAppends)
	}
	if w.Watches != nil && !w.PlainWatches {
		features = append(features, capability.EtcdWatches)
	}
	if w.Watches != nil {
		features = append(features, capability.Watches)
	}
	subject := ofFeatures(w.Name, features...)
	subject.Role, subject.Requires = capability.Workload, append(subject.Requires, ofRequests(sends))
	return subject
}

func ofRequests(kinds []history.Kind) capability.Requirement {
	var names []string
	for _, kind := range slices.Compact(slices.Sorted(slices.Values(kinds))) {
		names = append(names, kind.Function())
	}
	return capability.Requirement{Kind: capability.Requests, Name: strings.Join(names, " ")}
}

// The options that a scenario or a hunt may have, apart from those of single steps.
var (
	PowerCutsCheck = ofFeatures("the power-cuts check", capability.PowerCuts)
	OwnNetworks    = ofFeatures("--net (target.net)", capability.Namespaces)
	CPULimit       = ofFeatures("CPU limits", capability.CPULimits)
)

// OfSimulation returns what a simulation requires of the machine.
func OfSimulation(traced Traced) capability.Subject {
	if traced.Any() {
		return ofFeatures("--simulate", capability.Toolchain, capability.Tracing)
	}
	return ofFeatures("--simulate", capability.Toolchain)
}

// ofStep returns what a step requires beyond its fault, because of its shape or its event.
func ofStep(step nemesis.Step) (options []capability.Subject) {
	alone := nemesis.Schedule{step}
	if step.HoldsCalls() || step.AwaitsSave() {
		traps := ofFeatures("faults at file operations", capability.Traps)
		traps.Requires = slices.Insert(traps.Requires, 0, capability.OfLever(capability.Disks))
		options = append(options, traps)
	}
	if message, _, _ := strings.Cut(step.On, "|"); slices.Contains(nemesis.Events(), message) {
		requires := []capability.Requirement{capability.OfLever(capability.Messages)}
		options = append(options, capability.Subject{Role: capability.Option, Name: "faults at Raft messages", Requires: requires})
	}
	if alone.HitsFormation() {
		options = append(options, ofFeatures("faults at "+nemesis.OnForming, capability.Forming))
	}
	if alone.NeedsProposer() {
		options = append(options, ofFeatures(step.Fault+" in a storm, or with the variant hasty", capability.Proposals))
	}
	if alone.Needs(nemesis.Limits) && strings.HasPrefix(step.Shape, string(cluster.Processor)) {
		options = append(options, CPULimit)
	}
	return options
}

// ofFeatures returns an option that requires some features.
func ofFeatures(name string, features ...string) capability.Subject {
	subject := capability.Subject{Role: capability.Option, Name: name}
	for _, feature := range features {
		subject.Requires = append(subject.Requires, capability.OfFeature(feature))
	}
	return subject
}
